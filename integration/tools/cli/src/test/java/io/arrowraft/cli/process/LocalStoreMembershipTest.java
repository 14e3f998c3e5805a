package io.arrowraft.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalStoreMembershipTest {
  @TempDir private Path data;

  @Test
  void persistsAddedAndRemovedStores() throws Exception {
    LocalStoreMembership roster = LocalStoreMembership.open(data);
    assertThat(roster.numbers(3)).containsExactly(1, 2, 3);
    assertThat(roster.next(3)).isEqualTo(4);
    roster.add(4, "zone=d");
    roster.add(5, "");
    roster.remove(1);
    roster.remove(5);

    LocalStoreMembership reopened = LocalStoreMembership.open(data);
    assertThat(reopened.numbers(3)).containsExactly(2, 3, 4);
    assertThat(reopened.labels(4, "zone=a")).isEqualTo("zone=d");
    assertThat(reopened.labels(2, "zone=a")).isEqualTo("zone=a");
    assertThat(reopened.next(3)).isEqualTo(6);
  }
}

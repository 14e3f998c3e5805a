package io.arrowraft.embedded.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.runtime.security.RoleTable;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class SeedsTest {
  /**
   * The role table lists every RPC method and HTTP route, because a server does not serve a call
   * that is missing from the table.
   */
  @Test
  void everyMethodAndRouteHasASeed() {
    Set<String> seeded = Seed.all().stream().map(Seed::call).collect(Collectors.toSet());

    assertThat(seeded)
        .as("calls in rpc-seeds.txt and http-seeds.txt")
        .containsExactlyInAnyOrderElementsOf(RoleTable.instance().all().keySet());
  }
}

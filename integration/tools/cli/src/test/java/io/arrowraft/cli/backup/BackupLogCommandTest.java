package io.arrowraft.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.pd.client.PdException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupLogCommandTest {
  @Test
  void retriesWhileThePlacementDriverIsUnreachable() {
    List<String> lines = new ArrayList<>();
    RuntimeException stop = new IllegalStateException("second round");
    BackupLogCommand.Round round =
        () -> {
          throw lines.isEmpty() ? new PdException(PdException.Code.UNREACHABLE, "down") : stop;
        };

    assertThatThrownBy(() -> BackupLogCommand.follow(round, Duration.ZERO, lines::add, lines::add))
        .isSameAs(stop);
    assertThat(lines).containsExactly("The log cannot advance and will retry: down");
  }
}

package io.arrowraft.cli.backup;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.cli.placement.PlacementEndpoints;
import io.arrowraft.client.options.LostResponsePolicy;
import io.arrowraft.client.options.Timeouts;
import io.arrowraft.runtime.Priority;
import java.time.Duration;
import picocli.CommandLine.Mixin;

/** The cluster connection options of the backup and restore commands. */
final class BackupConnectionOptions {
  private static final Duration SLOW_REQUEST_THRESHOLD = Duration.ofSeconds(15);

  @Mixin private PlacementEndpoints pd;

  /**
   * Connects a low-priority client. Its requests queue behind application requests, so the
   * threshold for slow-request warnings is raised.
   */
  AsyncClient connect() {
    Timeouts defaults = Timeouts.defaults();
    return AsyncClient.connect(
        pd.clientOptions()
            .withApplicationName("backup")
            .withPriority(Priority.LOW)
            // A restore is the only writer of its raw keys.
            .withLostResponses(LostResponsePolicy.REPEAT)
            .withTimeouts(
                new Timeouts(
                    defaults.request(),
                    defaults.operation(),
                    defaults.close(),
                    SLOW_REQUEST_THRESHOLD)));
  }
}

package io.arrowraft.cli.backup;

import io.arrowraft.cli.placement.PlacementEndpoints;
import io.arrowraft.client.ArrowraftClient;
import io.arrowraft.client.options.Timeouts;
import io.arrowraft.runtime.Priority;
import java.time.Duration;
import picocli.CommandLine.Mixin;

/** The options by which backup and restore reach a cluster. */
final class ClusterAccess {
  private static final Duration SLOW = Duration.ofSeconds(15);

  @Mixin private PlacementEndpoints pd;

  /**
   * A client whose requests wait behind those of applications, so that some seconds are not worth a
   * warning.
   */
  ArrowraftClient connect() {
    Timeouts usual = Timeouts.defaults();
    return ArrowraftClient.connect(
        pd.clientOptions()
            .withPriority(Priority.LOW)
            .withTimeouts(new Timeouts(usual.request(), usual.operation(), usual.close(), SLOW)));
  }
}

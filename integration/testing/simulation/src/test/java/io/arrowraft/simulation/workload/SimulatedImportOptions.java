package io.arrowraft.simulation.workload;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.kv.bulk.ImportOptions;
import java.util.Optional;

/**
 * Import options for the simulation, with limits so low that even small imports have several parts.
 */
public final class SimulatedImportOptions {
  private static final int MESSAGE_BYTES = 512;
  private static final int SLICE_BYTES = 2 << 10;
  private static final int REGION_BYTES = 16 << 10;
  private static final int SORT_BYTES = 1 << 20;

  private SimulatedImportOptions() {}

  public static ImportOptions options(AsyncClient client) {
    return new ImportOptions(
        false,
        SLICE_BYTES,
        2,
        MESSAGE_BYTES,
        REGION_BYTES,
        SORT_BYTES,
        Optional.empty(),
        client.options().timeouts().operation(),
        false);
  }
}

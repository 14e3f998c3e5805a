package io.arrowraft.cli.store;

import io.arrowraft.server.columnar.ColumnarConfig;
import picocli.CommandLine.Option;

/** The budgets of a store's column chunks, as options of its command. */
final class ColumnarOptions {
  private final ColumnarConfig defaults = ColumnarConfig.defaults();

  @Option(
      names = "--columnar-cache",
      paramLabel = "MIB",
      description = "Heap for column chunks; the rest is read from disk (default: a quarter).")
  private long cacheMib = defaults.cacheBytesMax() >> 20;

  @Option(
      names = "--columnar-delta",
      paramLabel = "MIB",
      description = "Heap for rows changed since their chunks were built (default: a sixteenth).")
  private long deltaMib = defaults.deltaBytesMax() >> 20;

  @Option(
      names = "--columnar-disk",
      paramLabel = "MIB",
      description = "Disk for column chunks (default: ${DEFAULT-VALUE}; 0: none are built).")
  private long diskMib = defaults.diskBytesMax() >> 20;

  ColumnarConfig config() {
    return defaults
        .withCacheBytesMax(cacheMib << 20)
        .withDeltaBytesMax(deltaMib << 20)
        .withDiskBytesMax(diskMib << 20);
  }
}

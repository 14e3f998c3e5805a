package io.arrowraft.server.columnar;

import io.arrowraft.coprocessor.columnar.directory.Chunk;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;

/** Metrics of a store's columnar tier. Thread-safe. */
final class ColumnarMeters {
  final Counter chunkRows;
  final Counter deltaRows;
  final Counter storeRows;
  final Counter built;
  final Counter folded;
  final Counter widened;
  final Counter abandoned;
  final Counter rejected;
  final Counter loads;
  final Counter corrupt;
  final Counter writeErrors;
  private final MeterRegistry registry;

  ColumnarMeters(MeterRegistry registry) {
    this.registry = registry;
    chunkRows = rows("chunk");
    deltaRows = rows("delta");
    storeRows = rows("rows");
    built = builds("chunk");
    folded = builds("fold");
    widened = builds("columns");
    abandoned = builds("abandoned");
    rejected = builds("no_room");
    loads =
        Counter.builder("arrowraft_columnar_loads_total")
            .description("Column and key files of chunks that were loaded from disk")
            .register(registry);
    corrupt =
        Counter.builder("arrowraft_columnar_damaged_total")
            .description("Chunk files and manifests that were missing, corrupt or unreadable")
            .register(registry);
    writeErrors =
        Counter.builder("arrowraft_columnar_write_errors_total")
            .description("Chunk files that could not be written or deleted")
            .register(registry);
  }

  private Counter rows(String source) {
    return Counter.builder("arrowraft_columnar_rows_total")
        .description(
            "Rows read by plans that are eligible for column chunks, by source: chunk, delta or row storage")
        .tag("source", source)
        .register(registry);
  }

  private Counter builds(String result) {
    return Counter.builder("arrowraft_columnar_builds_total")
        .description("Column chunk build steps, by result")
        .tag("result", result)
        .register(registry);
  }

  void watch(FollowedRegions regions, ChunkStore store) {
    gauge(
        "arrowraft_columnar_chunks",
        "Number of column chunks on this store",
        () -> regions.sum(chunk -> 1));
    gauge(
        "arrowraft_columnar_disk_bytes",
        "Disk space used by column chunks",
        () -> regions.sum(Chunk::storedBytes));
    gauge(
        "arrowraft_columnar_cache_bytes",
        "Memory used by the column chunk cache",
        store::cachedBytes);
    gauge(
        "arrowraft_columnar_delta_bytes",
        "Memory used by rows that changed since their chunks were built",
        () -> regions.sum(chunk -> chunk.delta().bytes()));
    gauge(
        "arrowraft_columnar_delta_rows",
        "Rows changed since their chunks were built",
        () -> regions.sum(chunk -> chunk.delta().size()));
    gauge(
        "arrowraft_columnar_builds_pending",
        "Pending column chunk builds, counted per table and region",
        regions::pendingBuilds);
  }

  private void gauge(String name, String description, Supplier<Number> value) {
    Gauge.builder(name, value).description(description).register(registry);
  }
}

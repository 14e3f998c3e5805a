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
  final Counter refused;
  final Counter loads;
  final Counter damaged;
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
    refused = builds("no_room");
    loads =
        Counter.builder("arrowraft_columnar_loads_total")
            .description("Columns and keys of chunks that were read from the disk")
            .register(registry);
    damaged =
        Counter.builder("arrowraft_columnar_damaged_total")
            .description("Stored parts and manifests that could not be read")
            .register(registry);
    writeErrors =
        Counter.builder("arrowraft_columnar_write_errors_total")
            .description("Chunk files that could not be written or deleted")
            .register(registry);
  }

  private Counter rows(String source) {
    return Counter.builder("arrowraft_columnar_rows_total")
        .description("Rows of plans that may use chunks, by where they came from")
        .tag("source", source)
        .register(registry);
  }

  private Counter builds(String result) {
    return Counter.builder("arrowraft_columnar_builds_total")
        .description("Passes over the rows of a chunk, by what came of them")
        .tag("result", result)
        .register(registry);
  }

  void watch(FollowedRegions regions, ChunkStore store) {
    gauge("arrowraft_columnar_chunks", "Column chunks", () -> regions.sum(chunk -> 1));
    gauge("arrowraft_columnar_disk_bytes", "Stored chunks", () -> regions.sum(Chunk::storedBytes));
    gauge("arrowraft_columnar_cache_bytes", "Columns in memory", store::cachedBytes);
    gauge(
        "arrowraft_columnar_delta_bytes",
        "Memory of changed rows",
        () -> regions.sum(chunk -> chunk.delta().bytes()));
    gauge(
        "arrowraft_columnar_delta_rows",
        "Rows changed since their chunks were built",
        () -> regions.sum(chunk -> chunk.delta().size()));
    gauge(
        "arrowraft_columnar_builds_pending",
        "Tables of regions that wait for chunks",
        regions::pendingBuilds);
  }

  private void gauge(String name, String description, Supplier<Number> value) {
    Gauge.builder(name, value).description(description).register(registry);
  }
}

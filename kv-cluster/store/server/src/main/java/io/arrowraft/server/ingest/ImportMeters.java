package io.arrowraft.server.ingest;

import io.arrowraft.proto.importsst.SSTMeta;
import io.arrowraft.runtime.TimeSource;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Bulk import metrics of a store. Thread-safe. */
final class ImportMeters {
  private final TimeSource time;
  private final Counter stagedFiles;
  private final Counter stagedBytes;
  private final Counter ingestedFiles;
  private final Counter ingestedBytes;
  private final Counter rejected;
  private final Timer streams;
  private final Timer ingests;
  private final AtomicLong waitingBytes = new AtomicLong();

  ImportMeters(MeterRegistry meters, TimeSource time, IngestConfig config) {
    this.time = time;
    stagedFiles = counter(meters, "staged_files", "Files staged from import streams");
    stagedBytes =
        counter(
            meters,
            "staged_bytes",
            "Bytes of keys and values in the files staged from import streams");
    ingestedFiles =
        counter(meters, "ingested_files", "Files ingested into regions that this store leads");
    ingestedBytes =
        counter(
            meters,
            "ingested_bytes",
            "Bytes of keys and values in the files ingested into regions that this store leads");
    rejected =
        counter(
            meters, "refused", "Import streams and ingest requests that were rejected or failed");
    streams =
        Timer.builder("arrowraft_import_stream_seconds")
            .description("Time from the start of an import stream until its files are durable")
            .register(meters);
    ingests =
        Timer.builder("arrowraft_import_ingest_seconds")
            .description("Time from an ingest request until the files are ingested on this store")
            .register(meters);
    Gauge.builder("arrowraft_import_waiting_bytes", waitingBytes, AtomicLong::get)
        .description("Size of the staged files that are waiting to be ingested, at the last check")
        .register(meters);
    Gauge.builder("arrowraft_import_waiting_max_bytes", config, IngestConfig::stagedBytesMax)
        .description(
            "Limit on the size of staged files, above which new import streams are rejected")
        .register(meters);
  }

  private static Counter counter(MeterRegistry meters, String what, String description) {
    return Counter.builder("arrowraft_import_" + what + "_total")
        .description(description)
        .register(meters);
  }

  long nanos() {
    return time.nanos();
  }

  void staged(long sinceNanos, List<SSTMeta> files) {
    streams.record(time.nanos() - sinceNanos, TimeUnit.NANOSECONDS);
    stagedFiles.increment(files.size());
    stagedBytes.increment(bytes(files));
  }

  void ingested(long sinceNanos, List<SSTMeta> files) {
    ingests.record(time.nanos() - sinceNanos, TimeUnit.NANOSECONDS);
    ingestedFiles.increment(files.size());
    ingestedBytes.increment(bytes(files));
  }

  private static long bytes(List<SSTMeta> files) {
    return files.stream().mapToLong(SSTMeta::getTotalBytes).sum();
  }

  void rejected() {
    rejected.increment();
  }

  /** Sets the total size of the files that are waiting to be ingested. */
  void waiting(long bytes) {
    waitingBytes.set(bytes);
  }
}

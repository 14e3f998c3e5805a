package io.arrowraft.server.coprocessor;

import io.arrowraft.config.Configuration;
import io.arrowraft.server.settings.MemorySettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.server.settings.ThreadSettings;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * Bounds of the coprocessor of one store.
 *
 * @param threads workers that execute plans
 * @param requestsMax plans that may be open at once; more are refused as "server is busy"
 * @param requestMemoryBytesMax most groups and rows that one plan gathers, in bytes: an aggregation
 *     or a top-n sends what it has and goes on, any other plan is refused. All plans together draw
 *     on {@link io.arrowraft.server.flow.MemoryLedger}
 * @param batchBytesMax most bytes of one batch, but for a single longer row
 * @param segmentBytesMax bytes, scanned or sent, after which a plan that yields rows says how far
 *     it came
 * @param scanBytesPerFill most bytes of keys and values decoded at a time
 */
@RecordBuilder
public record CoprocessorConfig(
    int threads,
    int requestsMax,
    long requestMemoryBytesMax,
    int batchBytesMax,
    long segmentBytesMax,
    int scanBytesPerFill)
    implements CoprocessorConfigBuilder.With {
  public CoprocessorConfig {
    if (threads < 1
        || requestsMax < 1
        || requestMemoryBytesMax < 1
        || batchBytesMax < 1
        || segmentBytesMax < 1
        || scanBytesPerFill < 1) {
      throw new IllegalArgumentException(
          "the coprocessor needs room: threads=%d, requestsMax=%d, requestMemoryBytesMax=%d,"
                  .formatted(threads, requestsMax, requestMemoryBytesMax)
              + " batchBytesMax=%d, segmentBytesMax=%d, scanBytesPerFill=%d"
                  .formatted(batchBytesMax, segmentBytesMax, scanBytesPerFill));
    }
  }

  /** Returns the defaults, which do not depend on the machine. */
  public static CoprocessorConfig defaults() {
    return from(StoreSettings.fixed());
  }

  public static CoprocessorConfig from(Configuration settings) {
    return new CoprocessorConfig(
        settings.get(ThreadSettings.COPROCESSOR_THREADS),
        settings.get(ThreadSettings.COPROCESSOR_QUEUE),
        settings.get(MemorySettings.PLAN_MEMORY),
        1 << 20,
        8L << 20,
        1 << 20);
  }
}

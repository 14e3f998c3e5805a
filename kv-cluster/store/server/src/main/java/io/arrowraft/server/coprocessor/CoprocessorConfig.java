package io.arrowraft.server.coprocessor;

import io.arrowraft.config.Configuration;
import io.arrowraft.server.settings.MemorySettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.server.settings.ThreadSettings;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * Limits of a store's coprocessor.
 *
 * @param threads number of workers that execute plans
 * @param requestsMax maximum number of concurrent plans; further plans are rejected with "server is
 *     busy"
 * @param requestMemoryBytesMax maximum bytes of groups and rows that one plan may buffer. At the
 *     limit, an aggregation or top-n flushes its partial result and continues; any other plan is
 *     rejected. Total memory across plans is limited by {@link
 *     io.arrowraft.server.flow.StoreMemoryPool}
 * @param batchBytesMax maximum size of a batch, unless it consists of a single larger row
 * @param segmentBytesMax bytes scanned or sent after which a plan that returns rows reports its
 *     progress
 * @param scanBytesPerFill maximum bytes of keys and values decoded at a time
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
          "Coprocessor limits must be positive: threads=%d, requestsMax=%d, requestMemoryBytesMax=%d,"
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

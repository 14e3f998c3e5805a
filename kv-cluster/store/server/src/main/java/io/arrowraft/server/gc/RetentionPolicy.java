package io.arrowraft.server.gc;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.store.RetainedRange;
import io.arrowraft.server.state.Retentions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lists the key ranges whose changes are kept beyond the GC safe point. */
@FunctionalInterface
public interface RetentionPolicy {
  /** The policy of a store that has no catalog. */
  RetentionPolicy NONE = () -> CompletableFuture.completedFuture(List.of());

  /**
   * The retention period of a range.
   *
   * @param keys unencoded keys; the ranges of two rules do not overlap
   */
  record Rule(KeyRange keys, Duration period) {
    /** Each step rescans the range, so its timestamp advances only this often in a period. */
    private static final int STEPS = 8;

    RetainedRange at(long safePoint) {
      long millis = Math.max(0, Timestamps.physicalMillis(safePoint) - period.toMillis());
      long step = Math.max(1, period.toMillis() / STEPS);
      return Retentions.range(Memcomparable.encode(keys), Timestamps.of(millis - millis % step, 0));
    }
  }

  /** Reads the rules as of a time after this call, within a deadline and without blocking. */
  CompletableFuture<List<Rule>> read();
}

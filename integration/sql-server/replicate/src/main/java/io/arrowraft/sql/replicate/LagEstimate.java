package io.arrowraft.sql.replicate;

import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.sql.replicate.source.SourcePosition;
import io.arrowraft.sql.replicate.source.SourceServer;
import io.arrowraft.sql.replicate.state.ReplicationState;

/**
 * Determines up to which time the replica is current. It samples the end of the binlog, and notes
 * when the replica reaches that sample, which needs no clock of the source. While the replica is
 * far behind, the times of the transactions show its progress.
 */
final class LagEstimate {
  private final SourceServer server;
  private final Transactions clock;

  /** The cluster's time minus the source's. */
  private final long skewMillis;

  private SourcePosition sample;
  private long sampleMillis;
  private long transactionMillis;
  private boolean current;

  LagEstimate(SourceServer server, ReplicationState state, Transactions clock) {
    this.server = server;
    this.clock = clock;
    this.skewMillis =
        clock.estimatedMillis()
            - Long.parseLong(server.value("SELECT floor(unix_timestamp(now(3)) * 1000)"));
    sample(state.position());
  }

  private void sample(SourcePosition like) {
    sampleMillis = clock.estimatedMillis();
    sample = server.positionLike(like);
  }

  void onTransaction(long sourceMillis) {
    transactionMillis = sourceMillis + skewMillis;
  }

  /** Returns the record with its times updated. */
  ReplicationState measure(ReplicationState state) {
    long millis = Math.min(transactionMillis, sampleMillis);
    current = state.position().contains(sample);
    if (current) {
      millis = sampleMillis;
      sample(state.position());
      millis = state.position().contains(sample) ? sampleMillis : millis;
    }
    return state.at(
        state.position(), Math.max(state.currentMillis(), millis), clock.estimatedMillis());
  }

  /** Returns whether the last measurement has reached a sample. */
  boolean isCurrent() {
    return current;
  }
}

package io.arrowraft.sql.binlog.capture;

import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.sql.session.EngineContext;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The metrics of the binlog.
 *
 * @param checkpointMillis the last checkpoint that this server has seen; 0 while the log is off
 */
record BinlogMeters(
    Counter transactions, Counter bytes, Counter gaps, AtomicLong checkpointMillis) {
  static BinlogMeters register(EngineContext engine) {
    MeterRegistry meters = engine.meters();
    AtomicLong checkpoint = new AtomicLong();
    Transactions clock = engine.client().transactions();
    Gauge.builder(
            "arrowraft_sql_binlog_lag_seconds",
            () ->
                checkpoint.get() == 0
                    ? 0
                    : Math.max(0, clock.estimatedMillis() - checkpoint.get()) / 1e3)
        .description(
            "Age of the binlog's checkpoint. It is 0 if the binlog is off, or if binlog.writer is false.")
        .register(meters);
    return new BinlogMeters(
        Counter.builder("arrowraft_sql_binlog_transactions_total")
            .description("Transactions that this server has written to the binlog.")
            .register(meters),
        Counter.builder("arrowraft_sql_binlog_bytes_total")
            .description("Bytes that this server has written to the binlog.")
            .register(meters),
        Counter.builder("arrowraft_sql_binlog_gaps_total")
            .description(
                "Gaps that this server has written to the binlog, each of which stops its consumers.")
            .register(meters),
        checkpoint);
  }
}

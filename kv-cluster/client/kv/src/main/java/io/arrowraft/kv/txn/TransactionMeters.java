package io.arrowraft.kv.txn;

import io.arrowraft.client.error.OutcomeUnknownException;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;

/** Client transaction metrics: counts by outcome, and the duration of committed transactions. */
final class TransactionMeters {
  private final Counter committed;
  private final Counter readOnly;
  private final Counter aborted;
  private final Counter unknown;
  private final Counter retries;
  private final Timer duration;

  TransactionMeters(MeterRegistry registry) {
    this.committed = ended(registry, "committed");
    this.readOnly = ended(registry, "read_only");
    this.aborted = ended(registry, "aborted");
    this.unknown = ended(registry, "unknown");
    this.retries =
        Counter.builder("arrowraft_client_transaction_retries_total")
            .description("Number of transaction retries after a conflict")
            .register(registry);
    this.duration =
        Timer.builder("arrowraft_client_transaction_seconds")
            .description("Time from the start of a transaction to its commit")
            .register(registry);
  }

  private static Counter ended(MeterRegistry registry, String outcome) {
    return Counter.builder("arrowraft_client_transactions_total")
        .description("Number of finished transactions, by outcome")
        .tag("outcome", outcome)
        .register(registry);
  }

  void onReadOnly() {
    readOnly.increment();
  }

  void onRetry() {
    retries.increment();
  }

  /**
   * Records the outcome of a transaction.
   *
   * @param failure null if it committed
   */
  void onEnd(TransactionAge age, Throwable failure) {
    if (failure == null) {
      committed.increment();
      duration.record(age.elapsed());
    } else if (failure instanceof OutcomeUnknownException) {
      unknown.increment();
    } else {
      aborted.increment();
    }
  }
}

package io.arrowraft.spark.planner.cluster;

import io.arrowraft.function.WarningLog;
import io.arrowraft.kv.coprocessor.QueryTag;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The process that plans scans and runs their tasks: a Spark application, or a server that uses
 * Catalyst without a {@code SparkContext}. Scans use Spark's session only through this interface.
 */
public interface ScanHost {

  /** Returns how many tasks can run at the same time; at least 1. */
  int parallelism();

  /**
   * Returns how many regions one task reads at the same time, or empty for the reader's default,
   * which suits a host that runs many tasks.
   */
  default OptionalInt regionsPerTask() {
    return OptionalInt.empty();
  }

  /**
   * Returns whether scans accept the aggregates that Spark's own pushdown offers. That is safe only
   * with the connector's session extensions. {@code PushDownRule} pushes aggregates in either case.
   */
  boolean acceptsSparkAggregates();

  /** Returns whether the stores may send strings as Arrow dictionaries. */
  default boolean acceptsDictionaries() {
    return false;
  }

  /** Returns the query of all scans, or empty if each task derives it from its Spark job. */
  default Optional<QueryTag> query() {
    return Optional.empty();
  }

  /**
   * Returns the uncommitted rows that scans must see. A host that has any serves only their table,
   * and runs its tasks in this process.
   */
  default Optional<UncommittedRows> uncommitted() {
    return Optional.empty();
  }

  /** Returns the log for the warnings of all scans, or empty if each task looks up its own. */
  default Optional<WarningLog> warnings() {
    return Optional.empty();
  }

  /** Protects the versions that a scan reads from garbage collection, before its tasks run. */
  void protect(SnapshotRead read);
}

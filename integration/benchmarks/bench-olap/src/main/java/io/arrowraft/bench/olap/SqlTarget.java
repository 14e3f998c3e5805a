package io.arrowraft.bench.olap;

import java.time.Duration;

/** A system under test that has the benchmark's tables under their unqualified names. */
interface SqlTarget {
  /** The timeout after which a query is cancelled. */
  Duration QUERY_TIMEOUT = Duration.ofMinutes(30);

  TimedQueryResult query(String sql);
}

package io.arrowraft.cli.quickstart;

import io.arrowraft.server.coprocessor.CoprocessorCounters;

/** Uses the stores' counters to verify that filters and aggregates were pushed down. */
final class QuickstartPushdownCheck {
  /** The number of (return flag, line status) combinations in the data. */
  private static final int Q1_GROUPS = 4;

  private QuickstartPushdownCheck() {}

  /**
   * Returns whether the counters show the pushdown that the query requires.
   *
   * @param counted the counters of all stores for the duration of the query
   */
  static boolean satisfies(
      TpchQueries.Query query, QueryRun run, CoprocessorCounters.Values counted) {
    if (query.aggregatedInStores()) {
      int groups = query.name().equals("Q1") ? Q1_GROUPS : 1;
      return counted.aggregationPlans() >= run.regions()
          && counted.selectionPlans() >= run.regions()
          && run.rowsSent() <= groups * run.regions();
    }
    return counted.selectionPlans() >= 1 && counted.rowsReturned() < counted.rowsScanned();
  }
}

package io.arrowraft.sql.execute.route;

import java.util.Locale;

/** Where a query runs. */
enum Route {
  /** In the server, on the table API. */
  LOCAL,
  /** In the stores' coprocessors, with the remaining operators in the server. */
  COPROCESSOR,
  /** As Spark jobs. */
  SPARK;

  /** Returns the name in {@code EXPLAIN}, in metrics and in {@code @@arrowraft_route}. */
  String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}

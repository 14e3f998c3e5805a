package io.arrowraft.sql.catalog.metadata;

import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.spark.planner.ddl.FailingQuery;
import java.util.List;
import java.util.Optional;

/**
 * The two SQL definitions of a view. Its query is always Spark SQL. A view that was created in
 * MySQL's dialect also has its own text among its settings, which Spark replaces together with the
 * query.
 */
public final class ViewText {
  /** The name of the setting that holds the text in MySQL's dialect. */
  public static final String MYSQL = "arrowraft.mysql.query";

  private static final String FAILURE =
      "The view has no equivalent in Spark SQL. Read it in the MySQL dialect.";

  private ViewText() {}

  public static Optional<String> mysql(ViewDefinition view) {
    return Optional.ofNullable(view.settings().get(MYSQL));
  }

  /**
   * Returns the Spark SQL of a view that has no equivalent. It fails whichever columns are read.
   */
  public static String failing(List<String> columns) {
    return FailingQuery.of(FAILURE, columns);
  }

  /** Returns whether the query of a view is the result of {@link #failing}. */
  public static boolean isMySqlOnly(ViewDefinition view) {
    return view.query().equals(failing(view.queryColumns()));
  }
}

package io.arrowraft.spark.extensions.cache;

import io.arrowraft.spark.shared.catalyst.Trees;
import io.arrowraft.table.TableName;
import java.util.List;
import org.apache.spark.sql.classic.SparkSession;

/** Removes cached data that Spark does not invalidate itself. */
public final class Uncache {
  private Uncache() {}

  /**
   * Removes all cached data of a table, as {@code DROP TABLE} does. Otherwise Spark would serve it
   * for the next table with the same name.
   */
  public static void table(String catalog, TableName table) {
    SparkSession session = SparkSession.active();
    session
        .sharedState()
        .cacheManager()
        .uncacheTableOrView(
            session,
            Trees.seq(List.of(catalog, table.namespace(), table.name())),
            /* cascade= */ true,
            /* blocking= */ false);
  }
}

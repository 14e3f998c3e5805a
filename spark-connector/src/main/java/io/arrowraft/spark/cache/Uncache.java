package io.arrowraft.spark.cache;

import io.arrowraft.spark.catalyst.Trees;
import io.arrowraft.table.TableName;
import java.util.List;
import org.apache.spark.sql.classic.SparkSession;

/** Removal of cached data that Spark would leave behind. */
public final class Uncache {
  private Uncache() {}

  /**
   * All that is cached of a table, as after {@code DROP TABLE}. Spark would show it as the rows and
   * columns of the next table of this name.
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

package io.arrowraft.sql.spi;

import io.arrowraft.spark.planner.cluster.ConnectedReader;
import io.arrowraft.table.TableName;
import java.util.Optional;
import org.apache.spark.sql.connector.catalog.Changelog;
import org.apache.spark.sql.connector.catalog.ChangelogContext;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** Provides the relation of {@code SELECT * FROM orders CHANGES FROM VERSION 42}. */
public interface ChangeQueries {
  /**
   * Returns a table's changes for analysis, or empty if the table does not exist at the end of the
   * range.
   */
  Optional<Changelog> resolve(TableName table, ChangelogContext range);

  /**
   * Prepares a result of {@link #resolve} for one execution.
   *
   * @param timestamp the statement's timestamp, at which a range without {@code TO} ends
   */
  Changelog bind(
      Changelog resolved,
      ConnectedReader cluster,
      CaseInsensitiveStringMap options,
      long timestamp);
}

package io.arrowraft.spark.changelog;

import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.table.TableSchema;
import java.util.Optional;
import org.apache.spark.sql.connector.catalog.Table;
import scala.Product;

/** Lets rules recognize a {@link TikvChangelog} without loading classes that Spark 4.1 lacks. */
public interface ChangeFeed {
  TikvCluster cluster();

  TableSchema schema();

  /** Returns the feed that Spark's {@code ChangelogTable} wraps, or empty for any other table. */
  static Optional<ChangeFeed> of(Table table) {
    return table instanceof Product wrapper
            && wrapper.productArity() > 0
            && wrapper.productElement(0) instanceof ChangeFeed feed
        ? Optional.of(feed)
        : Optional.empty();
  }
}

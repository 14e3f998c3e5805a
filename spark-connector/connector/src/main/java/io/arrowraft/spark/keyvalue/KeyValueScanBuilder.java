package io.arrowraft.spark.keyvalue;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.cluster.KeyValueSource;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.pushdown.OrderedPushDown;
import java.util.List;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.SupportsPushDownRequiredColumns;
import org.apache.spark.sql.types.StructType;

/**
 * Builds a scan of key-value pairs. Filters on the key narrow its ranges, and values are fetched
 * only if the query uses them.
 */
public final class KeyValueScanBuilder implements OrderedPushDown, SupportsPushDownRequiredColumns {
  private final KeyValueSource pairs;
  private final QueryTimestamp timestamp;
  private final TikvReadOptions options;
  private List<KeyRange> ranges = List.of(KeyRange.ALL);
  private StructType columns = KeyValueScan.COLUMNS;

  public KeyValueScanBuilder(
      KeyValueSource pairs, QueryTimestamp timestamp, TikvReadOptions options) {
    this.pairs = pairs;
    this.timestamp = timestamp;
    this.options = options;
  }

  @Override
  public Predicate[] pushPredicates(Predicate[] predicates) {
    if (options.pushFilters()) {
      ranges = KeyPredicates.ranges(predicates);
    }
    return predicates;
  }

  @Override
  public Predicate[] pushedFilters() {
    return new Predicate[0];
  }

  @Override
  public void pruneColumns(StructType required) {
    columns = required;
  }

  @Override
  public Scan build() {
    return new KeyValueScan(pairs, ranges, columns, timestamp, options);
  }
}

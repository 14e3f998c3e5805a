package io.arrowraft.spark.planner.scan;

import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * The options of a relation together with the read timestamp of its query. Equality ignores the
 * timestamp: Spark finds cached data by comparing plans, and later queries, which have other
 * timestamps, must still match a cached relation.
 */
public final class StampedOptions extends CaseInsensitiveStringMap {
  private final QueryTimestamp timestamp;
  private final boolean bypassesCache;

  public StampedOptions(CaseInsensitiveStringMap options, QueryTimestamp timestamp) {
    this(options, timestamp, false);
  }

  /**
   * Creates the options of a relation.
   *
   * @param bypassesCache whether the relation, and every plan that contains it, must differ from
   *     all cached plans
   */
  public StampedOptions(
      CaseInsensitiveStringMap options, QueryTimestamp timestamp, boolean bypassesCache) {
    super(options.asCaseSensitiveMap());
    this.timestamp = timestamp;
    this.bypassesCache = bypassesCache;
  }

  public QueryTimestamp timestamp() {
    return timestamp;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof StampedOptions that
        && bypassesCache == that.bypassesCache
        && super.equals(that);
  }

  @Override
  public int hashCode() {
    return 31 * super.hashCode() + Boolean.hashCode(bypassesCache);
  }
}

package io.arrowraft.spark.planner.table;

import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.cluster.ReadableCluster;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.scan.StampedOptions;
import java.util.OptionalLong;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.jspecify.annotations.Nullable;

/** Determines the timestamp at which a relation is read. */
public final class TimeTravel {
  private TimeTravel() {}

  /**
   * Returns the read timestamp. A time travel clause takes precedence over the {@code timestamp}
   * option. If neither is given, the query's own timestamp is used.
   */
  public static QueryTimestamp timestamp(
      ReadableCluster cluster,
      OptionalLong timeTravel,
      TikvReadOptions options,
      CaseInsensitiveStringMap relationOptions) {
    OptionalLong fixed = timeTravel.isPresent() ? timeTravel : options.timestamp();
    if (fixed.isPresent()) {
      return QueryTimestamp.fixed(cluster, fixed.getAsLong());
    }
    return relationOptions instanceof StampedOptions stamped
        ? stamped.timestamp()
        : QueryTimestamp.fresh(cluster);
  }

  /** Parses the operand of {@code VERSION AS OF}, which is a cluster timestamp. */
  public static long parseVersion(String text) {
    try {
      long timestamp = Long.parseLong(text.trim());
      if (timestamp > 0) {
        return timestamp;
      }
      throw invalidVersion(text, null);
    } catch (NumberFormatException notANumber) {
      throw invalidVersion(text, notANumber);
    }
  }

  private static RuntimeException invalidVersion(String version, @Nullable Throwable cause) {
    return TikvException.of(
        TikvException.Code.INVALID_TIMESTAMP,
        "Invalid version '"
            + version
            + "': a version must be a cluster timestamp, which is a positive integer.",
        cause);
  }
}

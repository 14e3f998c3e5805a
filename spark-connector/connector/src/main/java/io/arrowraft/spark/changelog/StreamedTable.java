package io.arrowraft.spark.changelog;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.options.ChangelogOptions;
import io.arrowraft.spark.planner.error.ClusterFailures;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.table.TimeTravel;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.connector.read.streaming.MicroBatchStream;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.apache.spark.unsafe.types.UTF8String;
import scala.Option;

/**
 * A table as the source of a stream, which returns its existing rows and then the inserted ones.
 *
 * @param output the columns and metadata columns that the query uses
 */
public record StreamedTable(TikvTable table, StructType output) implements SupportsRead {
  private static final String STARTING_VERSION = "startingVersion";
  private static final String STARTING_TIMESTAMP = "startingTimestamp";

  @Override
  public String name() {
    return table.name();
  }

  @Override
  public Column[] columns() {
    return table.columns();
  }

  @Override
  public Set<TableCapability> capabilities() {
    return Set.of(TableCapability.MICRO_BATCH_READ);
  }

  @Override
  public ScanBuilder newScanBuilder(CaseInsensitiveStringMap given) {
    table.mapping().nativeTypes().requireSameIn(given);
    boolean isLatest = "latest".equalsIgnoreCase(given.get(STARTING_VERSION));
    CaseInsensitiveStringMap start =
        new CaseInsensitiveStringMap(
            Map.of(ConnectorOption.CHANGES_START.key(), isLatest ? "now" : "rows"));
    ChangelogOptions options =
        ChangelogOptions.of(
            TikvReadOptions.merged(start, given), table.options(CaseInsensitiveStringMap.empty()));
    if (table.usesTimeTravel()
        || options.read().timestamp().isPresent()
        || given.containsKey("endingVersion")
        || given.containsKey("endingTimestamp")) {
      throw invalid(
          "it can have neither time travel nor an end. To choose its start, set option '"
              + STARTING_VERSION
              + "'");
    }
    ChangePlan plan = new ChangePlan(table.cluster(), table.tableSchema(), output, options, true);
    ChangeInterval interval = new ChangeInterval(start(given, isLatest), OptionalLong.empty());
    return () -> new StreamScan(plan, interval);
  }

  /** Returns the last timestamp before the requested start, or empty if the options give none. */
  private OptionalLong start(CaseInsensitiveStringMap options, boolean isLatest) {
    String version = options.get(STARTING_VERSION);
    String time = options.get(STARTING_TIMESTAMP);
    if (version != null && time != null) {
      throw invalid(
          "both '%s' and '%s' are set. Remove one of them"
              .formatted(STARTING_VERSION, STARTING_TIMESTAMP));
    }
    if (time != null) {
      Option<Object> micros =
          DateTimeUtils.stringToTimestamp(
              UTF8String.fromString(time),
              DateTimeUtils.getZoneId(SQLConf.get().sessionLocalTimeZone()));
      if (micros.isEmpty()) {
        throw invalid(
            "option '%s' is '%s'. Use the form 2026-01-31 12:00:00"
                .formatted(STARTING_TIMESTAMP, time));
      }
      return OptionalLong.of(ChangeInterval.before(table.cluster(), (Long) micros.get(), true));
    }
    // Version 0 is how users of Delta Lake request the whole table.
    return version == null || isLatest || version.trim().equals("0")
        ? OptionalLong.empty()
        : OptionalLong.of(TimeTravel.parseVersion(version) - 1);
  }

  private RuntimeException invalid(String reason) {
    return TikvException.of(
        TikvException.Code.INVALID_OPTION, "Cannot stream table " + name() + ": " + reason + ".");
  }

  private record StreamScan(ChangePlan plan, ChangeInterval interval) implements Scan {
    @Override
    public StructType readSchema() {
      return plan.columns();
    }

    @Override
    public String description() {
      return plan.description();
    }

    @Override
    public MicroBatchStream toMicroBatchStream(String checkpointLocation) {
      return ClusterFailures.translated(
          () -> new ChangelogMicroBatchStream(plan, interval, checkpointLocation));
    }
  }
}

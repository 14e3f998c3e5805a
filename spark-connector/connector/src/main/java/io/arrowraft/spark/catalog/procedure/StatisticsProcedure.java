package io.arrowraft.spark.catalog.procedure;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.statistics.ColumnDistribution;
import io.arrowraft.spark.planner.statistics.TableStatistics;
import io.arrowraft.spark.planner.statistics.ValueHistogram;
import io.arrowraft.spark.planner.statistics.analyze.AnalyzedColumns;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.connector.catalog.procedures.BoundProcedure;
import org.apache.spark.sql.connector.catalog.procedures.ProcedureParameter;
import org.apache.spark.sql.connector.catalog.procedures.UnboundProcedure;
import org.apache.spark.sql.connector.read.LocalScan;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Stored procedures that collect or show table statistics. Each returns the statistics stored after
 * the call: one row for the table, with a NULL column name, and one row per analyzed column.
 *
 * <pre>
 * CALL tikv.system.analyze('shop.people', columns =&gt; 'land,city')
 * CALL tikv.system.statistics('shop.people')
 * </pre>
 *
 * @param tables looks up a table by name
 */
record StatisticsProcedure(String name, Function<String, TikvTable> tables)
    implements UnboundProcedure, BoundProcedure {
  private static final String ANALYZE = "analyze";
  private static final String ALL_COLUMNS = "*";

  public static List<UnboundProcedure> all(Function<String, TikvTable> tables) {
    return List.of(
        new StatisticsProcedure(ANALYZE, tables), new StatisticsProcedure("statistics", tables));
  }

  @Override
  public String description() {
    return (name.equals(ANALYZE) ? "Collects" : "Shows") + " the statistics of a table.";
  }

  @Override
  public ProcedureParameter[] parameters() {
    ProcedureParameter[] all = {
      ProcedureParameter.in("table", DataTypes.StringType).comment("namespace.name").build(),
      ProcedureParameter.in("columns", DataTypes.StringType)
          .comment("Comma-separated column names, or * for all columns")
          .defaultValue("'" + ALL_COLUMNS + "'")
          .build()
    };
    return name.equals(ANALYZE) ? all : Arrays.copyOf(all, 1);
  }

  @Override
  public boolean isDeterministic() {
    return false;
  }

  @Override
  public BoundProcedure bind(StructType arguments) {
    return this;
  }

  @Override
  public Iterator<Scan> call(InternalRow arguments) {
    if (arguments.anyNull()) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "The arguments of procedure " + name + " must not be NULL.");
    }
    TikvTable table = tables.apply(arguments.getString(0));
    TableSchema schema = table.tableSchema();
    if (name.equals(ANALYZE)) {
      String columns = arguments.getString(1).trim();
      table.analyze(
          columns.equals(ALL_COLUMNS)
              ? schema.columns()
              : AnalyzedColumns.named(schema, List.of(columns.split(" *, *", -1))));
    }
    return List.<Scan>of(new Listing(schema, table.cluster().statistics().reload(schema.tableId())))
        .iterator();
  }

  private record Listing(TableSchema schema, TableStatistics statistics) implements LocalScan {
    @Override
    public StructType readSchema() {
      return StructType.fromDDL(
          "column_name STRING, analyzed_at TIMESTAMP, num_rows BIGINT, num_nulls BIGINT,"
              + " distinct_count BIGINT, min STRING, max STRING, avg_col_len BIGINT,"
              + " max_col_len BIGINT, buckets INT");
    }

    @Override
    public InternalRow[] rows() {
      List<InternalRow> rows = new ArrayList<>();
      if (!statistics.equals(TableStatistics.NONE)) {
        rows.add(row(null, micros(statistics.timestamp()), statistics.rows()));
      }
      for (Column column : schema.columns()) {
        statistics.of(column).ifPresent(found -> rows.add(rowOf(column, found)));
      }
      return rows.toArray(InternalRow[]::new);
    }

    private InternalRow rowOf(Column column, ColumnDistribution found) {
      ValueHistogram values = found.histogram();
      return row(
          UTF8String.fromString(column.name()),
          micros(found.timestamp()),
          found.rows(),
          found.nulls(),
          found.distinct(),
          values.min().map(value -> text(column, value)).orElse(null),
          values.max().map(value -> text(column, value)).orElse(null),
          found.averageBytes(),
          found.longestBytes(),
          values.buckets().size());
    }

    private InternalRow row(Object... first) {
      return new GenericInternalRow(Arrays.copyOf(first, readSchema().size()));
    }

    private static long micros(long timestamp) {
      return Timestamps.physicalMillis(timestamp) * 1_000;
    }

    private static UTF8String text(Column column, Object value) {
      Object shown =
          switch (column.type().kind()) {
            case STRING, JSON -> new String(((Bytes) value).unsafeArray(), StandardCharsets.UTF_8);
            case BINARY -> HexFormat.of().formatHex(((Bytes) value).unsafeArray());
            case DATE -> LocalDate.ofEpochDay((Long) value);
            case TIMESTAMP -> Instant.EPOCH.plus((Long) value, ChronoUnit.MICROS);
            case TIMESTAMP_NTZ ->
                LocalDate.EPOCH.atStartOfDay().plus((Long) value, ChronoUnit.MICROS);
            default -> value;
          };
      return UTF8String.fromString(shown.toString());
    }
  }
}

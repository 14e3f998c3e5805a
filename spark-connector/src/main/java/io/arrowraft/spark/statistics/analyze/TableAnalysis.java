package io.arrowraft.spark.statistics.analyze;

import io.arrowraft.keys.Bytes;
import io.arrowraft.spark.cluster.RowSizes;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.error.TikvException;
import io.arrowraft.spark.shared.pushdown.KeyDatums;
import io.arrowraft.spark.shared.types.SparkTypes;
import io.arrowraft.spark.statistics.ColumnDistribution;
import io.arrowraft.spark.statistics.RangeSize;
import io.arrowraft.spark.statistics.TableStatistics;
import io.arrowraft.spark.statistics.ValueHistogram;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.encoding.PackedTime;
import io.arrowraft.table.row.TableKeys;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.util.QuotingUtils;
import org.apache.spark.sql.classic.Dataset;
import org.apache.spark.sql.classic.SparkSession;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import scala.Option;

/**
 * Collects the statistics of a table. Each column is read twice: a full scan computes counts,
 * lengths, minimum, maximum and distinct values (HyperLogLog++), and a sample builds the histogram.
 */
public final class TableAnalysis {
  /**
   * Number of rows sampled for histograms. The value is PostgreSQL's, based on Chaudhuri, Motwani
   * and Narasayya (SIGMOD 1998).
   */
  private static final double SAMPLE_ROWS = 30_000;

  private static final int BUCKETS_MAX = 128;

  /** Bucket limit across all columns, whose histograms are stored in a single value. */
  private static final int TABLE_BUCKETS_MAX = 16_384;

  /** Strings and binary values are truncated to this length in histograms. */
  private static final int STRING_BYTES_MAX = 48;

  private static final int COLUMNS_PER_QUERY = 16;

  private final TikvCluster cluster;
  private final long timestamp;
  private final TableSchema schema;
  private final Dataset<Row> rows;

  /** Aggregates computed over all values of a column. */
  private enum Measure {
    VALUES,
    DISTINCT,
    MIN,
    MAX,
    BYTES,
    LONGEST;

    String sql(Column column) {
      String name = alias(column);
      String length =
          column.type().isVariableLength()
              ? "octet_length(" + name + ")"
              : SparkTypes.toSpark(column.type()).defaultSize() + "L";
      return switch (this) {
        case VALUES -> "count(" + name + ")";
        case DISTINCT -> "approx_count_distinct(" + name + ")";
        case MIN -> physical(column, "min(" + name + ")");
        case MAX -> physical(column, "max(" + name + ")");
        case BYTES -> "coalesce(ceil(avg(" + length + ")), 0L)";
        case LONGEST -> "coalesce(max(" + length + "), 0L)";
      };
    }
  }

  public TableAnalysis(AnalyzableTable table) {
    cluster = table.cluster();
    timestamp = cluster.timestamp();
    AnalyzableTable now = table.asOf(timestamp);
    schema = now.tableSchema();
    rows =
        Dataset.ofRows(
            SparkSession.active(),
            DataSourceV2Relation.create(now, Option.empty(), Option.empty()));
  }

  /** Analyzes the primary key columns, the indexed columns and all previously analyzed columns. */
  public void analyzeKeyColumns() {
    Set<Long> ids = new TreeSet<>(cluster.statistics().reload(schema.tableId()).columns().keySet());
    schema.keyColumns().forEach(column -> ids.add(column.id()));
    schema.indexes().forEach(index -> ids.addAll(index.columnIds()));
    run(schema.columns().stream().filter(column -> ids.contains(column.id())).toList());
  }

  public void analyzeAllColumns() {
    run(schema.columns());
  }

  public void analyzeColumns(List<String> names) {
    run(names.stream().map(this::column).distinct().toList());
  }

  private Column column(String name) {
    return schema
        .column(name)
        .orElseThrow(
            () ->
                TikvException.of(
                    TikvException.Code.INVALID_REQUEST,
                    "Cannot analyze table %s: column '%s' does not exist. Available columns: %s."
                        .formatted(
                            schema.tableName(),
                            name,
                            schema.columns().stream().map(Column::name).toList())));
  }

  /**
   * Skips nested, VARIANT, interval and VOID columns, for which Spark's optimizer uses no
   * statistics, and collated strings, whose order differs from that of a histogram.
   */
  private void run(List<Column> requested) {
    List<Column> columns =
        requested.stream()
            .filter(
                column -> column.type().isScalar() && !(column.type() instanceof DataType.Domain))
            .toList();
    RangeSize reported =
        RowSizes.of(
            cluster, schema, cluster.regions(List.of(TableKeys.tableRange(schema.tableId()))));
    long count = rows.count();
    Map<Long, ColumnDistribution> found = new TreeMap<>();
    for (int from = 0; count > 0 && from < columns.size(); from += COLUMNS_PER_QUERY) {
      found.putAll(
          distributions(
              columns.subList(from, Math.min(columns.size(), from + COLUMNS_PER_QUERY)), count));
    }
    cluster
        .statistics()
        .save(schema, new TableStatistics(timestamp, count, reported.rows(), found));
  }

  private Map<Long, ColumnDistribution> distributions(List<Column> columns, long count) {
    Dataset<Row> values =
        rows.select(
            columns.stream()
                .map(each -> rows.col(QuotingUtils.quoteIdentifier(each.name())).as(alias(each)))
                .toArray(org.apache.spark.sql.Column[]::new));
    Row measures =
        values
            .selectExpr(columns.stream().map(TableAnalysis::measures).toArray(String[]::new))
            .collectAsList()
            .get(0);
    List<Row> sample =
        (count > SAMPLE_ROWS ? values.sample(SAMPLE_ROWS / count, schema.tableId()) : values)
            .selectExpr(
                columns.stream()
                    .map(column -> physical(column, alias(column)))
                    .toArray(String[]::new))
            .collectAsList();
    Map<Long, ColumnDistribution> found = new TreeMap<>();
    for (int i = 0; i < columns.size(); i++) {
      Column column = columns.get(i);
      List<Bytes> datums = new ArrayList<>();
      for (Row row : sample) {
        datum(column, row.get(i)).ifPresent(datums::add);
      }
      found.put(column.id(), distribution(column, count, measures.getStruct(i), datums));
    }
    return found;
  }

  private ColumnDistribution distribution(
      Column column, long count, Row measures, List<Bytes> sample) {
    for (Measure extreme : List.of(Measure.MIN, Measure.MAX)) {
      datum(column, measures.getAs(extreme.name()))
          .filter(datum -> !sample.contains(datum))
          .ifPresent(sample::add);
    }
    long values = measures.<Long>getAs(Measure.VALUES.name());
    return new ColumnDistribution(
        timestamp,
        count,
        count - values,
        isUnique(column) ? values : Math.min(values, measures.<Long>getAs(Measure.DISTINCT.name())),
        measures.<Long>getAs(Measure.BYTES.name()),
        measures.<Long>getAs(Measure.LONGEST.name()),
        ValueHistogram.of(
            column.declared(),
            sample,
            Math.min(BUCKETS_MAX, TABLE_BUCKETS_MAX / schema.columns().size())));
  }

  private boolean isUnique(Column column) {
    return schema.primaryKeyColumns().equals(List.of(column))
        || schema.indexes().stream()
            .anyMatch(
                index ->
                    index.unique()
                        && index.state().reads()
                        && index.columnIds().equals(List.of(column.id())));
  }

  /** Names a column in SQL text, where Spark would substitute a name such as ${env:HOME}. */
  private static String alias(Column column) {
    return "c" + column.id();
  }

  private static String measures(Column column) {
    return Arrays.stream(Measure.values())
        .map(measure -> "'" + measure + "', " + measure.sql(column))
        .collect(Collectors.joining(", ", "named_struct(", ")"));
  }

  /**
   * Returns a SQL expression that converts a value to a form of bounded length that is independent
   * of calendar and time zone.
   */
  private static String physical(Column column, String value) {
    return switch (column.type().kind()) {
      case DATE -> "unix_date(" + value + ")";
      case TIMESTAMP -> "unix_micros(" + value + ")";
      case STRING, JSON, BINARY ->
          "substring(cast(" + value + " AS BINARY), 1, " + STRING_BYTES_MAX + ")";
      default -> value;
    };
  }

  private static Optional<Bytes> datum(Column column, Object value) {
    return Optional.ofNullable(
            value instanceof LocalDateTime time ? PackedTime.microsOf(time) : value)
        .map(physical -> KeyDatums.of(column, physical));
  }
}

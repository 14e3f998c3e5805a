package io.arrowraft.tpch;

import io.arrowraft.client.Database;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.table.DataType;
import io.trino.tpch.TpchColumn;
import io.trino.tpch.TpchEntity;
import io.trino.tpch.TpchTable;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Defines the schemas of the eight TPC-H tables, generates their rows and loads them into a
 * cluster.
 */
public final class TpchTables {
  public static final String NAMESPACE = "tpch";

  /** The precision of prices and quantities. */
  private static final int DECIMAL_PRECISION = 15;

  private static final int DECIMAL_SCALE = 2;

  private TpchTables() {}

  /** Returns all tables, smallest first. */
  public static List<TpchTable<?>> all() {
    return List.of(
        TpchTable.REGION,
        TpchTable.NATION,
        TpchTable.SUPPLIER,
        TpchTable.CUSTOMER,
        TpchTable.PART,
        TpchTable.PART_SUPPLIER,
        TpchTable.ORDERS,
        TpchTable.LINE_ITEM);
  }

  public static String name(TpchTable<?> table) {
    return table.getTableName();
  }

  /** Returns the table's columns and primary key, under a name such as {@code tpch.orders}. */
  public static TableDefinition definition(TpchTable<?> table, String name) {
    TableDefinition.Builder definition = TableDefinition.named(name);
    table
        .getColumns()
        .forEach(column -> definition.required(column.getColumnName(), typeOf(column)));
    return definition.primaryKey(primaryKey(table).toArray(String[]::new)).build();
  }

  /**
   * Returns the column list as DDL that is valid in Spark and PostgreSQL, with {@code textType} as
   * the type of string columns.
   */
  public static String columnsInSql(TpchTable<?> table, String textType) {
    StringJoiner columns = new StringJoiner(", ");
    for (TpchColumn<?> column : table.getColumns()) {
      String type =
          switch (column.getType().getBase()) {
            case IDENTIFIER -> "BIGINT";
            case INTEGER -> "INT";
            case DATE -> "DATE";
            case DOUBLE -> "DECIMAL(" + DECIMAL_PRECISION + ", " + DECIMAL_SCALE + ")";
            case VARCHAR -> textType;
          };
      columns.add(column.getColumnName() + " " + type + " NOT NULL");
    }
    return columns.toString();
  }

  /** Generates all rows of a table in key order, with the values in column order. */
  public static Stream<Object[]> rows(TpchTable<?> table, double scale) {
    return rows(table, scale, 1, 1);
  }

  /** Generates one of {@code parts} parts of a table. Parts are numbered from 1. */
  static <E extends TpchEntity> Stream<Object[]> rows(
      TpchTable<E> table, double scale, int part, int parts) {
    List<TpchColumn<E>> columns = table.getColumns();
    return StreamSupport.stream(table.createGenerator(scale, part, parts).spliterator(), false)
        .map(
            entity -> {
              Object[] values = new Object[columns.size()];
              Arrays.setAll(values, position -> valueOf(columns.get(position), entity));
              return values;
            });
  }

  /**
   * Creates a table in {@code namespace}, imports its rows, and returns the row count.
   *
   * @param progress receives the number of rows imported so far
   */
  public static long load(
      Database database,
      String namespace,
      TpchTable<?> table,
      double scale,
      LongConsumer progress) {
    String name = namespace + "." + name(table);
    database.catalog().createTable(definition(table, name));
    return database
        .table(name)
        .loader()
        .asSortedImport()
        .onProgress(progress)
        .load(namedRows(table, scale));
  }

  /** Same as {@link #rows(TpchTable, double)}, as rows for the Java API. */
  public static Stream<Row> namedRows(TpchTable<?> table, double scale) {
    List<String> names = table.getColumns().stream().map(TpchColumn::getColumnName).toList();
    List<String> columns = Row.of(names, new Object[names.size()]).columns();
    return rows(table, scale).map(values -> Row.of(columns, values));
  }

  /**
   * Estimates a table's row count at a scale factor. The count is exact except for {@code
   * lineitem}.
   */
  public static long expectedRows(TpchTable<?> table, double scale) {
    if (table == TpchTable.REGION) {
      return 5;
    }
    if (table == TpchTable.NATION) {
      return 25;
    }
    long atScaleOne =
        Map.<TpchTable<?>, Long>of(
                TpchTable.SUPPLIER, 10_000L,
                TpchTable.CUSTOMER, 150_000L,
                TpchTable.PART, 200_000L,
                TpchTable.PART_SUPPLIER, 800_000L,
                TpchTable.ORDERS, 1_500_000L,
                TpchTable.LINE_ITEM, 6_001_215L)
            .get(table);
    return Math.max(1, Math.round(atScaleOne * scale));
  }

  /** Returns the primary key columns, or an empty list for {@code partsupp}. */
  public static List<String> primaryKey(TpchTable<?> table) {
    List<? extends TpchColumn<?>> columns = table.getColumns();
    if (table == TpchTable.LINE_ITEM) {
      return List.of("l_orderkey", "l_linenumber");
    }
    if (table == TpchTable.PART_SUPPLIER) {
      // Below scale factor 0.01, the generator repeats (part, supplier) pairs, so they cannot be
      // the primary key.
      return List.of();
    }
    return List.of(columns.get(0).getColumnName());
  }

  private static DataType typeOf(TpchColumn<?> column) {
    return switch (column.getType().getBase()) {
      case IDENTIFIER -> DataType.BIGINT;
      case INTEGER -> DataType.INTEGER;
      case DATE -> DataType.DATE;
      case DOUBLE -> DataType.decimal(DECIMAL_PRECISION, DECIMAL_SCALE);
      case VARCHAR -> DataType.STRING;
    };
  }

  private static <E extends TpchEntity> Object valueOf(TpchColumn<E> column, E entity) {
    return switch (column.getType().getBase()) {
      case IDENTIFIER -> column.getIdentifier(entity);
      case INTEGER -> column.getInteger(entity);
      case DATE -> LocalDate.ofEpochDay(column.getDate(entity));
      // The generator's values are whole hundredths, so rounding recovers the exact decimal.
      case DOUBLE -> BigDecimal.valueOf(Math.round(column.getDouble(entity) * 100), DECIMAL_SCALE);
      case VARCHAR -> column.getString(entity);
    };
  }
}

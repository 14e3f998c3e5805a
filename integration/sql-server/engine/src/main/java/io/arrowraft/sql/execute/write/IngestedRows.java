package io.arrowraft.sql.execute.write;

import io.arrowraft.spark.planner.types.SparkValues;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.mysql.DialectRules;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.TableSchema;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.function.Consumer;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/** The input of an ingestion, converted to the columns of its table. */
final class IngestedRows {
  private final StatementContext context;
  private final TableSchema table;
  private final StatementTime time;
  private final RowStream source;
  private final StructType schema;
  private final ZoneId zone;
  private final int[] positions;
  private final DataType[] types;
  private final Expression[] conversions;
  private final Deque<Object[]> readAhead = new ArrayDeque<>();
  private boolean exhausted;
  private long rowsRead;
  private long rowsPassed;

  IngestedRows(StatementContext context, TableSchema table, StructType schema, RowStream source) {
    this.context = context;
    this.table = table;
    this.time = new StatementTime(context, table);
    this.source = source;
    this.schema = schema;
    this.zone = context.session().timeZone();
    this.positions = new int[schema.size()];
    this.types = new DataType[schema.size()];
    this.conversions = new Expression[schema.size()];
    SQLConf settings = new SQLConf();
    settings.setConfString("spark.sql.session.timeZone", context.session().timeZone().getId());
    boolean[] given = new boolean[table.columns().size()];
    for (int i = 0; i < positions.length; i++) {
      StructField field = schema.fields()[i];
      Column column = table.column(field.name()).orElseThrow(() -> unknownColumn(field.name()));
      positions[i] = table.indexOf(column.id());
      if (given[positions[i]]) {
        throw SqlError.DUPLICATE_COLUMN.exception(
            "The input has two columns named %s. Rename or omit one.", field.name());
      }
      given[positions[i]] = true;
      types[i] = SqlTable.valueTypeOf(column).asNullable();
      int ordinal = i;
      conversions[i] =
          SQLConf.withExistingConf(settings, () -> conversion(ordinal, field.dataType(), column));
    }
  }

  private Expression conversion(int ordinal, DataType from, Column column) {
    DataType to = types[ordinal];
    Expression conversion = DialectRules.assign(new BoundReference(ordinal, from, true), to);
    // A cast matches the fields of structs by position, which would silently swap their values.
    if (!conversion.resolved()
        || !DataType.equalsStructurallyByName(from, to, (a, b) -> a.equalsIgnoreCase(b))) {
      throw SqlError.INVALID_VALUE.exception(
          "Column %s has type %s, to which the input's type %s cannot be converted. Convert the input first.",
          column.name(), column.declared().sql(), from.sql());
    }
    return conversion;
  }

  private RuntimeException unknownColumn(String name) {
    return SqlError.UNKNOWN_COLUMN.exception(
        "Table %s has no column %s. Its columns are %s.",
        table.tableName(), name, table.columns().stream().map(Column::name).toList());
  }

  /** Reads ahead, and returns whether the whole input occupies at most about this much heap. */
  boolean fitsIn(long bytesMax) {
    for (long bytes = 0; bytes <= bytesMax; ) {
      Object[] row = read();
      if (row == null) {
        return true;
      }
      long size = BufferedValues.sizeOf(row);
      context.reserve(size);
      bytes += size;
      readAhead.add(row);
    }
    return false;
  }

  /** Returns the next row, with {@link ColumnValue#DEFAULT} for omitted columns, or null. */
  private Object[] next() {
    return readAhead.isEmpty() ? read() : readAhead.remove();
  }

  /**
   * Passes on up to {@code limit} rows, and returns whether more may follow. A failure of {@code
   * sink} is attributed to the row that it was given.
   */
  boolean forEach(long limit, Consumer<Object[]> sink) {
    return forEach(limit, sink, row -> {});
  }

  /** Also passes each row to {@code batching}, whose failures can stem from earlier rows. */
  boolean forEach(long limit, Consumer<Object[]> sink, Consumer<Object[]> batching) {
    for (long i = 0; i < limit; i++) {
      Object[] row = next();
      if (row == null) {
        return false;
      }
      rowsPassed++;
      try {
        sink.accept(row);
      } catch (RuntimeException failure) {
        throw WriteErrors.atRow(rowsPassed, failure);
      }
      batching.accept(row);
    }
    return true;
  }

  long count() {
    return rowsPassed;
  }

  private Object[] read() {
    context.checkCancelled();
    InternalRow row = exhausted ? null : source.next();
    if (row == null) {
      exhausted = true;
      return null;
    }
    rowsRead++;
    Object[] values = new Object[table.columns().size()];
    Arrays.fill(values, ColumnValue.DEFAULT);
    InternalRow converted = new GenericInternalRow(1);
    try {
      for (int i = 0; i < positions.length; i++) {
        converted.update(0, conversions[i].eval(row));
        String name = table.columns().get(positions[i]).name();
        DataType from = schema.fields()[i].dataType();
        new RoundingCheck(name, zone)
            .verify(row.get(i, from), from, converted.get(0, types[i]), types[i]);
        values[positions[i]] = SparkValues.value(converted, 0, types[i], name);
      }
      QueryValues.requireDefaults(table, values);
      time.applyDefaults(values);
    } catch (RuntimeException failure) {
      throw WriteErrors.atRow(rowsRead, failure);
    }
    return values;
  }
}

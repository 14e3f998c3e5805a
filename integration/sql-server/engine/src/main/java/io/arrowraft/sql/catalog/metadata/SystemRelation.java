package io.arrowraft.sql.catalog.metadata;

import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.collation.Collation;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.MetadataBuilder;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * A system table. It holds no rows, so plans can share it: they are produced for each execution.
 * Thread-safe.
 */
public final class SystemRelation implements Table {
  /** Produces the rows of a relation. */
  @FunctionalInterface
  interface Source {
    void emit(CatalogScope scope, Rows rows);
  }

  /**
   * Receives rows whose values are strings, numbers or null. Omitted last values are null. A value
   * that is expensive can be a {@code Supplier}, which is called only if the query uses its column.
   */
  @FunctionalInterface
  interface Rows {
    void add(Object... values);
  }

  private static final int VALUE_OVERHEAD_BYTES = 48;
  private static final String FIXED_LABEL = "arrowraft.fixed-label";

  private final String name;
  private final StructType schema;
  private final Source source;

  /**
   * Creates a relation.
   *
   * @param columns as in the resource {@code system-tables.txt}
   */
  SystemRelation(String name, String columns, boolean fixedLabels, Source source) {
    StructType fields = new StructType();
    for (String column : columns.split(" ", -1)) {
      DataType type =
          switch (column.charAt(column.length() - 1)) {
            case '#' -> DataTypes.LongType;
            case '%' -> DataTypes.DoubleType;
            case '$' -> DataTypes.createDecimalType(26, 0);
            case '@' -> DataTypes.TimestampNTZType;
            default -> DataTypes.StringType;
          };
      MetadataBuilder metadata = new MetadataBuilder();
      if (fixedLabels) {
        metadata.putBoolean(FIXED_LABEL, true);
      }
      if (type.equals(DataTypes.StringType)) {
        metadata.putString(
            MySqlCollations.PROPERTY,
            column.endsWith("!") ? MySqlCollations.BINARY : Collation.UTF8MB4_GENERAL_CI.sqlName());
      }
      fields = fields.add(column.replaceFirst("[#%$@!]$", ""), type, true, metadata.build());
    }
    this.name = name;
    this.schema = fields;
    this.source = source;
  }

  /** Returns whether a result labels a column with its own name, however a query spells it. */
  public static boolean hasFixedLabel(Attribute column) {
    return column.metadata().contains(FIXED_LABEL);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  @SuppressWarnings("deprecation") // Spark derives the columns from schema().
  public StructType schema() {
    return schema;
  }

  @Override
  public Set<TableCapability> capabilities() {
    return Set.of(TableCapability.BATCH_READ);
  }

  /**
   * Returns the rows that the user can see, with all columns. Their memory is reserved until the
   * statement ends.
   *
   * @param equalities the bytes that the query requires of some string columns, by the name that
   *     they have in {@link #schema}. They only limit what is read: the caller must still filter
   * @param tables accepts the names of the tables or variables that must be read
   * @param used accepts the names of the columns that must have values
   */
  public List<InternalRow> rows(
      StatementContext context,
      Map<String, String> equalities,
      Predicate<String> tables,
      Predicate<String> used) {
    Optional<String> namespace =
        Stream.of("TABLE_SCHEMA", "CONSTRAINT_SCHEMA", "SCHEMA_NAME")
            .map(equalities::get)
            .filter(Objects::nonNull)
            .findFirst();
    CatalogScope scope =
        new CatalogScope(
            context, namespace, Optional.ofNullable(equalities.get("TABLE_NAME")), tables);
    return SessionlessSpark.withSettingsOf(context, () -> read(scope, used));
  }

  /** Returns all rows as the result of a statement. */
  public QueryResult result(StatementContext context) {
    return QueryResult.of(
        Stream.of(schema.fields())
            .map(each -> ResultColumn.of(each.name(), each.dataType()))
            .toList(),
        rows(context, Map.of(), table -> true, column -> true));
  }

  private List<InternalRow> read(CatalogScope scope, Predicate<String> used) {
    List<InternalRow> rows = new ArrayList<>();
    source.emit(
        scope,
        given -> {
          scope.context().checkCancelled();
          Object[] values = new Object[schema.length()];
          long bytes = (long) VALUE_OVERHEAD_BYTES * values.length;
          for (int i = 0; i < given.length; i++) {
            Object value = used.test(schema.apply(i).name()) ? given[i] : null;
            value = value instanceof Supplier<?> expensive ? expensive.get() : value;
            if (value instanceof Double) {
              values[i] = value;
            } else if (value instanceof BigDecimal large) {
              values[i] = Decimal.apply(large, 26, 0);
            } else if (value instanceof Number number) {
              values[i] = number.longValue();
            } else if (value instanceof String text) {
              values[i] = UTF8String.fromString(text);
              bytes += text.length();
            }
          }
          scope.context().reserve(bytes);
          rows.add(new GenericInternalRow(values));
        });
    return rows;
  }

  @Override
  public String toString() {
    return name;
  }
}

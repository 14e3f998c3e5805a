package io.arrowraft.sql.metadata;

import io.arrowraft.sql.session.StatementContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * A table of {@code information_schema}. It holds no rows, so plans can share it: they are read
 * from the catalog for each execution. Thread-safe.
 */
public final class SystemRelation implements Table {
  /** Produces the rows of a relation. */
  @FunctionalInterface
  interface Source {
    void emit(CatalogScope scope, Rows rows);
  }

  /** Receives rows whose values are strings, numbers or null. Omitted last values are null. */
  @FunctionalInterface
  interface Rows {
    void add(Object... values);
  }

  private static final int VALUE_OVERHEAD_BYTES = 48;

  private final String name;
  private final StructType schema;
  private final Source source;

  /**
   * Creates a relation.
   *
   * @param columns names that are separated by spaces. A number column has the suffix {@code #},
   *     and a timestamp column the suffix {@code @}.
   */
  SystemRelation(String name, String columns, Source source) {
    StructType fields = new StructType();
    for (String column : columns.split(" ", -1)) {
      DataType type =
          column.endsWith("#")
              ? DataTypes.LongType
              : column.endsWith("@") ? DataTypes.TimestampNTZType : DataTypes.StringType;
      fields = fields.add(column.replace("#", "").replace("@", ""), type);
    }
    this.name = name;
    this.schema = fields;
    this.source = source;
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
   * @param equalities the values that the query requires of some string columns, by the name that
   *     they have in {@link #schema}. They only limit what is read: the caller must still filter.
   */
  public List<InternalRow> rows(StatementContext context, Map<String, String> equalities) {
    Optional<String> namespace =
        Stream.of("TABLE_SCHEMA", "CONSTRAINT_SCHEMA", "SCHEMA_NAME")
            .map(equalities::get)
            .filter(Objects::nonNull)
            .findFirst();
    CatalogScope scope =
        new CatalogScope(
            new CatalogReader(context),
            namespace,
            Optional.ofNullable(equalities.get("TABLE_NAME")));
    return SessionlessSpark.withSettingsOf(context, () -> read(scope, context));
  }

  private List<InternalRow> read(CatalogScope scope, StatementContext context) {
    List<InternalRow> rows = new ArrayList<>();
    source.emit(
        scope,
        given -> {
          Object[] values = new Object[schema.length()];
          long bytes = (long) VALUE_OVERHEAD_BYTES * values.length;
          for (int i = 0; i < given.length; i++) {
            if (given[i] instanceof Number number) {
              values[i] = number.longValue();
            } else if (given[i] instanceof String text) {
              values[i] = UTF8String.fromString(text);
              bytes += text.length();
            }
          }
          context.reserve(bytes);
          rows.add(new GenericInternalRow(values));
        });
    return rows;
  }

  @Override
  public String toString() {
    return InformationSchema.NAME + "." + name;
  }
}

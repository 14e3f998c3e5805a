package io.arrowraft.sql.catalog;

import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.spark.planner.pushdown.HiddenColumn;
import io.arrowraft.spark.planner.pushdown.RowIdColumn;
import io.arrowraft.spark.planner.table.SparkIdentifiers;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.table.DataType.Kind;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.TextType;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.MetadataColumn;
import org.apache.spark.sql.connector.catalog.SupportsMetadataColumns;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Metadata;
import scala.Option;

/**
 * A stored table as Catalyst sees it: the table of every {@code DataSourceV2Relation} in a plan.
 *
 * <p>The relation's output has the table's columns in order. For a table without a primary key, it
 * also has the {@link RowIdColumn} at its end if the query refers to that by name.
 *
 * @param lock present if the query must lock the rows that it returns from this relation
 * @param excludesChildren whether the lock also blocks the writers of rows that refer to these rows
 * @param timestamp the timestamp of {@code VERSION AS OF} or {@code TIMESTAMP AS OF}, at which this
 *     relation must be read instead of at the statement's
 */
public record SqlTable(
    TableSchema tableSchema,
    Optional<LockWaitPolicy> lock,
    boolean excludesChildren,
    OptionalLong timestamp)
    implements SupportsMetadataColumns, UnsizedTable {

  /** Returns a table for a plain read. */
  public static SqlTable of(TableSchema schema) {
    return new SqlTable(schema, Optional.empty(), false, OptionalLong.empty());
  }

  /** Returns the table that a leaf of a plan reads. */
  public static SqlTable of(DataSourceV2Relation relation) {
    return (SqlTable) relation.table();
  }

  public SqlTable locked(LockWaitPolicy policy, boolean withChildren) {
    if (timestamp.isPresent()) {
      throw SqlError.UNSUPPORTED.exception(
          "Rows of %s cannot be locked in a time travel query. Remove AS OF.", name());
    }
    return new SqlTable(tableSchema, Optional.of(policy), withChildren, timestamp);
  }

  /** Creates a leaf with new attributes. */
  public DataSourceV2Relation relation() {
    Option<Identifier> identifier = Option.apply(SparkIdentifiers.of(tableSchema.tableName()));
    return DataSourceV2Relation.create(this, Option.empty(), identifier);
  }

  @Override
  public String name() {
    return tableSchema.tableName().toString();
  }

  @Override
  public Column[] columns() {
    return tableSchema.columns().stream()
        .map(
            each ->
                Column.create(each.name(), typeOf(each), each.nullable(), null, metadataOf(each)))
        .toArray(Column[]::new);
  }

  /** Returns the JSON by which expressions recognize a type such as ENUM, or null. */
  private static String metadataOf(io.arrowraft.table.Column column) {
    boolean plain =
        column.mysqlType().isEmpty()
            && (column.type().isNumeric()
                || !column.type().isScalar()
                || column.type().kind() == Kind.STRING);
    return plain ? null : DeclaredType.of(column).metadata().map(Metadata::json).orElse(null);
  }

  /** Returns the declared type of a column, without a collation that the server applies itself. */
  public static DataType typeOf(io.arrowraft.table.Column column) {
    return SparkTypes.declared(
        column.collation().isPresent()
            ? TextType.withCollation(column.declared(), Optional.empty())
            : column.declared());
  }

  /** Like {@link #typeOf}, but without the lengths of strings. */
  public static DataType valueTypeOf(io.arrowraft.table.Column column) {
    return column.collation().isPresent()
        ? DataTypes.StringType
        : SparkTypes.toSpark(column.type());
  }

  @Override
  public MetadataColumn[] metadataColumns() {
    return HiddenColumn.at(tableSchema, RowIdColumn.position(tableSchema)).stream()
        .toArray(MetadataColumn[]::new);
  }

  @Override
  public Set<TableCapability> capabilities() {
    return Set.of(TableCapability.BATCH_READ);
  }

  /** Compares versions instead of whole schemas, because Catalyst compares plans very often. */
  @Override
  public boolean equals(Object other) {
    return other instanceof SqlTable that
        && tableSchema.isSameVersion(that.tableSchema)
        && lock.equals(that.lock)
        && timestamp.equals(that.timestamp);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(tableSchema.tableId());
  }

  @Override
  public String toString() {
    return name();
  }
}

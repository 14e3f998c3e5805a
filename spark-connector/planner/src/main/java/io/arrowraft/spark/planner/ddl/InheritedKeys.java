package io.arrowraft.spark.planner.ddl;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.data.TableDefinition.ColumnDefinition;
import io.arrowraft.client.data.TableDefinition.IndexDefinition;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.AutoId;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.Partitioning;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.TextType;
import io.arrowraft.table.error.ValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the definitions of the columns, the keys, the constraints and the partitioning of a table
 * over to its replacement, where all of their columns still exist. {@code saveAsTable} in mode
 * {@code overwrite} needs this: Spark runs it as {@code CREATE OR REPLACE TABLE}, although the user
 * has only supplied new rows.
 */
public final class InheritedKeys {
  private static final Logger LOG = LoggerFactory.getLogger(InheritedKeys.class);

  private InheritedKeys() {}

  /**
   * Adds the primary key and indexes of {@code old} to {@code table}. An index of {@code table}
   * takes precedence over an old index with the same name.
   *
   * @param properties the statement's properties; if they name a different primary key, even an
   *     empty one, the old primary key is not inherited
   */
  public static TableDefinition addTo(
      TableDefinition table, Map<String, String> properties, TableSchema old) {
    TableDefinition indexed = withExpressions(withIndexes(withColumns(table, old), old), old);
    List<String> key = TableProperties.keyOf(old);
    String named = properties.get(TableProperties.PRIMARY_KEY);
    boolean keepsKey = named == null || TableProperties.isList(named, key);
    return keepsKey && !key.isEmpty() && hasColumns(table, key, "primary key")
        ? withKey(indexed, key, old)
        : indexed;
  }

  /** Adds to a copy of a table's definition what Spark's description of the table omits. */
  public static TableDefinition addToCopy(TableDefinition copy, TableSchema source) {
    return new TableDefinition(
        copy.name(),
        withColumns(copy, source).columns().stream()
            .map(column -> withHiddenExpression(column, source))
            .toList(),
        copy.primaryKey(),
        copy.indexes().stream()
            .map(
                own ->
                    source
                        .index(own.name())
                        .map(
                            index ->
                                new IndexDefinition(
                                    own.name(), own.unique(), index.partsIn(source)))
                        .orElse(own))
            .toList(),
        copy.autoId(),
        copy.properties(),
        copy.constraints());
  }

  /** Returns whether Spark's description of a column may not reproduce its expression. */
  static boolean hasHiddenExpression(Column column) {
    return column
        .generator()
        .flatMap(ColumnGenerator::formula)
        .filter(formula -> formula.isOfMySql() || formula.readsColumns())
        .isPresent();
  }

  private static ColumnDefinition withHiddenExpression(ColumnDefinition copy, TableSchema source) {
    Optional<ColumnGenerator> generator =
        source
            .column(copy.name())
            .filter(InheritedKeys::hasHiddenExpression)
            .flatMap(Column::generator)
            .map(stored -> stored.map(new ExpressionBinder(source.columns())::unbind));
    return generator.isEmpty()
        ? copy
        : ColumnDefinition.of(copy.toColumn(1).withGenerator(generator));
  }

  private static TableDefinition withColumns(TableDefinition table, TableSchema old) {
    return new TableDefinition(
        table.name(),
        table.columns().stream()
            .map(
                column ->
                    old.column(column.name()).map(former -> inherit(column, former)).orElse(column))
            .toList(),
        table.primaryKey(),
        table.indexes(),
        table.autoId(),
        table.properties(),
        table.constraints());
  }

  /** If the new rows have another type, the column gets it, and keeps whatever still applies. */
  private static ColumnDefinition inherit(ColumnDefinition column, Column former) {
    // The writers convert the rows, so a DATETIME that Spark has read stays a DATETIME.
    boolean isConverted = TableMapping.isConvertedType(former, column.type());
    DataType type = isConverted ? former.type() : column.type();
    boolean sameType =
        type.equals(DataType.STRING)
            ? former.type().kind() == DataType.Kind.STRING
            : former.declared().equals(type)
                || former.type().equals(type)
                || (type instanceof TextType
                    && Stream.of(former.type(), former.declared())
                        .map(SparkTypes::declared)
                        .anyMatch(SparkTypes.declared(type)::equals));
    DataType declared =
        sameType
            ? former.declared()
            : ColumnCollations.apply(TextType.mysqlCollationOf(former.declared()), type);
    boolean isTime =
        type.kind() == DataType.Kind.TIMESTAMP || type.kind() == DataType.Kind.TIMESTAMP_NTZ;
    return new ColumnDefinition(
        column.name(),
        declared,
        column.nullable() && former.nullable(),
        column
            .defaultValue()
            .filter(value -> !isConverted)
            .or(
                () ->
                    former
                        .defaultValue()
                        .filter(
                            value ->
                                former.generator().isEmpty()
                                    && column.generator().isEmpty()
                                    && fits(column.name(), declared, value))),
        column.comment().or(former::comment),
        column.generator(),
        former.onUpdate().filter(clause -> isTime),
        former.mysqlType().filter(mysql -> sameType));
  }

  private static boolean fits(String column, DataType type, Object defaultValue) {
    try {
      ColumnValue.canonical(column, type, defaultValue);
      return true;
    } catch (ValueException otherType) {
      LOG.warn("The overwrite drops a default that does not fit the new type: column={}", column);
      return false;
    }
  }

  private static TableDefinition withIndexes(TableDefinition table, TableSchema old) {
    List<IndexDefinition> indexes = new ArrayList<>(table.indexes());
    for (IndexSchema index : old.indexes()) {
      List<String> columns = TableProperties.columnsOf(old, index);
      if (index.state().reads()
          && Partitioning.of(old.properties())
              .filter(clause -> clause.kind().index().equals(index.name()))
              .isEmpty()
          && table.indexes().stream().noneMatch(own -> own.name().equalsIgnoreCase(index.name()))
          && hasColumns(table, columns, index.name())) {
        indexes.add(new IndexDefinition(index.name(), index.unique(), index.partsIn(old)));
      }
    }
    Map<String, String> properties = new TreeMap<>(table.properties());
    for (String name : List.of(TableProperties.MYSQL_COLLATION, TableCatalog.PROP_COLLATION)) {
      properties.computeIfAbsent(name, old.properties()::get);
    }
    if (Partitioning.of(properties).isEmpty()) {
      Partitioning.of(old.properties())
          .filter(clause -> hasColumns(table, clause.columns(), clause.kind().clause()))
          .ifPresent(clause -> properties.put(clause.kind().property(), clause.value()));
    }
    return new TableDefinition(
        table.name(),
        table.columns(),
        table.primaryKey(),
        indexes,
        table.autoId(),
        properties,
        table.constraints());
  }

  private static TableDefinition withExpressions(TableDefinition table, TableSchema old) {
    ExpressionBinder binder = new ExpressionBinder(old.columns());
    List<TableConstraint> constraints = new ArrayList<>(table.constraints());
    for (TableConstraint constraint : old.publicConstraints()) {
      // The catalog rejects a foreign key whose columns have got types that do not fit.
      if (constraint instanceof TableConstraint.ForeignKey key
          ? hasColumns(
              table,
              key.columnIds().stream().map(id -> old.columnById(id).orElseThrow().name()).toList(),
              key.name())
          : hasSameColumns(table, old, constraint.expressions(), constraint.name())) {
        constraints.add(constraint.map(binder::unbind));
      }
    }
    List<ColumnDefinition> columns = new ArrayList<>();
    for (ColumnDefinition column : table.columns()) {
      Optional<ColumnGenerator> inherited =
          old.column(column.name())
              .filter(
                  former ->
                      former.type().equals(column.type().valueType())
                          && column.defaultValue().isEmpty())
              .flatMap(Column::generator)
              .filter(
                  generator ->
                      hasSameColumns(
                          table, old, generator.formula().stream().toList(), column.name()))
              .map(generator -> generator.map(binder::unbind));
      columns.add(
          new ColumnDefinition(
              column.name(),
              column.type(),
              column.nullable(),
              column.defaultValue(),
              column.comment(),
              column.generator().or(() -> inherited),
              column.onUpdate(),
              column.mysqlType()));
    }
    return new TableDefinition(
        table.name(),
        columns,
        table.primaryKey(),
        table.indexes(),
        table.autoId(),
        table.properties(),
        constraints);
  }

  /**
   * Returns whether the new table has all columns that the expressions use, with the same types.
   */
  private static boolean hasSameColumns(
      TableDefinition table, TableSchema old, List<RowExpression> expressions, String owner) {
    ExpressionBinder before = new ExpressionBinder(old.columns());
    ExpressionBinder after =
        new ExpressionBinder(table.columns().stream().map(column -> column.toColumn(1)).toList());
    boolean found =
        expressions.stream()
            .flatMap(RowExpression::nodes)
            .filter(RowExpression.Reference.class::isInstance)
            .map(RowExpression.Reference.class::cast)
            .allMatch(reference -> after.hasEquivalentOf(reference, before));
    if (!found) {
      LOG.warn(
          "The overwrite drops an expression whose columns no longer exist or have other types: table={}, of={}",
          table.name(),
          owner);
    }
    return found;
  }

  private static TableDefinition withKey(TableDefinition table, List<String> key, TableSchema old) {
    AutoId autoId = table.autoId().equals(AutoId.NONE) ? old.autoId() : table.autoId();
    List<ColumnDefinition> columns = new ArrayList<>();
    for (ColumnDefinition column : table.columns()) {
      if (key.stream().noneMatch(column.name()::equalsIgnoreCase)) {
        columns.add(column);
        continue;
      }
      autoId = column.type().isInteger() ? autoId : table.autoId();
      columns.add(
          new ColumnDefinition(
              column.name(),
              column.type(),
              false,
              column.defaultValue().filter(any -> old.autoId().equals(AutoId.NONE)),
              column.comment(),
              column.generator(),
              column.onUpdate(),
              column.mysqlType()));
    }
    Map<String, String> properties = new TreeMap<>(table.properties());
    Optional.ofNullable(old.properties().get(TableProperties.KEY_NAME))
        .ifPresent(name -> properties.put(TableProperties.KEY_NAME, name));
    return new TableDefinition(
        table.name(), columns, key, table.indexes(), autoId, properties, table.constraints());
  }

  private static boolean hasColumns(TableDefinition table, List<String> names, String key) {
    boolean found =
        names.stream()
            .allMatch(
                name ->
                    table.columns().stream().anyMatch(each -> each.name().equalsIgnoreCase(name)));
    if (!found) {
      LOG.warn(
          "The overwrite drops a key or index whose columns no longer exist: table={}, key={},"
              + " columns={}",
          table.name(),
          key,
          names);
    }
    return found;
  }
}

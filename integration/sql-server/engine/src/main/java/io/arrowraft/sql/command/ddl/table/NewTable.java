package io.arrowraft.sql.command.ddl.table;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.spark.planner.ddl.CreateTableTranslator;
import io.arrowraft.spark.planner.ddl.KeyConstraint;
import io.arrowraft.spark.planner.options.TableProperty;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.command.ddl.apply.CopyingChanges;
import io.arrowraft.sql.command.ddl.apply.CreateAsSelect;
import io.arrowraft.sql.command.ddl.apply.DeclaredOptions;
import io.arrowraft.sql.command.ddl.apply.ElementNames;
import io.arrowraft.sql.command.ddl.apply.SchemaExecutor;
import io.arrowraft.sql.command.ddl.apply.TableChanges;
import io.arrowraft.sql.command.ddl.stored.StoredValues;
import io.arrowraft.sql.command.ddl.table.ElementSpec.Attributes;
import io.arrowraft.sql.command.ddl.table.ElementSpec.ColumnSpec;
import io.arrowraft.sql.command.ddl.table.ElementSpec.ConditionSpec;
import io.arrowraft.sql.command.ddl.table.ElementSpec.ForeignKeySpec;
import io.arrowraft.sql.command.ddl.table.ElementSpec.IndexSpec;
import io.arrowraft.sql.command.ddl.table.ElementSpec.PrimaryKeySpec;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.table.AutoId;
import io.arrowraft.table.TableName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.IdentityColumnSpec;
import org.apache.spark.sql.connector.catalog.constraints.Constraint;
import org.apache.spark.sql.types.StructField;

/**
 * The body of MySQL's {@code CREATE TABLE}. The connector translates the columns and the primary
 * key, and the other elements are added as {@code ALTER TABLE} would add them.
 */
public record NewTable(List<ElementSpec> elements, DeclaredOptions options) {
  /**
   * Returns a definition that also has those columns of a query that the statement does not
   * declare. A column that the query returns unchanged keeps its {@code NOT NULL}, default and
   * comment.
   */
  public TableDefinition definition(TableName name, QueryPlan query, SchemaExecutor schemas) {
    List<ElementSpec> all = new ArrayList<>(elements);
    List<String> declared = all(ColumnSpec.class).stream().map(ColumnSpec::name).toList();
    List<StructField> fields = CreateAsSelect.fieldsOf(query, List.of());
    Map<String, ResultColumn.Source> sources = new TreeMap<>();
    for (int i = 0; i < fields.size(); i++) {
      StructField field = fields.get(i);
      ResultColumn result = query.columns().get(i);
      if (!ElementNames.contains(declared, field.name())) {
        result.source().ifPresent(source -> sources.put(field.name(), source));
        var original = result.source().flatMap(source -> source.table().column(source.column()));
        Attributes attributes =
            new Attributes(
                original.isEmpty() || result.nullable(),
                Optional.empty(),
                Optional.empty(),
                false,
                original.flatMap(column -> column.onUpdate()).isPresent(),
                MySqlCollations.of(field),
                original.flatMap(column -> column.comment()));
        all.add(new ColumnSpec(field.name(), field.dataType(), declaredType(field), attributes));
      }
    }
    TableDefinition table = new NewTable(all, options).definition(name, schemas);
    for (var source : sources.entrySet()) {
      table = CopyingChanges.withDefaultOf(table, source.getKey(), source.getValue());
    }
    return table;
  }

  public TableDefinition definition(TableName name, SchemaExecutor schemas) {
    String inherited =
        options.collation().orElseGet(() -> schemas.catalog().collationOf(name.namespace()));
    List<ElementSpec> typed =
        elements.stream()
            .map(each -> each instanceof ColumnSpec column ? column.inheriting(inherited) : each)
            .toList();
    return new NewTable(typed, options).definition(name, inherited, schemas);
  }

  private TableDefinition definition(TableName name, String inherited, SchemaExecutor schemas) {

    // An AUTO_INCREMENT column does not become the primary key unless it is declared as such.
    Map<String, String> properties = options.appliedTo(Map.of(TableProperty.PRIMARY_KEY.key(), ""));
    if (!inherited.equals(MySqlCollations.BINARY)) {
      properties.put(MySqlCollations.PROPERTY, inherited);
    }
    List<Column> columns = new ArrayList<>();
    for (ColumnSpec column : all(ColumnSpec.class)) {
      if (columns.stream().anyMatch(other -> other.name().equalsIgnoreCase(column.name()))) {
        throw SqlError.DUPLICATE_COLUMN.exception("Duplicate column name '%s'", column.name());
      }
      columns.add(column(column));
      if (column.attributes().autoIncrement()) {
        properties.put(AutoId.FIRST_NUMBER, options.autoIncrement().orElse(1L).toString());
      }
    }
    TableDefinition bare =
        CreateTableTranslator.definition(
            name, columns.toArray(Column[]::new), primaryKey(name), properties);
    for (int i = 0; i < columns.size(); i++) {
      TableDefinition.ColumnDefinition column = bare.columns().get(i);
      bare =
          CopyingChanges.withType(
              bare, column.name(), all(ColumnSpec.class).get(i).collated(column.type(), inherited));
    }
    TableChanges changes = new TableChanges(bare.toSchema(1));
    MySqlAlteration table = new MySqlAlteration(changes, schemas);
    all(ColumnSpec.class)
        .forEach(column -> column.edits(schemas.timeZone()).forEach(changes::edit));
    all(ColumnSpec.class).forEach(column -> column.rangeCheck().ifPresent(table::add));
    // Foreign keys come last, so that they use the declared indexes.
    all(IndexSpec.class).forEach(table::add);
    all(ConditionSpec.class).forEach(table::add);
    all(ForeignKeySpec.class).forEach(table::add);
    TableDefinition result = changes.addedTo(bare);
    StoredValues values = new StoredValues(schemas, changes.schema());
    for (int i = 0; i < columns.size(); i++) {
      result =
          CopyingChanges.withColumn(
              result,
              TableDefinition.ColumnDefinition.of(
                  all(ColumnSpec.class)
                      .get(i)
                      .complete(result.columns().get(i).toColumn(1), values)));
    }
    return result;
  }

  private List<Constraint> primaryKey(TableName table) {
    List<PrimaryKeySpec> keys = all(PrimaryKeySpec.class);
    if (keys.size() > 1) {
      throw SqlError.MULTIPLE_PRIMARY_KEYS.exception(
          "Table %s has more than one primary key. Declare the others as UNIQUE.", table);
    }
    List<String> declared = all(ColumnSpec.class).stream().map(ColumnSpec::name).toList();
    for (String column : keys.isEmpty() ? List.<String>of() : keys.get(0).columns()) {
      if (!ElementNames.contains(declared, column)) {
        throw MySqlAlteration.unknownKeyColumn(column);
      }
    }
    return keys.stream()
        .<Constraint>map(key -> new KeyConstraint(table.name() + "_pk", true, key.columns()))
        .toList();
  }

  /** Returns a column without its default or generation expression; see {@link StoredValues}. */
  static Column column(ColumnSpec column) {
    Attributes given = column.attributes();
    String comment = given.comment().orElse(null);
    return given.autoIncrement()
        ? Column.create(
            column.name(), column.type(), false, comment, new IdentityColumnSpec(1, 1, true), null)
        : Column.create(column.name(), column.type(), given.nullable(), comment, null);
  }

  private <T extends ElementSpec> List<T> all(Class<T> kind) {
    return elements.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /** Returns MySQL's type for a result column. Computed dates and JSON have one too. */
  private static Optional<DeclaredType> declaredType(StructField field) {
    DeclaredType closest = DeclaredType.closestTo(field.dataType());
    return DeclaredType.of(field.metadata())
        .or(
            () ->
                Optional.of(closest)
                    .filter(
                        type ->
                            TableMapping.appliesTo(type.stored())
                                && type.sparkType().equals(Optional.of(field.dataType()))));
  }
}

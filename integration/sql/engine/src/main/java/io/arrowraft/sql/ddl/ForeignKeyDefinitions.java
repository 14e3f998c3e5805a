package io.arrowraft.sql.ddl;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.internal.table.change.SchemaChange;
import io.arrowraft.client.internal.txn.SnapshotReader;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.sql.ddl.TableElement.ForeignKeySpec;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.metadata.SqlQuoting;
import io.arrowraft.sql.metadata.TableKey;
import io.arrowraft.sql.plan.BoundStatement;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.text.Dialect;
import io.arrowraft.sql.text.SqlText;
import io.arrowraft.sql.write.ForeignKeyReferences;
import io.arrowraft.sql.write.ForeignKeyReferences.Referrer;
import io.arrowraft.table.Column;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.SchemaStep;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableConstraint.ReferentialAction;
import io.arrowraft.table.TableKeys;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.apache.spark.sql.catalyst.InternalRow;

/**
 * Keeps enforced foreign keys valid during DDL. A foreign key names its parent table and columns,
 * so it must be rewritten when they are renamed.
 */
final class ForeignKeyDefinitions {
  private final SchemaExecutor schemas;

  ForeignKeyDefinitions(SchemaExecutor schemas) {
    this.schemas = schemas;
  }

  private ForeignKeyReferences references() {
    return new ForeignKeyReferences(schemas.context());
  }

  private boolean areChecked() {
    return ForeignKeyReferences.areChecked(schemas.context());
  }

  /** Returns whether the primary key or an index starts with some columns. */
  static boolean isIndexed(TableSchema table, List<String> columns) {
    return TableKey.of(table).stream()
        .anyMatch(key -> ElementNames.startsWith(key.columns(), columns));
  }

  /** Checks a new foreign key, and returns it with the stored names of its parent. */
  ForeignKey resolve(TableSchema child, String name, ForeignKeySpec given) {
    TableName parentName =
        schemas
            .catalog()
            .resolve(
                given.parent().size() == 1
                    ? List.of(child.namespace(), given.parent().get(0))
                    : given.parent());
    boolean isSelf = parentName.toString().equalsIgnoreCase(child.tableName().toString());
    if (!isSelf) {
      // The key reveals which rows the parent has.
      schemas
          .context()
          .session()
          .user()
          .require(Privilege.SELECT, parentName.namespace(), parentName.name());
    }
    Optional<TableSchema> parent =
        isSelf ? Optional.of(child) : schemas.catalog().table(parentName);
    if (parent.isEmpty() && areChecked()) {
      throw invalid(
          name,
          "refers to table "
              + parentName
              + ", which does not exist. Create it first, or set foreign_key_checks = 0");
    }
    List<String> parentColumns =
        given.parentColumns().stream()
            .map(
                column ->
                    parent.flatMap(table -> table.column(column)).map(Column::name).orElse(column))
            .toList();
    ForeignKey key =
        TableConstraint.foreignKey(
                name, given.columns(), isSelf ? child.tableName() : parentName, parentColumns)
            .enforced(given.actions().onDelete(), given.actions().onUpdate());
    requireValid(child, given.columns(), key, parent);
    return key;
  }

  private static void requireValid(
      TableSchema child, List<String> columns, ForeignKey key, Optional<TableSchema> parent) {
    var actions = key.actions().orElseThrow();
    for (int i = 0; i < columns.size(); i++) {
      Column own = child.column(columns.get(i)).orElseThrow();
      if (!own.nullable()
          && List.of(actions.onDelete(), actions.onUpdate()).contains(ReferentialAction.SET_NULL)) {
        throw invalid(
            key.name(), "has the action SET NULL, but column " + own.name() + " is NOT NULL");
      }
      if (parent.isPresent()) {
        String name = key.parentColumns().get(i);
        Column other =
            parent
                .get()
                .column(name)
                .orElseThrow(
                    () ->
                        invalid(key.name(), "needs column " + name + " of table " + key.parent()));
        if (!own.type().equals(other.type())
            && !(own.type().isInteger() && other.type().isInteger())) {
          throw invalid(
              key.name(),
              "joins column %s of type %s with column %s of type %s. Use the same type"
                  .formatted(own.name(), own.type().sql(), name, other.type().sql()));
        }
      }
    }
    if (parent.isPresent()
        && TableKey.of(parent.get()).stream()
            .noneMatch(each -> isUniqueOn(each, key.parentColumns()))) {
      throw invalid(
          key.name(),
          "needs a primary key or a unique key on the columns %s of table %s"
              .formatted(key.parentColumns(), key.parent()));
    }
    if (!isIndexed(child, columns)) {
      throw invalid(
          key.name(),
          "needs an index on the columns %s of table %s".formatted(columns, child.tableName()));
    }
  }

  private static boolean isUniqueOn(TableKey key, List<String> columns) {
    return key.unique()
        && key.columns().size() == columns.size()
        && ElementNames.startsWith(key.columns(), columns);
  }

  private static SqlException invalid(String name, String problem) {
    return SqlError.INVALID_FOREIGN_KEY.exception("Foreign key %s %s.", name, problem);
  }

  /** Adds back-references to the parents of a new table, and returns it with its own. */
  TableDefinition prepare(TableDefinition table) {
    TableSchema schema = table.toSchema(1);
    ForeignKeyReferences.enforcedKeys(schema)
        .forEach(key -> references().add(key.parent(), table.name()));
    Map<String, String> properties = new TreeMap<>(table.properties());
    properties.keySet().removeIf(ForeignKeyReferences::isProperty);
    properties.putAll(references().propertiesOfNewTable(table.name()));
    TableDefinition result =
        new TableDefinition(
            table.name(),
            table.columns(),
            table.primaryKey(),
            table.indexes(),
            table.autoId(),
            properties,
            table.constraints());
    for (Referrer each : references().referrers(result.toSchema(1))) {
      requireValid(
          each.child(),
          TableKey.columnsOf(each.child(), each.key()),
          each.key(),
          Optional.of(schema));
    }
    return result;
  }

  /**
   * Checks that the foreign keys of and to a restored table fit the other tables as they are now.
   */
  void prepareRestored(TableSchema restored) {
    for (Referrer each : references().referrers(restored)) {
      requireValid(
          each.child(),
          TableKey.columnsOf(each.child(), each.key()),
          each.key(),
          Optional.of(restored));
    }
    for (ForeignKey key : ForeignKeyReferences.enforcedKeys(restored)) {
      if (!key.parent().equals(restored.tableName())) {
        requireValid(
            restored,
            TableKey.columnsOf(restored, key),
            key,
            schemas.catalog().table(key.parent()));
        references().add(key.parent(), restored.tableName());
      }
    }
  }

  /** Checks that the foreign keys of and to a table stay valid, and adds new back-references. */
  void prepare(TableSchema before, TableChanges changes) {
    TableSchema after = changes.schema();
    if (changes.requiresCopy() && !added(changes).isEmpty()) {
      throw SqlError.UNSUPPORTED.exception(
          "A statement that copies table %s cannot also add a foreign key. Use two statements.",
          after.tableName());
    }
    for (ForeignKey key : ForeignKeyReferences.enforcedKeys(after)) {
      boolean isSelf = key.parent().equals(after.tableName());
      requireValid(
          after,
          TableKey.columnsOf(after, key),
          isSelf ? following(key, after.tableName(), changes) : key,
          isSelf ? Optional.of(after) : schemas.catalog().table(key.parent()));
    }
    for (Referrer each : references().referrers(before)) {
      requireValid(
          each.child(),
          TableKey.columnsOf(each.child(), each.key()),
          following(each.key(), after.tableName(), changes),
          Optional.of(after));
    }
    if (!backReferences(before).equals(backReferences(after))) {
      throw SqlError.INVALID_DEFINITION.exception(
          "The properties that list the foreign keys to table %s cannot be changed.",
          before.tableName());
    }
    added(changes).forEach(key -> references().add(key.parent(), after.tableName()));
  }

  private static List<String> backReferences(TableSchema table) {
    return table.properties().keySet().stream().filter(ForeignKeyReferences::isProperty).toList();
  }

  /** Returns the new foreign keys, including those that replace one of the same name. */
  private static List<ForeignKey> added(TableChanges changes) {
    List<String> names =
        changes.list().stream()
            .filter(SchemaChange.AddConstraint.class::isInstance)
            .map(add -> ((SchemaChange.AddConstraint) add).constraint().name())
            .toList();
    return ForeignKeyReferences.enforcedKeys(changes.schema()).stream()
        .filter(key -> names.contains(key.name()))
        .toList();
  }

  /** Returns a foreign key with the names that its parent and its parent's columns have now. */
  private static ForeignKey following(ForeignKey key, TableName parent, TableChanges changes) {
    List<String> columns =
        key.parentColumns().stream().map(name -> changes.newNameOf(name).orElse(name)).toList();
    return new ForeignKey(key.name(), key.columns(), parent, columns, key.rely(), key.actions());
  }

  /**
   * Checks the existing rows against the added foreign keys, which writers already enforce. If it
   * fails, {@code undo} drops all of these keys.
   */
  void validateRows(TableChanges changes, Deque<SchemaChange> undo) {
    TableSchema after = changes.schema();
    List<ForeignKey> keys = added(changes);
    if (keys.isEmpty() || !areChecked() || isEmpty(after)) {
      return;
    }
    keys.stream()
        .map(key -> drop(key.name()))
        .filter(drop -> !undo.contains(drop))
        .toList()
        .forEach(undo::push);
    for (ForeignKey key : keys) {
      List<String> columns = TableKey.columnsOf(after, key);
      StringJoiner present = new StringJoiner(" AND ");
      StringJoiner equal = new StringJoiner(" AND ");
      for (int i = 0; i < columns.size(); i++) {
        String own = "c." + SqlQuoting.identifier(columns.get(i));
        present.add(own + " IS NOT NULL");
        equal.add("p." + SqlQuoting.identifier(key.parentColumns().get(i)) + " = " + own);
      }
      String query =
          "SELECT CAST(struct(%s) AS STRING) FROM %s c WHERE %s AND NOT EXISTS (SELECT 1 FROM %s p WHERE %s) LIMIT 1"
              .formatted(
                  SqlQuoting.identifiers(columns),
                  SqlQuoting.table(after.tableName()),
                  present,
                  SqlQuoting.table(key.parent()),
                  equal);
      QueryPlan plan = schemas.planAsWritten(SqlText.parse(query, Dialect.SPARK));
      try (RowStream orphans = schemas.execute(new BoundStatement(plan, new Object[0]))) {
        InternalRow orphan = orphans.next();
        if (orphan != null) {
          throw SqlError.NO_REFERENCED_ROW.exception(
              "Cannot add foreign key %s: table %s has a row with %s = %s, which is not in table %s. Correct or delete that row first.",
              key.name(), after.tableName(), columns, orphan.getString(0), key.parent());
        }
      }
    }
  }

  private boolean isEmpty(TableSchema table) {
    StatementContext context = schemas.context();
    KeyRange range = TableKeys.tableRange(table.tableId());
    SnapshotReader now = context.await(context.engine().client().snapshot());
    return context.await(now.scan(range.start(), range.end(), 1)).pairs().isEmpty();
  }

  /** Follows renamed columns, and removes the back-references of dropped foreign keys. */
  void complete(TableSchema before, TableChanges changes) {
    TableSchema after = changes.schema();
    follow(before, after, changes);
    ForeignKeyReferences.enforcedKeys(before).stream()
        .filter(
            key ->
                ForeignKeyReferences.enforcedKeys(after).stream()
                    .noneMatch(kept -> kept.parent().equals(key.parent())))
        .forEach(key -> references().removeIfUnused(key.parent(), before.tableName()));
  }

  private void follow(TableSchema before, TableSchema after, TableChanges changes) {
    List<Referrer> referrers = new ArrayList<>(references().referrers(before));
    ForeignKeyReferences.enforcedKeys(after).stream()
        .filter(key -> key.parent().equals(before.tableName()))
        .forEach(key -> referrers.add(new Referrer(after, key)));
    for (Referrer each : referrers) {
      ForeignKey key = following(each.key(), after.tableName(), changes);
      if (!key.equals(each.key())) {
        // The temporary key keeps the constraint enforced while its name is free.
        String temporary = key.name() + "_renaming";
        List<String> columns = TableKey.columnsOf(each.child(), key);
        List.of(
                add(temporary, columns, key),
                drop(key.name()),
                add(key.name(), columns, key),
                drop(temporary))
            .forEach(change -> schemas.submit(each.child().tableName(), change));
      }
    }
  }

  private static SchemaChange add(String name, List<String> columns, ForeignKey like) {
    List<RowExpression> names = columns.stream().map(RowExpression::column).toList();
    return new SchemaChange.AddConstraint(
        new ForeignKey(
            name, names, like.parent(), like.parentColumns(), like.rely(), like.actions()));
  }

  private static SchemaChange drop(String name) {
    return new SchemaChange.Edit(List.of(new SchemaEdit.DropConstraint(name)));
  }

  /** Runs {@code rename} with the changes that the table's parents and children need. */
  void rename(TableSchema table, TableName to, Runnable rename) {
    ForeignKeyReferences.enforcedKeys(table).stream()
        .filter(key -> !key.parent().equals(table.tableName()))
        .forEach(key -> references().add(key.parent(), to));
    rename.run();
    follow(table, SchemaStep.renamed(table, to), new TableChanges(table));
    references().propertiesOfNewTable(to).entrySet().stream()
        .filter(property -> !table.properties().containsKey(property.getKey()))
        .map(
            property ->
                new SchemaEdit.Property(property.getKey(), Optional.of(property.getValue())))
        .forEach(edit -> schemas.submit(to, new SchemaChange.Edit(List.of(edit))));
    release(table);
  }

  /** Removes the back-references to a table that no longer exists in this form. */
  void release(TableSchema child) {
    ForeignKeyReferences.enforcedKeys(child)
        .forEach(key -> references().removeIfUnused(key.parent(), child.tableName()));
  }

  void requireUnreferenced(TableSchema parent, String verb, Collection<TableName> exempt) {
    references().requireUnreferenced(parent, verb, exempt);
  }
}

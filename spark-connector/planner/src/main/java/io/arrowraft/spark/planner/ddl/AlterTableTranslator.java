package io.arrowraft.spark.planner.ddl;

import io.arrowraft.catalog.change.SchemaChange;
import io.arrowraft.function.stored.RowRules;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.Partitioning;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.TextType;
import io.arrowraft.table.change.OnlineAlteration;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.connector.catalog.constraints.Constraint;

/**
 * Translates one {@code ALTER TABLE} into an atomic schema change. Its actions are in this order:
 * constraints, dropped columns, added columns, other edits, indexes. Confined to the planning
 * thread.
 */
public final class AlterTableTranslator {
  private final TableSchema table;
  private final List<String> dropped = new ArrayList<>();
  private final List<Column> added = new ArrayList<>();
  private final List<SchemaEdit> preparations = new ArrayList<>();
  private final List<SchemaEdit> edits = new ArrayList<>();
  private final List<SchemaChange.Action> indexes = new ArrayList<>();

  private final List<SchemaChange.Action> validated = new ArrayList<>();

  private AlterTableTranslator(TableSchema table) {
    this.table = table;
  }

  /**
   * Returns the schema changes to apply, in order. There are two only if a NOT NULL field is
   * dropped, which must become nullable first. Rejects the whole statement if any part is invalid.
   */
  public static List<SchemaChange.Alter> of(TableSchema table, TableChange... changes) {
    AlterTableTranslator alteration = new AlterTableTranslator(table);
    try {
      RestatedDefinition.essential(table, changes).forEach(alteration::collect);
      return alteration.validatedChanges();
    } catch (SchemaException | ValueException rejected) {
      throw TikvException.wrap(TikvException.Code.INVALID_REQUEST, rejected);
    }
  }

  /** Returns the table's columns as they would be after the changes. */
  static TableSchema preview(TableSchema table, TableChange... changes) {
    TableSchema after = table;
    for (SchemaChange.Alter change : of(table, changes)) {
      after = OnlineAlteration.retired(change.applyTo(after));
    }
    return after;
  }

  private List<SchemaChange.Alter> validatedChanges() {
    List<SchemaChange.Alter> changes = new ArrayList<>();
    TableSchema before = table;
    if (!preparations.isEmpty()) {
      changes.add(new SchemaChange.Alter(List.of(new SchemaChange.Edit(preparations))));
      before = OnlineAlteration.retired(changes.get(0).applyTo(table));
    }
    List<SchemaChange.Action> actions = new ArrayList<>(validated);
    if (!dropped.isEmpty()) {
      Optional.of(dropsOfDependentChecks())
          .filter(checks -> !checks.isEmpty())
          .map(SchemaChange.Edit::new)
          .ifPresent(actions::add);
      actions.add(new SchemaChange.DropColumns(dropped));
    }
    if (!added.isEmpty()) {
      actions.add(new SchemaChange.AddColumns(added));
    }
    TableSchema unedited = new SchemaChange.Alter(actions).applyTo(before);
    if (!SchemaStep.hasSameStructure(unedited, SchemaStep.edited(unedited, edits))) {
      actions.add(new SchemaChange.Edit(edits));
    }
    actions.addAll(indexes);
    if (!actions.isEmpty()) {
      changes.add(new SchemaChange.Alter(actions));
    }
    return changes;
  }

  /** As in PostgreSQL, a CHECK constraint is dropped with any column that it uses. */
  private List<SchemaEdit> dropsOfDependentChecks() {
    List<Long> ids = dropped.stream().map(name -> column(name).id()).toList();
    return table.constraints().stream()
        .filter(
            constraint ->
                constraint instanceof TableConstraint.Check check
                    && check.condition().readsAny(ids))
        .<SchemaEdit>map(check -> new SchemaEdit.DropConstraint(check.name()))
        .toList();
  }

  private void collect(TableChange change) {
    if (change instanceof TableChange.ColumnChange field && field.fieldNames().length > 1) {
      FieldChanges nested = new FieldChanges(table, field);
      preparations.addAll(nested.preparations(field));
      edits.addAll(nested.edits(field));
    } else if (change instanceof TableChange.ColumnChange column) {
      collect(column.fieldNames()[0], column);
    } else if (change instanceof TableChange.SetProperty set) {
      property(set.property(), Optional.of(set.value()));
    } else if (change instanceof TableChange.RemoveProperty remove) {
      property(remove.property(), Optional.empty());
    } else if (change instanceof TableChange.AddConstraint add
        && StoredConstraint.covers(add.constraint())) {
      TableConstraint constraint =
          StoredConstraint.translate(
                  add.constraint(), table.tableName(), ColumnDefaults.columns(table))
              .orElseThrow();
      validated.add(new SchemaChange.AddConstraint(constraint));
    } else if (change instanceof TableChange.AddConstraint add) {
      KeyConstraint unique = requireNotPrimary(add.constraint(), true);
      indexes.add(new SchemaChange.AddIndex(unique.name(), true, unique.columns()));
    } else if (change instanceof TableChange.ClusterBy cluster) {
      indexes.addAll(PartitionClauses.recluster(table, cluster.clusteringColumns()));
    } else if (change instanceof TableChange.DropConstraint drop) {
      dropConstraint(drop);
    } else {
      throw unknown(change);
    }
  }

  private void collect(String name, TableChange.ColumnChange change) {
    if (change instanceof TableChange.AddColumn add) {
      ReservedColumns.requireAllowed(table.tableName(), name);
      ColumnDefaults.Translated given =
          ColumnDefaults.translate(name, add.dataType(), add.defaultValue());
      Column column =
          new Column(
                  1,
                  name,
                  ColumnCollations.apply(
                      ColumnCollations.ofTable(table),
                      CreateTableTranslator.type(name, add.dataType())),
                  add.isNullable(),
                  given.constant())
              .withComment(Optional.ofNullable(add.comment()))
              .withGenerator(given.generator());
      // This time is only for validation. The client replaces it when it records the change.
      added.add(RowRules.withValueForExistingRows(column, Instant.EPOCH));
      Optional.ofNullable(add.position()).ifPresent(position -> move(name, position));
    } else if (change instanceof TableChange.DeleteColumn delete) {
      if (!delete.ifExists() || table.column(name).isPresent()) {
        dropped.add(name);
      }
    } else if (change instanceof TableChange.RenameColumn rename) {
      ReservedColumns.requireAllowed(table.tableName(), rename.newName());
      edits.add(new SchemaEdit.RenameColumn(name, rename.newName()));
    } else if (change instanceof TableChange.UpdateColumnType type) {
      edits.add(
          new SchemaEdit.WidenColumn(
              name,
              ColumnCollations.apply(
                  TextType.mysqlCollationOf(column(name).declared()),
                  CreateTableTranslator.type(name, type.newDataType()))));
    } else if (change instanceof TableChange.UpdateColumnNullability nulls) {
      if (nulls.nullable()) {
        edits.add(new SchemaEdit.DropNotNull(name));
      } else if (column(name).nullable()) {
        validated.add(new SchemaChange.SetNotNull(name));
      }
    } else if (change instanceof TableChange.UpdateColumnComment comment) {
      edits.add(
          new SchemaEdit.CommentColumn(
              name, Optional.ofNullable(comment.newComment()).filter(text -> !text.isEmpty())));
    } else if (change instanceof TableChange.UpdateColumnPosition position) {
      move(name, position.position());
    } else if (change instanceof TableChange.UpdateColumnDefaultValue given) {
      Column column = column(name);
      ColumnDefaults.Translated value =
          ColumnDefaults.translate(table, column, given.newCurrentDefault());
      edits.add(
          value
              .generator()
              .flatMap(ColumnGenerator::formula)
              .<SchemaEdit>map(formula -> new SchemaEdit.DefaultExpression(name, formula))
              .orElseGet(
                  () -> new SchemaEdit.DefaultValue(name, column.declared(), value.constant())));
    } else {
      throw unknown(change);
    }
  }

  private void move(String name, TableChange.ColumnPosition position) {
    edits.add(
        new SchemaEdit.MoveColumn(
            name,
            position instanceof TableChange.After after
                ? Optional.of(after.column())
                : Optional.empty()));
  }

  private void property(String name, Optional<String> value) {
    if (TableProperties.isDerived(name) || Partitioning.isProperty(name)) {
      throw CreateTableTranslator.unsupported(
          "Property '"
              + name
              + "' of table "
              + table.tableName()
              + " is derived from its schema and cannot be changed directly. Use CREATE INDEX, DROP"
              + " INDEX or REPLACE TABLE.");
    }
    value.ifPresent(set -> TableProperties.requireSupported(name));
    // COMMENT ON TABLE ... IS NULL arrives as an empty string.
    edits.add(
        new SchemaEdit.Property(
            name, value.filter(text -> !text.isEmpty() || !name.equals(TableSchema.COMMENT))));
  }

  private void dropConstraint(TableChange.DropConstraint drop) {
    Optional<Constraint> found =
        Arrays.stream(StoredConstraint.all(table))
            .filter(each -> each.name().equalsIgnoreCase(drop.name()))
            .findFirst();
    if (found.orElse(null) instanceof StoredConstraint) {
      edits.add(new SchemaEdit.DropConstraint(drop.name()));
    } else if (found.isPresent()) {
      indexes.add(new SchemaChange.DropIndex(requireNotPrimary(found.get(), false).name()));
    } else if (!drop.ifExists()) {
      throw new SchemaException(
          "Table " + table.tableName() + " has no constraint named " + drop.name() + ".");
    }
  }

  private KeyConstraint requireNotPrimary(Constraint constraint, boolean isAdded) {
    KeyConstraint key = KeyConstraint.of(constraint);
    if (key.primary()) {
      throw CreateTableTranslator.unsupported(
          "Cannot change the primary key in the existing table %s. Copy the rows into a new table: CREATE TABLE %s_new TBLPROPERTIES ('primary-key' = '%s') AS SELECT * FROM %s"
              .formatted(
                  table.tableName(),
                  table.tableName(),
                  isAdded ? String.join(",", key.columns()) : "",
                  table.tableName()));
    }
    return key;
  }

  private Column column(String name) {
    return table
        .column(name)
        .orElseThrow(
            () ->
                new SchemaException(
                    "Table " + table.tableName() + " has no column named " + name + "."));
  }

  private RuntimeException unknown(TableChange change) {
    return CreateTableTranslator.unsupported(
        "Cannot alter table "
            + table.tableName()
            + ": "
            + change.getClass().getSimpleName()
            + " is not supported.");
  }
}

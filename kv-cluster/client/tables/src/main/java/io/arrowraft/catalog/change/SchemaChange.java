package io.arrowraft.catalog.change;

import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.table.Column;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.error.SchemaException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** A requested schema change. */
public sealed interface SchemaChange {
  /** Returns a human-readable description. */
  String describe();

  /** A change that keeps the table's rows and its name. Several can form one {@link Alter}. */
  sealed interface Action extends SchemaChange {
    /**
     * Returns the schema as readers see it afterwards.
     *
     * @throws io.arrowraft.table.error.SchemaException if the action is not valid for the schema
     */
    TableSchema applyTo(TableSchema table);
  }

  /** Applies actions in order. Readers see all of them at once, or none if one fails. */
  record Alter(List<Action> actions) implements SchemaChange {
    public Alter {
      actions = List.copyOf(actions);
    }

    /** See {@link Action#applyTo}. */
    public TableSchema applyTo(TableSchema table) {
      TableSchema result = table;
      for (Action action : actions) {
        result = action.applyTo(result);
      }
      Optional<Column> reinterpreted = SchemaStep.reinterpretedColumn(table, result);
      if (reinterpreted.isPresent()) {
        throw new SchemaException(
            "The type of column %s cannot change together with an index or a constraint that uses it. Make these changes one after another."
                .formatted(reinterpreted.get().name()));
      }
      return result;
    }

    @Override
    public String describe() {
      return actions.stream().map(Action::describe).collect(Collectors.joining(", "));
    }
  }

  /** Adds an index and backfills it from the existing rows. */
  record AddIndex(String name, boolean unique, List<String> columns) implements Action {
    @Override
    public TableSchema applyTo(TableSchema table) {
      return SchemaStep.addIndex(table, name, unique, columns);
    }

    public AddIndex {
      columns = List.copyOf(columns);
    }

    @Override
    public String describe() {
      return "add " + (unique ? "unique " : "") + "index " + name + " on " + columns;
    }
  }

  record DropIndex(String name) implements Action {
    @Override
    public TableSchema applyTo(TableSchema table) {
      return SchemaStep.dropIndex(table, name);
    }

    @Override
    public String describe() {
      return "drop index " + name;
    }
  }

  /**
   * Adds columns. Existing rows return the default values.
   *
   * @param columns the new columns; their ids are ignored
   */
  record AddColumns(List<Column> columns) implements Action {
    @Override
    public TableSchema applyTo(TableSchema table) {
      return SchemaStep.addColumns(table, columns);
    }

    public AddColumns {
      columns = List.copyOf(columns);
    }

    @Override
    public String describe() {
      return columns.stream()
          .map(column -> "add column " + column.name() + " " + column.declared().sql())
          .collect(Collectors.joining(", "));
    }
  }

  record DropColumns(List<String> names) implements Action {
    @Override
    public TableSchema applyTo(TableSchema table) {
      return SchemaStep.dropColumns(table, names);
    }

    public DropColumns {
      names = List.copyOf(names);
    }

    @Override
    public String describe() {
      return names.stream().map(name -> "drop column " + name).collect(Collectors.joining(", "));
    }
  }

  /** Applies metadata edits that do not require rewriting rows. */
  record Edit(List<SchemaEdit> edits) implements Action {
    @Override
    public TableSchema applyTo(TableSchema table) {
      return SchemaStep.edited(table, edits);
    }

    public Edit {
      edits = List.copyOf(edits);
    }

    @Override
    public String describe() {
      return edits.stream().map(SchemaEdit::describe).collect(Collectors.joining(", "));
    }
  }

  /**
   * Adds a constraint. Writers enforce it first, and then the existing rows are validated.
   *
   * @param constraint refers to columns by name
   */
  record AddConstraint(TableConstraint constraint) implements Action {
    @Override
    public TableSchema applyTo(TableSchema table) {
      return SchemaStep.addConstraint(table, constraint);
    }

    @Override
    public String describe() {
      return "add constraint " + constraint.name();
    }
  }

  /** Makes a column NOT NULL, in the same steps as adding a CHECK constraint. */
  record SetNotNull(String column) implements Action {
    @Override
    public TableSchema applyTo(TableSchema table) {
      return SchemaStep.setNotNull(table, column);
    }

    @Override
    public String describe() {
      return "make column " + column + " NOT NULL";
    }
  }

  /** Renames the table. */
  record RenameTable(TableName to, NameMatching matching) implements SchemaChange {
    public RenameTable(TableName to) {
      this(to, NameMatching.EXACT);
    }

    @Override
    public String describe() {
      return "rename to " + to;
    }
  }

  /** Removes all rows atomically by assigning a new table id. */
  record Truncate() implements SchemaChange {
    @Override
    public String describe() {
      return "truncate";
    }
  }

  /**
   * Atomically replaces the table with an empty table that has a different schema.
   *
   * @param definition the new schema; its id and version are ignored
   */
  record Replace(TableSchema definition) implements SchemaChange {
    @Override
    public String describe() {
      return "replace with a table of " + definition.columns().size() + " columns";
    }
  }

  /**
   * Atomically replaces the table's rows with those of a staging table.
   *
   * @param staged schema of the staging table, with the table id under which its rows are stored
   * @param reclaim id of the delete-range task that removes the staged rows unless the swap
   *     succeeds
   * @param sameDefinition whether the table must have the same schema as the staging table
   * @param onlyIfEmpty whether the table must be empty
   * @param replacedTableId the id that the table must still have; 0 for any
   * @param unchangedSince the timestamp after which no row of the table may have been written
   * @param restoredOver if the staging table holds an earlier state of the table, the schema
   *     version that the table must still have; otherwise 0
   * @param altersTable whether the staging table's schema is the result of an {@code ALTER TABLE},
   *     which may have dropped foreign keys or renamed their columns
   */
  record Swap(
      TableSchema staged,
      long reclaim,
      boolean sameDefinition,
      boolean onlyIfEmpty,
      long replacedTableId,
      Optional<Timestamp> unchangedSince,
      long restoredOver,
      boolean altersTable)
      implements SchemaChange {
    boolean isRestore() {
      return restoredOver != 0;
    }

    @Override
    public String describe() {
      return (isRestore() ? "restore from" : "swap in the rows of")
          + " staging table "
          + staged.tableId();
    }
  }
}

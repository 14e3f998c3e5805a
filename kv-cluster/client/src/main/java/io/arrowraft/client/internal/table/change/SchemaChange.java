package io.arrowraft.client.internal.table.change;

import io.arrowraft.client.internal.table.schema.NameMatching;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.table.Column;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** A requested schema change. */
public sealed interface SchemaChange {
  /** Returns a human-readable description. */
  String describe();

  /** Adds an index and backfills it from the existing rows. */
  record AddIndex(String name, boolean unique, List<String> columns) implements SchemaChange {
    public AddIndex {
      columns = List.copyOf(columns);
    }

    @Override
    public String describe() {
      return "add " + (unique ? "unique " : "") + "index " + name + " on " + columns;
    }
  }

  record DropIndex(String name) implements SchemaChange {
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
  record AddColumns(List<Column> columns) implements SchemaChange {
    public AddColumns {
      columns = List.copyOf(columns);
    }

    List<String> names() {
      return columns.stream().map(Column::name).toList();
    }

    @Override
    public String describe() {
      return columns.stream()
          .map(column -> "add column " + column.name() + " " + column.declared().sql())
          .collect(Collectors.joining(", "));
    }
  }

  record DropColumns(List<String> names) implements SchemaChange {
    public DropColumns {
      names = List.copyOf(names);
    }

    @Override
    public String describe() {
      return names.stream().map(name -> "drop column " + name).collect(Collectors.joining(", "));
    }
  }

  /** Atomically applies metadata edits that do not require rewriting rows. */
  record Edit(List<SchemaEdit> edits) implements SchemaChange {
    public Edit {
      edits = List.copyOf(edits);
    }

    @Override
    public String describe() {
      return edits.stream().map(SchemaEdit::describe).collect(Collectors.joining(", "));
    }
  }

  /**
   * Adds a constraint. Writers enforce a CHECK constraint first, and then the existing rows are
   * validated.
   *
   * @param constraint refers to columns by name
   */
  record AddConstraint(TableConstraint constraint) implements SchemaChange {
    @Override
    public String describe() {
      return "add constraint " + constraint.name();
    }
  }

  /** Makes a column NOT NULL, in the same steps as adding a CHECK constraint. */
  record SetNotNull(String column) implements SchemaChange {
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
   */
  record Swap(
      TableSchema staged,
      long reclaim,
      boolean sameDefinition,
      boolean onlyIfEmpty,
      long replacedTableId,
      Optional<Timestamp> unchangedSince,
      long restoredOver)
      implements SchemaChange {
    boolean isRestore() {
      return restoredOver != 0;
    }

    Swap asRestoreOver(long version) {
      return new Swap(
          staged, reclaim, sameDefinition, onlyIfEmpty, replacedTableId, unchangedSince, version);
    }

    @Override
    public String describe() {
      return (isRestore() ? "restore from" : "swap in the rows of")
          + " staging table "
          + staged.tableId();
    }
  }
}

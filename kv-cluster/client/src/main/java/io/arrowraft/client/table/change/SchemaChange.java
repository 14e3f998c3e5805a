package io.arrowraft.client.table.change;

import io.arrowraft.keys.Timestamp;
import io.arrowraft.table.Column;
import io.arrowraft.table.DefinitionEdit;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Schema change that is asked for. */
public sealed interface SchemaChange {
  /** For people. */
  String describe();

  /** Builds an index from the rows that are there. */
  record AddIndex(String name, boolean unique, List<String> columns) implements SchemaChange {
    public AddIndex {
      columns = List.copyOf(columns);
    }

    @Override
    public String describe() {
      return "add " + (unique ? "unique " : "") + "index " + name + " over " + columns;
    }
  }

  record DropIndex(String name) implements SchemaChange {
    @Override
    public String describe() {
      return "drop index " + name;
    }
  }

  /**
   * Adds columns, which rows written before read as their defaults.
   *
   * @param columns whose ids do not count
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

  /** Edits what no stored row has to follow, all at once. */
  record Edit(List<DefinitionEdit> edits) implements SchemaChange {
    public Edit {
      edits = List.copyOf(edits);
    }

    @Override
    public String describe() {
      return edits.stream().map(DefinitionEdit::describe).collect(Collectors.joining(", "));
    }
  }

  /** Gives the table another name. */
  record RenameTable(TableName to) implements SchemaChange {
    @Override
    public String describe() {
      return "rename to " + to;
    }
  }

  /** Removes all rows at once, by giving the table a new id. */
  record Truncate() implements SchemaChange {
    @Override
    public String describe() {
      return "truncate";
    }
  }

  /**
   * Gives the table another definition and no rows, at once for everybody.
   *
   * @param definition whose id and version do not count
   */
  record Replace(TableSchema definition) implements SchemaChange {
    @Override
    public String describe() {
      return "replace by a table of " + definition.columns().size() + " columns";
    }
  }

  /**
   * Gives the table the rows of a stage, at once for everybody.
   *
   * @param staged its definition, with the id under which its rows lie
   * @param reclaim the record by which these go unless the change is made
   * @param sameDefinition whether the table must be defined as the stage is
   * @param onlyIfEmpty whether the table must have no rows
   * @param replacedTableId the id that the table must still have; 0 for any
   * @param unchangedSince the timestamp after which no row of the table may have been written
   */
  record Swap(
      TableSchema staged,
      long reclaim,
      boolean sameDefinition,
      boolean onlyIfEmpty,
      long replacedTableId,
      Optional<Timestamp> unchangedSince)
      implements SchemaChange {
    @Override
    public String describe() {
      return "take the rows staged under id " + staged.tableId();
    }
  }
}

package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Validates that the parts of a {@link TableSchema} are consistent with each other. */
public record SchemaChecks(TableName table, List<Column> columns) {
  private static final int PROPERTIES_BYTES_MAX = 64 << 10;

  void columns(SchemaEvolutionState evolution) {
    Set<Long> ids = new TreeSet<>();
    Set<String> names = new TreeSet<>();
    List<Column> all = new ArrayList<>(columns);
    evolution.columns().forEach(changing -> all.add(changing.column()));
    for (Column column : all) {
      if (column.id() > evolution.lastColumnId()) {
        throw new SchemaException(
            "Table "
                + table
                + ": column "
                + column.name()
                + " has an ID that has not been allocated.");
      }
      if (!column.nullable() && column.type().equals(DataType.VOID)) {
        throw new SchemaException(
            "Table %s: VOID column %s holds only NULL, so it cannot be NOT NULL. Give it another type."
                .formatted(table, column.name()));
      }
      if (!ids.add(column.id())) {
        throw new SchemaException(
            "Table " + table + " has two columns with ID " + column.id() + ".");
      }
      if (!names.add(column.name().toLowerCase(Locale.ROOT))) {
        throw new SchemaException(
            "Table " + table + " has two columns named " + column.name() + ".");
      }
    }
  }

  void primaryKey(PrimaryKey key) {
    if (key instanceof PrimaryKey.IntegerHandle handle) {
      Column column = require("primary key", handle.columnId());
      if (!column.type().isInteger() || column.isUnsigned()) {
        throw new SchemaException(
            "Table "
                + table
                + ": an integer primary key requires a signed integer column, but "
                + column.name()
                + " has type "
                + column.declared().sql()
                + ".");
      }
      keyColumn(column);
    } else if (key instanceof PrimaryKey.CommonHandle handle) {
      columnIds("primary key", handle.columnIds());
      for (long id : handle.columnIds()) {
        keyColumn(require("primary key", id));
      }
    } else if (key instanceof PrimaryKey.HiddenRowId hidden) {
      columnIds("the row key", hidden.leadingColumnIds());
      hidden.leadingColumnIds().forEach(id -> requireKeyType(require("the row key", id)));
    } else if (key == null) {
      throw new SchemaException("Table " + table + " has no primary key specification.");
    }
  }

  private void keyColumn(Column column) {
    if (column.nullable()) {
      throw new SchemaException(
          "Table " + table + ": primary key column " + column.name() + " must not be nullable.");
    }
    requireKeyType(column);
  }

  private void requireKeyType(Column column) {
    if (column.type().kind() == DataType.Kind.JSON) {
      throw new SchemaException(
          "Table " + table + ": JSON column " + column.name() + " cannot be part of a key.");
    }
    if (column.type() instanceof TextType && column.collation().isEmpty()) {
      throw new SchemaException(
          "Table %s: column %s has type %s and cannot be part of a key or an index, because only Spark can evaluate its collation. Declare it with COLLATE UTF8_BINARY, UTF8_LCASE or UNICODE_CI_AI."
              .formatted(table, column.name(), column.declared().sql()));
    }
    if (column.type().equals(DataType.VOID)) {
      throw new SchemaException(
          "Table %s: VOID column %s cannot be part of a key or an index. Give it a type, for example with CAST(NULL AS STRING)."
              .formatted(table, column.name()));
    }
    if (!column.type().isScalar()) {
      throw new SchemaException(
          "Table %s: %s column %s cannot be part of a key or an index. Store the value to search for in a column of its own, and use that column instead."
              .formatted(table, column.type().kind(), column.name()));
    }
  }

  /** Rejects the name of a key column if it is the path of a struct's field. */
  public void rejectFieldPath(String name) {
    for (Column column : columns) {
      String prefix = column.name() + ".";
      if (column.type().isNested() && name.regionMatches(true, 0, prefix, 0, prefix.length())) {
        throw new SchemaException(
            "Table %s: the nested field %s cannot be part of a key or an index. Store its value in a column of its own, and use that column instead."
                .formatted(table, name));
      }
    }
  }

  void partitioning(Partitioning clause) {
    for (String name : clause.columns()) {
      // Spark and the keys would disagree on which values form one partition.
      if (clause.kind() == Partitioning.Kind.PARTITIONED
          && columns.stream()
              .anyMatch(
                  column ->
                      column.name().equalsIgnoreCase(name) && column.collation().isPresent())) {
        throw new SchemaException(
            "Table %s cannot be partitioned by the collated column %s. Declare it with COLLATE UTF8_BINARY, or use CLUSTER BY."
                .formatted(table, name));
      }
      if (columns.stream().noneMatch(column -> column.name().equalsIgnoreCase(name))) {
        throw new SchemaException(
            "Table "
                + table
                + ": "
                + clause.kind().clause()
                + " refers to unknown column "
                + name
                + ".");
      }
    }
  }

  /** An index that is being added or dropped may use all of the {@code written} columns. */
  void indexes(List<IndexSchema> indexes, List<Column> written) {
    Set<Long> ids = new TreeSet<>();
    Set<String> names = new TreeSet<>();
    for (IndexSchema index : indexes) {
      if (!ids.add(index.id()) || !names.add(index.name().toLowerCase(Locale.ROOT))) {
        throw new SchemaException(
            "Table "
                + table
                + " has two indexes with the ID or name of index "
                + index.name()
                + ".");
      }
      SchemaChecks scope = index.state().reads() ? this : new SchemaChecks(table, written);
      scope.columnIds("index " + index.name(), index.columnIds());
      for (int i = 0; i < index.columnIds().size(); i++) {
        Column column = scope.require("index " + index.name(), index.columnIds().get(i));
        requireKeyType(column);
        if (index.prefixLength(i) > 0 && !column.type().isByteString()) {
          throw new SchemaException(
              "Table %s: index %s has a prefix of column %s, which is not a string. Remove the length."
                  .formatted(table, index.name(), column.name()));
        }
      }
    }
  }

  void autoId(PrimaryKey key, AutoId autoId) {
    if (autoId instanceof AutoId.None) {
      return;
    }
    if (!(key instanceof PrimaryKey.IntegerHandle handle)) {
      throw new SchemaException(
          "Table " + table + ": generated IDs require a single-column integer primary key.");
    }
    Column column = require("primary key", handle.columnId());
    if (column.generator().isPresent()) {
      throw new SchemaException(
          "Table "
              + table
              + ": column "
              + column.name()
              + " has generated IDs, so it cannot also have a default or an expression.");
    }
    if (autoId instanceof AutoId.Random && column.type().kind() != DataType.Kind.BIGINT) {
      throw new SchemaException(
          "Table "
              + table
              + ": auto-random IDs require a BIGINT primary key, but "
              + column.name()
              + " has type "
              + column.type().sql()
              + ".");
    }
  }

  private void columnIds(String what, List<Long> ids) {
    Set<Long> seen = new LinkedHashSet<>();
    for (long id : ids) {
      Column column = require(what, id);
      if (!seen.add(id)) {
        throw new SchemaException(
            "Table " + table + ": " + what + " lists column " + column.name() + " twice.");
      }
    }
  }

  void properties(Map<String, String> properties) {
    long bytes = 0;
    for (Map.Entry<String, String> each : properties.entrySet()) {
      PropertyNames.requireExactCase(each.getKey(), PropertyNames.INTERPRETED);
      bytes +=
          SchemaStrings.checkedBytes("Table " + table + ": the name of a property", each.getKey());
      bytes +=
          SchemaStrings.checkedBytes(
              "Table " + table + ": property " + each.getKey(), each.getValue());
    }
    if (bytes > PROPERTIES_BYTES_MAX) {
      throw new SchemaException(
          "Table "
              + table
              + ": the properties must have at most "
              + PROPERTIES_BYTES_MAX
              + " bytes in total, but have "
              + bytes
              + ".");
    }
  }

  private Column require(String what, long id) {
    return require(table, what, columns, id);
  }

  static Column require(TableName table, String what, List<Column> columns, long id) {
    for (Column column : columns) {
      if (column.id() == id) {
        return column;
      }
    }
    throw new SchemaException(
        "Table " + table + ": " + what + " refers to unknown column ID " + id + ".");
  }
}

package io.arrowraft.dashboard.catalog;

import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Describes the differences between two states of the catalog, without default values or other
 * data.
 */
final class CatalogDiff {
  private CatalogDiff() {}

  /** Returns one sentence for each table that has changed in a way that readers can see. */
  static List<String> describe(List<TableSchema> before, List<TableSchema> after) {
    Map<Long, TableSchema> byId = new HashMap<>();
    Map<TableName, TableSchema> gone = new TreeMap<>();
    for (TableSchema table : before) {
      byId.put(table.tableId(), table);
      gone.put(table.tableName(), table);
    }
    after.stream()
        .map(table -> byId.get(table.tableId()))
        .filter(Objects::nonNull)
        .forEach(kept -> gone.remove(kept.tableName()));
    List<String> events = new ArrayList<>();
    for (TableSchema table : after) {
      TableSchema old =
          byId.containsKey(table.tableId())
              ? byId.get(table.tableId())
              : gone.remove(table.tableName());
      if (old == null) {
        events.add("Created table " + table.tableName() + ".");
      } else if (!old.equals(table) && !changes(old, table).isEmpty()) {
        events.add(
            "Altered table %s: %s."
                .formatted(old.tableName(), String.join(", ", changes(old, table))));
      }
    }
    gone.keySet().forEach(name -> events.add("Dropped table " + name + "."));
    return events;
  }

  private static List<String> changes(TableSchema before, TableSchema after) {
    List<String> changes = new ArrayList<>();
    if (before.tableId() != after.tableId()) {
      changes.add("truncated, copied or replaced");
    }
    if (!before.tableName().equals(after.tableName())) {
      changes.add("renamed to " + after.tableName());
    }
    Map<String, Object> old = parts(before);
    parts(after)
        .forEach(
            (name, part) -> {
              Object was = old.remove(name);
              if (!part.equals(was)) {
                changes.add((was == null ? "added " : "changed ") + name);
              }
            });
    old.keySet().forEach(name -> changes.add("dropped " + name));
    return changes;
  }

  /** The values omit ids, which differ in a copy of the table. */
  private static Map<String, Object> parts(TableSchema table) {
    Map<String, Object> parts = new TreeMap<>();
    table
        .columns()
        .forEach(
            column ->
                parts.put(
                    "column " + column.name(),
                    List.of(column.declared().sql(), column.nullable())));
    table.indexes().stream()
        .filter(index -> index.state().reads())
        .forEach(index -> parts.put("index " + index.name(), index.unique()));
    table
        .publicConstraints()
        .forEach(constraint -> parts.put("constraint " + constraint.name(), true));
    table.properties().forEach((name, value) -> parts.put("property " + name, value));
    return parts;
  }
}

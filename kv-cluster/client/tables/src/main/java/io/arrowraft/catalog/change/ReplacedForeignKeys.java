package io.arrowraft.catalog.change;

import io.arrowraft.catalog.change.SchemaChangeException.Kind;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Locale;

/**
 * Rejects a replacement that omits an enforced foreign key of its table. The key also restricts the
 * writers of its parent, so only a statement that names it may drop it.
 */
public final class ReplacedForeignKeys {
  private ReplacedForeignKeys() {}

  /** Fails unless each key has a successor from the same columns to the same parent. */
  public static void requireKept(TableSchema table, TableSchema replacement) {
    for (ForeignKey key : table.enforcedKeys()) {
      boolean kept =
          replacement.enforcedKeys().stream()
              .anyMatch(
                  successor ->
                      successor.parent().equals(key.parent())
                          && columnNames(successor, replacement).equals(columnNames(key, table)));
      if (!kept) {
        throw SchemaChangeException.of(
                Kind.INVALID_FOREIGN_KEY,
                "Replacing table %s would drop its foreign key %s to table %s. Replace only the rows, declare the key in the new table, or first run ALTER TABLE %1$s DROP CONSTRAINT %2$s."
                    .formatted(table.tableName(), key.name(), key.parent()))
            .toRequestFailure();
      }
    }
  }

  private static List<String> columnNames(ForeignKey key, TableSchema table) {
    return key.columnIds().stream()
        .map(id -> table.columnById(id).orElseThrow().name().toLowerCase(Locale.ROOT))
        .toList();
  }
}

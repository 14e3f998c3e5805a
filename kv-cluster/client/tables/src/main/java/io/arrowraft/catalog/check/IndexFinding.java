package io.arrowraft.catalog.check;

import io.arrowraft.keys.Bytes;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeyFormatter;
import java.util.Locale;

/**
 * An inconsistency between a table's rows and one of its indexes.
 *
 * @param entryKey the key of the affected index entry; empty for an unreadable row
 * @param rowKey the row that requires the entry, or that the entry points to; empty if the entry
 *     cannot be decoded
 * @param index null for an unreadable row
 */
public record IndexFinding(Kind kind, IndexSchema index, Bytes entryKey, Bytes rowKey) {
  public enum Kind {
    /** A row has no entry. */
    MISSING,
    /** An entry points to no row. */
    DANGLING,
    /** An entry points to a row with other values. */
    WRONG,
    /** A row has the same values in a unique index as the row that owns the entry. */
    DUPLICATE,
    /** A row cannot be decoded. */
    UNREADABLE;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public String describe(TableSchema schema) {
    String row =
        rowKey.isEmpty()
            ? "an undecodable key"
            : TableKeyFormatter.of(schema, rowKey.unsafeArray());
    String text =
        switch (kind) {
          case MISSING -> "index %s has no entry for the row with %s".formatted(index.name(), row);
          case DANGLING ->
              "index %s has an entry for %s, which has no row".formatted(index.name(), row);
          case WRONG ->
              "index %s has an entry that does not match the row with %s"
                  .formatted(index.name(), row);
          case DUPLICATE ->
              "the row with %s has the same values as another row in unique %s"
                  .formatted(row, TableKeyFormatter.of(schema, entryKey.unsafeArray()));
          case UNREADABLE -> "the row with %s cannot be decoded".formatted(row);
        };
    return kind.label() + ": " + text;
  }
}

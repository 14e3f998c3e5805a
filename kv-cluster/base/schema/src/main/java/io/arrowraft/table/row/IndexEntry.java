package io.arrowraft.table.row;

import io.arrowraft.keys.Bytes;
import io.arrowraft.table.IndexSchema;
import java.util.Objects;

/**
 * An encoded index entry.
 *
 * @param distinct whether no other row may have an entry with this key, which is the case if the
 *     index is unique and no indexed value is NULL
 */
public record IndexEntry(IndexSchema index, Bytes key, Bytes value, boolean distinct) {
  public IndexEntry {
    Objects.requireNonNull(index, "index");
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(value, "value");
  }
}

package io.arrowraft.server.flow;

import io.arrowraft.keys.Bytes;
import io.arrowraft.storage.txn.PrewriteMutation;
import java.util.List;

/** How much of the disk's reserve a write may use, from all of it to none. */
public enum SpaceClass {
  /** Catalog records, which are small, and without which nothing can be dropped. */
  CATALOG,

  /**
   * Deletions, which take space until garbage collection removes them. The binlog belongs here
   * because it holds back garbage collection until it has recorded them.
   */
  DELETION,

  /** New data. */
  DATA;

  private static final Bytes CATALOG_PREFIX = Bytes.ofUtf8("m/arrowraft/");
  private static final Bytes BINLOG_PREFIX = Bytes.ofUtf8("m/arrowraft/binlog/");

  /** Returns the class of the least essential mutation. */
  public static SpaceClass of(List<PrewriteMutation> mutations) {
    SpaceClass found = CATALOG;
    for (PrewriteMutation mutation : mutations) {
      boolean catalog = mutation.key().startsWith(CATALOG_PREFIX);
      if (!catalog && mutation.operation().hasValue()) {
        return DATA;
      }
      if (!catalog || mutation.key().startsWith(BINLOG_PREFIX)) {
        found = DELETION;
      }
    }
    return found;
  }
}

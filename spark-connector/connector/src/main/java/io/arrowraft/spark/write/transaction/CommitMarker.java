package io.arrowraft.spark.write.transaction;

import io.arrowraft.keys.Bytes;
import io.arrowraft.table.TableName;
import java.util.Optional;

/** Identifies a write that a table accepts at most once. It is committed together with the rows. */
public sealed interface CommitMarker permits StreamBatch, ApplicationWrite {
  /** Returns the id under which the table stores the marker of this writer. */
  String stream();

  /** Returns the value to store. */
  Bytes marker();

  /**
   * Returns true if the table has this write already, and false if it is to be written.
   *
   * @param stored the writer's marker in the table
   */
  boolean isCommitted(TableName table, Optional<Bytes> stored);
}

package io.arrowraft.spark.write.transaction;

import java.io.Serializable;

/** The destination of a statement's write tasks. Serialized and sent to executors. */
public interface RowSink extends Serializable {
  /**
   * Opens a writer for one attempt at a write set.
   *
   * @param task index of the write set, starting at 0; any write sets of the driver follow those of
   *     the tasks
   * @param attempt an id that is unique across all attempts of all tasks
   */
  TaskWriter open(int task, long attempt);
}

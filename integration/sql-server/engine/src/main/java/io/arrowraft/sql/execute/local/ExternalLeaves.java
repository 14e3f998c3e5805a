package io.arrowraft.sql.execute.local;

import io.arrowraft.sql.result.RowStream;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/**
 * Supplies the rows of plan nodes that the local executor does not read itself, such as scans that
 * run in the coprocessors. It is called on the statement's thread.
 */
public interface ExternalLeaves {
  /** Returns whether this source replaces a node and all nodes below it. */
  boolean supplies(LogicalPlan node);

  /**
   * Starts to read rows with the columns of {@code node.output()}. The executor copies each row,
   * closes the stream, and may open the same node again.
   */
  RowStream open(LogicalPlan node);

  /** Returns the node's line in {@code EXPLAIN}. */
  String describe(LogicalPlan node);
}

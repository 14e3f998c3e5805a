package io.arrowraft.sql.result;

import org.apache.arrow.vector.VectorSchemaRoot;

/** The Arrow batches of a {@link RowStream}, which owns them. */
@FunctionalInterface
public interface ArrowBatches {
  /**
   * Returns the next batch, or null after the last one. A batch is valid until the next call. Its
   * vectors match the result's columns by position, with the types that Spark's {@code ArrowUtils}
   * assigns.
   */
  VectorSchemaRoot next();
}

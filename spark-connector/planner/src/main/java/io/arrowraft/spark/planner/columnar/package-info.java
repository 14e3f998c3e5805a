/**
 * Executor-side readers that pass the Arrow batches of the stores to Spark as column vectors.
 * {@code TikvColumnarReader} runs a {@code ReadTask} against a {@code BatchSource} and reports each
 * {@code ScanMetric}. {@code ArrowResultVector} wraps the vectors, and reassembles the structs
 * whose fields were read as separate columns.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Vectors are wrapped, never converted to rows or copied value by value. An architecture test
 *       checks that this package does not use {@code UnsafeRow} or {@code getObject}. The one copy
 *       is {@code CometVectors}, which only sessions with Comet use.
 *   <li>A batch is valid until the next one is requested. The reader owns its buffers and frees
 *       them when the task completes, fails or is cancelled.
 * </ol>
 *
 * <p>Threading: a reader is confined to its task's thread.
 */
@NullMarked
package io.arrowraft.spark.planner.columnar;

import org.jspecify.annotations.NullMarked;

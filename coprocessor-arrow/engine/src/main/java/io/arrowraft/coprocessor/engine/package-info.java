/**
 * The vectorized execution engine, which runs a coprocessor plan over the rows of one region. Rows
 * are decoded into column vectors, operators process whole vectors, and results are returned as
 * Arrow IPC record-batch messages.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Results are bit-identical to Spark's on every code path, including fast paths. {@link
 *       io.arrowraft.coprocessor.plan.ScalarFunction} defines the semantics.
 *   <li>Scan, selection, aggregation and output allocate no objects per row. The only exception is
 *       wide decimals (more than 18 digits, with a value that does not fit in a long).
 *   <li>The value at a NULL position of a vector is zero or empty, so kernels can run over all
 *       rows.
 *   <li>An evaluation error is recorded with its row and raised only by a step that uses the value.
 *       As in Spark, a branch that is not taken or a row that was filtered out raises no error.
 *   <li>Every buffer is allocated through the execution's memory budget, which reserves the memory
 *       first and enforces a hard limit. Batches shrink when rows are large, and groups and top-N
 *       rows are emitted as partial results when memory is low. A plan that still exceeds a limit
 *       fails with {@link io.arrowraft.coprocessor.engine.memory.MemoryLimitExceeded}.
 *   <li>The amount of work between two cancellation checks is bounded for any plan and any data.
 * </ol>
 *
 * <p>Threading: an executor and the objects that it owns are used by one thread at a time.
 */
package io.arrowraft.coprocessor.engine;

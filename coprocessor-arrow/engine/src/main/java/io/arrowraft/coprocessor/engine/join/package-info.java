/**
 * Hash joins. {@code JoinTable} indexes the rows of a build side, {@code HashJoinOperator} probes
 * it, and {@code BuildRowsCodec} encodes the rows for a plan.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A join emits at most one batch per call, however many matches a probe row has. Its memory
 *       and the work between two cancellation checks do not depend on the number of matches.
 *   <li>A table is immutable, so any number of executions can share it.
 * </ol>
 */
package io.arrowraft.coprocessor.engine.join;

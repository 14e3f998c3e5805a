/**
 * Joins of all types, with one operator that has three strategies.
 *
 * <ol>
 *   <li>An index join collects a batch of outer rows, passes their keys to the scans of the inner
 *       input, and matches what these return.
 *   <li>A hash join reads both inputs in turn until one ends, and builds its table from that one.
 *       It needs no statistics, and buffers at most about twice the smaller input.
 *   <li>A nested loop is a hash join without keys.
 * </ol>
 *
 * <p>Every strategy preserves the order of the outer input if a sort above relies on it.
 *
 * <p>Reading order: {@code JoinCondition}, {@code JoinOperator}, {@code JoinTable}.
 *
 * <p>Threading: confined to the statement's thread.
 */
package io.arrowraft.sql.execute.local.join;

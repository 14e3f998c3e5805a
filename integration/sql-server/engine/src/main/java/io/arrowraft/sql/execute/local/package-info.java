/**
 * Runs optimized Catalyst plans in the server, on the table API. This is the only route that sees
 * the writes of an open transaction and that can lock rows.
 *
 * <ol>
 *   <li>A plan is compiled to a tree of operators, which pull rows from their inputs. Expressions
 *       are Catalyst's own and are interpreted. Trees have state, so each is pooled and used by one
 *       statement at a time.
 *   <li>Operators pass {@code ScanHints} down during compilation: predicates, join keys, an order
 *       and a limit. Hints reduce what scans read, and never change a result.
 *   <li>Joins are ordered by the shape of the predicates, without statistics or round trips.
 *   <li>A locking read completes, and holds all its locks, before it returns its first row. Other
 *       results stream.
 *   <li>Nothing spills to disk. Every buffer is reserved from the statement's memory.
 * </ol>
 *
 * <p>Reading order: {@code LocalExecutor}, {@code OperatorCompiler}, {@code HintPropagation},
 * {@code JoinOrder}, {@code RowLocks}, and then the packages {@code runtime}, {@code access},
 * {@code join} and {@code aggregate}.
 *
 * <p>Threading: {@code LocalExecutor} is thread-safe. Operators run on the statement's thread.
 */
package io.arrowraft.sql.execute.local;

/**
 * The building blocks of all operators: rows, bound expressions, hash keys and memory accounting.
 *
 * <ol>
 *   <li>A {@code LocalRow} and its values are never modified, so operators buffer rows without
 *       copying them.
 *   <li>An operator tree is compiled once and executed many times. Whatever differs between
 *       executions is in its {@code QueryRun}, or in the cursor that {@code open} returns.
 *   <li>Cursors are not closed. The {@code QueryRun} releases all memory when the execution ends.
 * </ol>
 *
 * <p>Reading order: {@code LocalOperator}, {@code QueryRun}, {@code LocalRow}, {@code
 * CatalystBinder}.
 *
 * <p>Threading: an operator tree is used by one statement at a time, on the statement's thread.
 */
package io.arrowraft.sql.execute.local.runtime;

/**
 * The last stage of a query or DML statement: runs its plan.
 *
 * <p>{@link io.arrowraft.sql.execute.PlannedStatements} is the entry point. It obtains the plan,
 * and passes it to these packages:
 *
 * <ul>
 *   <li>{@code route} selects where a query runs: in the server, in the coprocessors or on Spark.
 *   <li>{@code local} has the operators that run in the server, including all that lock rows.
 *   <li>{@code write} applies DML. The plan of a write is a query for the rows to change.
 * </ul>
 *
 * <p>Invariant: all routes read at the statement's timestamp and return the same rows.
 *
 * <p>Threading: {@code PlannedStatements} is thread-safe. A stream of rows belongs to one
 * statement.
 */
package io.arrowraft.sql.execute;

/**
 * Plans DML as queries. Spark's own DML rules need a connector's batch write and do not parse
 * MySQL's forms, so this package reads the clauses from tokens and passes only queries and
 * expressions to Catalyst.
 *
 * <p>Read {@code DmlPlanner}, then {@code InsertPlanning} with {@code UpsertPlanning}, and {@code
 * ChangePlanning}. {@code SelectList} builds the projection that they all share.
 *
 * <ol>
 *   <li>Every value is converted to its column's type in the query.
 *   <li>The source of an {@code UPDATE} or {@code DELETE} locks the rows of its targets, and
 *       returns only their keys and their new values.
 * </ol>
 *
 * <p>Threading: {@code DmlPlanner} is thread-safe. The other classes plan one statement.
 */
package io.arrowraft.sql.plan.dml;

/**
 * Plans the DML of Spark's dialect as queries. Spark's own rules need a connector's batch write and
 * do not parse upserts or joins, so this package reads the clauses from tokens and passes only
 * queries and expressions to Catalyst.
 *
 * <p>Read {@code SparkPlanner}, then {@code InsertPlanning} with {@code UpsertPlanning}, and {@code
 * ChangePlanning}. {@code SelectList} builds the projection that they all share.
 *
 * <ol>
 *   <li>Every value is converted to its column's type in the query.
 *   <li>The source of an {@code UPDATE} or {@code DELETE} locks the rows of its targets, and
 *       returns only their keys and their new values.
 * </ol>
 *
 * <p>Threading: {@code SparkPlanner} is thread-safe. The other classes plan one statement.
 */
package io.arrowraft.sql.optimize.dml;

/**
 * Binds the queries and DML of Spark's dialect. {@code SparkPlanner} passes a parsed query to
 * Catalyst's analyzer, and parsed DML to {@code SparkDmlBinder}.
 *
 * <p>Invariant: the grammar is Spark's. The server replaces values with parameters and rejects what
 * it cannot run, but adds no clauses: {@code SELECT ... FOR UPDATE} is a syntax error.
 *
 * <p>Threading: {@code SparkPlanner} is thread-safe. The other objects belong to one statement.
 */
package io.arrowraft.sql.bind.spark;

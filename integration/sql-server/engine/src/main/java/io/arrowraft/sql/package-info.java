/**
 * The SQL engine: sessions that plan statements with Spark's Catalyst and run them on the cluster.
 * The protocol modules use only {@code SqlEngine}, {@code SqlSession} and the value types.
 *
 * <h2>The path of a statement</h2>
 *
 * <ol>
 *   <li>{@code SqlSession} passes it to the dispatcher in {@code command}, which parses DDL and
 *       commands and selects their implementation. They skip the next three steps.
 *   <li>{@code prepare} replaces the literals of a query or DML with parameters, and looks up its
 *       plan in the cache.
 *   <li>On a miss, {@code bind} resolves the names and types of its syntax tree, using {@code
 *       catalog} and {@code expression}, and {@code optimize} rewrites the result.
 *   <li>{@code execute} runs the plan in the server, in the coprocessors or on Spark.
 *   <li>The {@code StatementRun}, which {@code StatementLauncher} has started, commits or undoes
 *       the statement, using the state in {@code session}.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A server keeps no durable state, so several servers can serve one cluster.
 *   <li>A statement that fails has no effect on rows.
 *   <li>A statement's failure rolls back the open transaction if and only if its error is 1213.
 * </ol>
 *
 * <p>Threading: the engine is thread-safe. A statement blocks the thread that runs it.
 */
package io.arrowraft.sql;

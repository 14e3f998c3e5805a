/**
 * The SQL engine: sessions that plan statements with Spark's Catalyst and run them on the cluster.
 * The protocol modules use only {@code SqlEngine}, {@code SqlSession} and the value types.
 *
 * <h2>The path of a statement</h2>
 *
 * <ol>
 *   <li>{@code text} splits it into tokens.
 *   <li>{@code SqlSession} passes it to {@code account}, {@code control}, {@code metadata} or
 *       {@code ddl} if it is one of their commands.
 *   <li>Otherwise {@code prepare} replaces its literals with parameters and finds or builds its
 *       plan. In MySQL's dialect, {@code syntax} parses it and {@code bind} resolves it; in
 *       Spark's, Catalyst does. Both use {@code catalog} for tables, {@code dialect} for functions
 *       and {@code limit} for their memory and time.
 *   <li>{@code route} runs a query in the server ({@code execute}), in the coprocessors or on
 *       Spark. {@code write} applies DML.
 *   <li>{@code StatementRun} commits or undoes it, using the state in {@code session}.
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

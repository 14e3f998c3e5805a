/**
 * The Spark route, and the SQL server's only use of the Spark connector. The Spark application
 * starts with the first statement that needs it.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code SparkRoute} prepares a session and a plan for a statement.
 *   <li>{@code SparkApplication} starts and stops Spark, with the properties from {@code
 *       SparkProperties} and, for a cluster, the classes in {@code ExecutorJar}.
 *   <li>{@code SparkJob} runs one plan and returns its rows one partition at a time, in the format
 *       of {@code EncodedPartition}.
 *   <li>{@code ConnectorBulkWriter}, {@code ConnectorChangeQueries} and {@code
 *       ConnectorCatalogProvider} implement {@link io.arrowraft.sql.spi}. They need no application.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A JVM has one Spark context. Engines in the same JVM share it, and the settings of the
 *       first one apply.
 *   <li>A task never sends more result bytes than the statement may reserve.
 * </ol>
 *
 * <p>Threading: the application is thread-safe, and starts on its own thread so that cancelling a
 * statement cannot interrupt the start. A job is confined to its statement's thread.
 */
package io.arrowraft.sql.execute.route.spark;

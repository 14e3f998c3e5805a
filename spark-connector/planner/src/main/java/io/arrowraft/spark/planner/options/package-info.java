/**
 * Parses and validates the options of catalogs, reads and writes. Start with {@code
 * TikvReadOptions}, which also merges options from different sources. {@code TikvWriteOptions} and
 * {@code ChangelogOptions} cover writes and change queries, and {@code ClusterLocation} identifies
 * a cluster. {@code JdbcOptions} handles the options of a job that was written for JDBC.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>An unknown option causes an error that names it and lists the valid options.
 *   <li>Options of a read or write override session options, which override catalog options.
 * </ol>
 *
 * <p>Threading: all classes are immutable.
 */
package io.arrowraft.spark.planner.options;

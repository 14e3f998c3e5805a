/**
 * Parses and validates the options of catalogs and reads. Start with {@code TikvReadOptions}, which
 * also merges options from different sources. {@code ConnectorOption} declares all options, and
 * {@code ClusterLocation} identifies a cluster. {@code JdbcOptions} handles the options of a job
 * that was written for JDBC.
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
@NullMarked
package io.arrowraft.spark.planner.options;

import org.jspecify.annotations.NullMarked;

/**
 * Stored tables as Catalyst sees them. {@code ReadableTable} describes a table and starts its
 * scans, at the timestamp that {@code TimeTravel} selects. Rules recognize the relations of a
 * cluster by {@code ClusterTable} and {@code ClusterTableCatalog}.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A table object represents one schema version. A scan uses the schema at its read timestamp.
 * </ol>
 *
 * <p>Threading: tables are immutable.
 */
@NullMarked
package io.arrowraft.spark.planner.table;

import org.jspecify.annotations.NullMarked;

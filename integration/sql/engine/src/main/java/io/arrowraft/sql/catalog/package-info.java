/**
 * Presents the cluster's tables and views to Catalyst.
 *
 * <p>{@link io.arrowraft.sql.catalog.StoredRelation} looks up a name and validates a cached plan.
 * {@link io.arrowraft.sql.catalog.SqlTable} is the leaf of a plan. {@link
 * io.arrowraft.sql.catalog.SystemTables} supplies computed tables.
 *
 * <p>These are the only relations that a name can refer to. Catalyst's own catalog is empty, so a
 * query cannot reach files or other data sources. All classes are immutable.
 */
package io.arrowraft.sql.catalog;

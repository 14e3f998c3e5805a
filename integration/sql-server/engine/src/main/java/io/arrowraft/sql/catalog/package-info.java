/**
 * Presents the cluster's tables and views to Catalyst.
 *
 * <p>{@link io.arrowraft.sql.catalog.StoredRelation} looks up a name and validates a cached plan.
 * {@link io.arrowraft.sql.catalog.SqlTable} is the leaf of a plan.
 *
 * <p>A name refers to one of these or to {@code information_schema}. Catalyst's own catalog is
 * empty, so a query cannot reach files or other data sources. All classes are immutable.
 */
package io.arrowraft.sql.catalog;

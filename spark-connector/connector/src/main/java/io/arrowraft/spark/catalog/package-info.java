/**
 * The Spark tables that {@code TikvCatalog} and {@code TikvSource} return. A table creates the scan
 * builders and write builders of its queries. DDL is translated in {@link
 * io.arrowraft.spark.planner.ddl planner.ddl}, and stored procedures are in {@link
 * io.arrowraft.spark.catalog.procedure catalog.procedure}.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code TikvTable} is a SQL table. {@code EvolvingTikvTable} adds schema evolution on Spark
 *       4.2.
 *   <li>{@code StagedTikvTable} implements atomic {@code CREATE TABLE ... AS SELECT} and {@code
 *       REPLACE TABLE}.
 *   <li>{@code NameResolver} maps identifiers to stored names, and {@code ViewSupport} implements
 *       views.
 *   <li>{@code KeyValueView} exposes raw and transactional key-value pairs as a table.
 *   <li>{@code ConnectorCatalog} identifies the catalog without a dependency on it.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A table object represents one schema version. A scan uses the schema at its read timestamp.
 *   <li>A table that is read as of a timestamp rejects writes.
 *   <li>A staged table is invisible until its statement commits.
 * </ol>
 *
 * <p>Threading: tables are used on the driver. A staged table is confined to the thread of its
 * statement; other tables are immutable.
 */
package io.arrowraft.spark.catalog;

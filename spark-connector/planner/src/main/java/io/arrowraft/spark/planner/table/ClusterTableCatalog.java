package io.arrowraft.spark.planner.table;

import org.apache.spark.sql.connector.catalog.TableCatalog;

/**
 * A catalog of {@link ClusterTable}s. Rules test for it where a plan has no such table: in {@code
 * CREATE TABLE}, and where Spark has wrapped the table.
 */
public interface ClusterTableCatalog extends TableCatalog {}

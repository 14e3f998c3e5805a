package io.arrowraft.spark;

import io.arrowraft.spark.catalog.ViewSupport;

/**
 * Spark catalog for the tables and views of a cluster. Set {@code spark.sql.catalog.<name>} to this
 * class and {@code spark.sql.catalog.<name>.pd.addresses} to the placement driver addresses. Views
 * require Spark 4.2 or later.
 */
public class TikvCatalog extends TikvTableCatalog implements ViewSupport {}

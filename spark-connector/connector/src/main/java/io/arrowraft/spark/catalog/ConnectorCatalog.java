package io.arrowraft.spark.catalog;

import io.arrowraft.spark.planner.table.ClusterTableCatalog;

/**
 * Interface that lets Catalyst rules recognize the connector's catalogs without depending on the
 * root package.
 */
public interface ConnectorCatalog extends ClusterTableCatalog {
  /** Name of the catalog class that Spark 4.1 cannot load. */
  String TRANSACTIONAL = "io.arrowraft.spark.TransactionalTikvCatalog";

  /** Returns the resolver of this catalog's names. */
  NameResolver names();
}

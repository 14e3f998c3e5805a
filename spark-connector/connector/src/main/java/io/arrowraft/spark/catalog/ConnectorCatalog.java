package io.arrowraft.spark.catalog;

import org.apache.spark.sql.connector.catalog.TableCatalog;

/**
 * Interface that lets Catalyst rules recognize the connector's catalogs without depending on the
 * root package.
 */
public interface ConnectorCatalog extends TableCatalog {
  /** Name of the catalog class that Spark 4.1 cannot load. */
  String TRANSACTIONAL = "io.arrowraft.spark.TransactionalTikvCatalog";

  /** Returns the resolver of this catalog's names. */
  NameResolver names();
}

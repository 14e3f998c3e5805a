package io.arrowraft.sql.spi;

import org.apache.spark.sql.connector.catalog.ProcedureCatalog;
import org.apache.spark.sql.connector.catalog.RelationCatalog;

/** Provides the cluster's catalog as a Spark application sees it, for Spark's DDL and commands. */
public interface CatalogProvider {
  /** Returns the catalog against which {@code CREATE TABLE} is analyzed and views are described. */
  RelationCatalog relations();

  /** Returns the procedures, as in {@code CALL system.indexes('shop.orders')}. */
  ProcedureCatalog procedures();
}

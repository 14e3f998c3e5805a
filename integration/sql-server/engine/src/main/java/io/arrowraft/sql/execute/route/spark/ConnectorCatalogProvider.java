package io.arrowraft.sql.execute.route.spark;

import io.arrowraft.spark.TikvCatalog;
import io.arrowraft.spark.cluster.ConnectedCluster;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.planner.cluster.ConnectedReader;
import io.arrowraft.sql.catalog.metadata.SessionlessSpark;
import io.arrowraft.sql.spi.CatalogProvider;
import org.apache.spark.sql.connector.catalog.ProcedureCatalog;
import org.apache.spark.sql.connector.catalog.RelationCatalog;

/** Provides the connector's catalog without a Spark session. It uses the engine's client. */
public final class ConnectorCatalogProvider implements CatalogProvider {
  private final TikvCluster cluster;

  public ConnectorCatalogProvider(ConnectedReader reader) {
    this.cluster = new ConnectedCluster(reader);
  }

  @Override
  public RelationCatalog relations() {
    return newCatalog();
  }

  @Override
  public ProcedureCatalog procedures() {
    return newCatalog();
  }

  private TikvCatalog newCatalog() {
    TikvCatalog catalog = new TikvCatalog();
    catalog.initialize(SessionlessSpark.CATALOG, cluster);
    return catalog;
  }
}

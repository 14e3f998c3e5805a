package io.arrowraft.spark;

import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.planner.options.ClusterLocation;

/** A catalog backed by a {@link FakeTikvCluster}. Spark instantiates it by class name. */
public final class FakeCatalog extends TikvCatalog {
  @Override
  TikvCluster connect(ClusterLocation location) {
    return FakeTikvCluster.known(location.pdAddresses()).orElseThrow();
  }
}

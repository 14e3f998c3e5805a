package io.arrowraft.catalog;

import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.runtime.rpc.RpcClient;

/** Creates clients of a fake cluster. */
final class TestClients {
  private TestClients() {}

  static AsyncClient of(FakeCluster cluster) {
    return of(cluster, ClientOptions.of(FakeCluster.PD_ADDRESS));
  }

  static AsyncClient of(FakeCluster cluster, ClientOptions options) {
    return of(cluster, cluster, options);
  }

  static AsyncClient of(FakeCluster cluster, RpcClient connections, ClientOptions options) {
    return new AsyncClient(cluster.environment(), connections, options);
  }
}

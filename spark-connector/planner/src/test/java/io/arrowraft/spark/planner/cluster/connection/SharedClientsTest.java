package io.arrowraft.spark.planner.cluster.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.spark.planner.options.ClusterLocation;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class SharedClientsTest {
  @Test
  void unresponsiveClusterDoesNotBlockOtherConnections() throws Exception {
    ExecutorService others = Executors.newSingleThreadExecutor();
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      silent.setSoTimeout(60_000);
      Future<?> waiting =
          others.submit(
              () -> SharedClients.instance().to(at("127.0.0.1:" + silent.getLocalPort())).client());
      try (Socket connected = silent.accept()) {
        assertThat(connected.isConnected()).isTrue();
        assertThatThrownBy(() -> SharedClients.instance().to(at("no address")))
            .hasMessageContaining("pd.addresses");
        assertThat(waiting.isDone()).isFalse();
      }
    } finally {
      others.shutdownNow();
    }
  }

  private static ClusterLocation at(String pdAddresses) {
    return new ClusterLocation(pdAddresses, "", "", "");
  }
}

package io.arrowraft.cli.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.cli.placement.PlacementEndpoints;
import io.arrowraft.cli.process.ControlSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Mixin;

/** A client of the placement driver's HTTP API. Any member can serve the requests. */
final class PlacementApi {
  @Mixin private PlacementEndpoints pd;

  /**
   * Directs all further requests to the cluster that {@code up} runs in a data directory, even if
   * another cluster is serving at the default address.
   *
   * @throws IllegalStateException if no {@code up} is running there, or {@code --pd} refers to
   *     another cluster
   */
  void useClusterOf(Path data) throws IOException {
    boolean given = pd.isExplicit();
    String named = given ? clusterId() : "";
    pd.use(List.of(ControlSocket.send(data, "placement").split(",")));
    if (given && !named.equals(clusterId())) {
      throw new IllegalStateException(
          "--pd refers to cluster %s, but the `up` process for %s runs cluster %s. Omit --pd."
              .formatted(named, data, clusterId()));
    }
  }

  private String clusterId() {
    return get("/members").at("/header/cluster_id").asText();
  }

  /**
   * Sends a GET request.
   *
   * @param path the path relative to {@code /pd/api/v1}
   */
  JsonNode get(String path) {
    return pd.get(path);
  }

  /** Sends a DELETE request. */
  void delete(String path) {
    pd.change("DELETE", path, null);
  }
}

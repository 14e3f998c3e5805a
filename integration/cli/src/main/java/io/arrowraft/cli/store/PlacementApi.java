package io.arrowraft.cli.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.cli.placement.PlacementEndpoints;
import io.arrowraft.cli.process.ControlSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Mixin;

/** The placement driver's HTTP interface, of which any member will do. */
final class PlacementApi {
  @Mixin private PlacementEndpoints pd;

  /**
   * Asks the cluster that {@code up} runs over a directory and no other, whoever serves at the
   * default address.
   *
   * @throws IllegalStateException if none runs there, or {@code --pd} names another cluster
   */
  void useClusterOf(Path data) throws IOException {
    boolean given = pd.isExplicit();
    String named = given ? clusterId() : "";
    pd.use(List.of(ControlSocket.ask(data, "placement").split(",")));
    if (given && !named.equals(clusterId())) {
      throw new IllegalStateException(
          "--pd leads to cluster %s, but the `up` of %s runs cluster %s; leave out --pd"
              .formatted(named, data, clusterId()));
    }
  }

  private String clusterId() {
    return get("/members").at("/header/cluster_id").asText();
  }

  /**
   * Asks a question.
   *
   * @param path under {@code /pd/api/v1}
   */
  JsonNode get(String path) {
    return pd.get(path);
  }

  /** Has something removed. */
  void delete(String path) {
    pd.change("DELETE", path, null);
  }
}

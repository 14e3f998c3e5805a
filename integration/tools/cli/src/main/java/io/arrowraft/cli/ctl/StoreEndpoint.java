package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.arrowraft.cli.placement.PlacementHttp;
import io.arrowraft.cli.security.ClientTlsOptions;
import java.io.IOException;
import java.util.List;

/** The HTTP endpoint of one store, at the status address that it has registered. */
record StoreEndpoint(String id, String address, ClientTlsOptions tls) {
  private static final ObjectMapper JSON = new ObjectMapper();

  static StoreEndpoint of(CtlRequests pd, long id) {
    return of(pd, pd.get("/store/" + id));
  }

  /** Returns the endpoints of all stores that have not been removed. */
  static List<StoreEndpoint> all(CtlRequests pd) {
    return pd.get("/stores")
        .path("stores")
        .valueStream()
        .filter(store -> !store.at("/store/state_name").asText().equals("Tombstone"))
        .map(store -> of(pd, store))
        .toList();
  }

  private static StoreEndpoint of(CtlRequests pd, JsonNode store) {
    return new StoreEndpoint(
        store.at("/store/id").asText(), store.at("/store/status_address").asText(), pd.tls());
  }

  JsonNode get(String path) {
    return send("GET", path, null);
  }

  /**
   * Sends one request.
   *
   * @throws IllegalStateException naming the store and the reason
   */
  JsonNode send(String method, String path, String body) {
    if (address.isEmpty()) {
      throw new IllegalStateException(
          "Store %s has no status address. Restart it with server.status-addr set.".formatted(id));
    }
    try {
      PlacementHttp.Response response = PlacementHttp.send(tls.http(address, path), method, body);
      if (!response.isOk()) {
        throw new IllegalStateException("Store %s: %s".formatted(id, response.message()));
      }
      return JSON.readTree(response.body());
    } catch (IOException failure) {
      throw new IllegalStateException(
          "The request to store %s at %s failed: %s. Repeat it when the store is up."
              .formatted(id, address, tls.explain(failure)),
          failure);
    }
  }
}

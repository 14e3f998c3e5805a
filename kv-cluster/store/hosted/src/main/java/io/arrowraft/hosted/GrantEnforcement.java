package io.arrowraft.hosted;

import io.arrowraft.catalog.LazyClient;
import io.arrowraft.catalog.grants.CatalogGrants;
import io.arrowraft.server.main.StoreExtension.Host;
import io.arrowraft.server.settings.ServerSettings;

/** Connects a store to the grants in the catalog, if its settings enable them. */
final class GrantEnforcement {
  private GrantEnforcement() {}

  static void install(Host host, LazyClient client) {
    if (host.settings().get(ServerSettings.ENFORCE_GRANTS)) {
      host.node()
          .enforceGrants(
              new CatalogGrants(
                  client::get,
                  host.environment().time(),
                  host.settings().get(ServerSettings.GRANTS_STALENESS_MAX)));
    }
  }
}

package io.arrowraft.hosted;

import io.arrowraft.catalog.LazyClient;
import io.arrowraft.catalog.Tables;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.runtime.Priority;
import io.arrowraft.server.columnar.TableCatalog;
import io.arrowraft.server.gc.RetentionPolicy.Rule;
import io.arrowraft.server.main.StoreExtension;
import io.arrowraft.server.settings.ServerSettings;
import io.arrowraft.server.store.StoreConfig;
import io.arrowraft.table.ChangeRetention;
import io.arrowraft.table.ColumnarPolicy;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Installs the components of a store process that need a client of the cluster. They share one
 * client, which presents the store's certificate and yields to application requests. Not part of
 * the supported API.
 */
public final class HostedServices implements StoreExtension {
  /** A component in a store process. */
  @FunctionalInterface
  public interface Component {
    /** Installs the component before the store starts. Must not wait for the client. */
    void install(Host host, LazyClient client);
  }

  private final List<Component> components;

  public HostedServices(List<Component> components) {
    this.components = List.copyOf(components);
  }

  @Override
  public AutoCloseable install(Host host) {
    LazyClient client =
        new LazyClient(
            ClientOptions.of(String.join(",", host.settings().get(ServerSettings.PD_ENDPOINTS)))
                .withSecurity(StoreConfig.from(host.settings()).listen().security())
                .withPriority(Priority.LOW),
            host.environment().loops().newPool("client-connect", 1, 1));
    GrantEnforcement.install(host, client);
    host.node()
        .followCatalog(ids -> client.get().thenCompose(cluster -> schemas(cluster.tables(), ids)));
    host.node()
        .retainChanges(() -> client.get().thenCompose(cluster -> retention(cluster.tables())));
    components.forEach(component -> component.install(host, client));
    return client;
  }

  /** Changes are decoded with the schemas of their time, so these are kept as long as any rows. */
  private static CompletableFuture<List<Rule>> retention(Tables tables) {
    return tables
        .matching(table -> ChangeRetention.of(table).isPresent())
        .thenApply(
            found -> {
              List<Rule> rules = new ArrayList<>();
              for (TableSchema table : found) {
                rules.add(
                    new Rule(
                        TableKeys.tableRange(table.tableId()),
                        ChangeRetention.of(table).orElseThrow()));
              }
              rules.stream()
                  .map(Rule::period)
                  .max(Comparator.naturalOrder())
                  .ifPresent(
                      longest ->
                          rules.add(
                              new Rule(KeyRange.prefix(MetaKeys.tables().unsafeArray()), longest)));
              return rules;
            });
  }

  private static CompletableFuture<TableCatalog.Schemas> schemas(Tables tables, Set<Long> ids) {
    return tables
        .matching(
            table ->
                ids.contains(table.tableId())
                    || table.properties().containsKey(ColumnarPolicy.PROPERTY))
        .thenCombine(tables.stages().staged(ids), TableCatalog.Schemas::new);
  }
}

package io.arrowraft.sql.session;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.session.SessionRecords;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.table.TableName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A session's temporary tables. Each is an ordinary table in a hidden namespace of its own, whose
 * name contains the session's lease and is never used again.
 */
public final class TemporaryTables {
  private static final Logger LOG = LoggerFactory.getLogger(TemporaryTables.class);
  private static final int TABLES_MAX = 1024;

  private final AsyncClient client;
  private final ClientSession session;
  private final Set<String> namespaces = ConcurrentHashMap.newKeySet();

  /** The namespaces to remove after the transaction, which could not commit without its tables. */
  private final List<String> dropped = new ArrayList<>();

  /** The stored name for each visible name in lower case. Immutable, and hashed for each plan. */
  private Map<String, TableName> visible = Collections.emptyMap();

  private long created;

  TemporaryTables(AsyncClient client, ClientSession session) {
    this.client = client;
    this.session = session;
  }

  /** Returns a user who has all privileges on these tables, and none on those of other sessions. */
  SqlUser ownedBy(SqlUser user) {
    return new SqlUser() {
      @Override
      public String name() {
        return user.name();
      }

      @Override
      public SqlUser account() {
        return user;
      }

      @Override
      public boolean has(Privilege privilege, String namespace, String table) {
        return (namespace != null && TableName.isTemporary(namespace))
            ? namespaces.contains(namespace)
            : user.has(privilege, namespace, table);
      }

      @Override
      public boolean canSee(String namespace, String table) {
        return (namespace != null && TableName.isTemporary(namespace))
            ? namespaces.contains(namespace)
            : user.canSee(namespace, table);
      }
    };
  }

  /** Returns an immutable value that determines the results of {@link #resolve}. */
  public Map<String, TableName> visible() {
    return visible;
  }

  /** Returns the stored name of the temporary table that hides a name, or else that name. */
  public TableName resolve(TableName name) {
    return visible.isEmpty() ? name : visible.getOrDefault(keyOf(name), name);
  }

  private static String keyOf(TableName name) {
    return name.toString().toLowerCase(Locale.ROOT);
  }

  /** Creates a table, and returns its stored name. It hides no name until {@link #publish}. */
  public TableName create(TableDefinition table) {
    if (namespaces.size() >= TABLES_MAX) {
      throw SqlError.INVALID_DEFINITION.exception(
          "A session can have %d temporary tables, including those that its open transaction has dropped. Drop some, and commit.",
          TABLES_MAX);
    }
    String namespace = SessionRecords.temporaryNamespace(session.lease().retain(), ++created);
    namespaces.add(namespace);
    dropped.add(namespace);
    TableName stored = new TableName(namespace, table.name().name());
    client.await(
        client
            .tables()
            .createTable(
                new TableDefinition(
                    stored,
                    table.columns(),
                    table.primaryKey(),
                    table.indexes(),
                    table.autoId(),
                    table.properties(),
                    table.constraints())));
    return stored;
  }

  /** Makes a name refer to a new table. A table that is never published is removed. */
  public void publish(TableName name, TableName stored) {
    dropped.remove(stored.namespace());
    Map<String, TableName> changed = new HashMap<>(visible);
    changed.put(keyOf(name), stored);
    visible = Map.copyOf(changed);
  }

  /** Drops a table, given by its stored name. */
  public void drop(TableName stored) {
    Map<String, TableName> changed = new HashMap<>(visible);
    if (changed.values().remove(stored)) {
      dropped.add(stored.namespace());
    }
    visible = Map.copyOf(changed);
  }

  void dropAll() {
    visible.values().forEach(this::drop);
    removeDropped();
  }

  /** Removes the dropped tables from the cluster, unless a transaction is open. */
  void removeDropped() {
    while (!dropped.isEmpty() && !session.transaction().isOpen()) {
      String namespace = dropped.remove(dropped.size() - 1);
      namespaces.remove(namespace);
      try {
        client.await(client.tables().dropNamespaceWithTables(namespace));
      } catch (ArrowraftException failure) {
        LOG.warn(
            "Failed to remove a temporary table, which remains until its lease ends: namespace={}",
            namespace,
            failure);
      }
      session.lease().release(List.of());
    }
  }
}

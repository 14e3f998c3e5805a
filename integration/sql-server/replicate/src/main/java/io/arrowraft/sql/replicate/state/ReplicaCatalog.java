package io.arrowraft.sql.replicate.state;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.change.TableRecords;
import io.arrowraft.catalog.change.TableRecords.Change;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.PrefixScan;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.sql.replicate.schema.SourceTable;
import io.arrowraft.sql.replicate.source.ReplicationException;
import io.arrowraft.sql.replicate.state.ReplicaTable.Phase;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.row.ForeignKeyLink;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The committed records of the replication into one namespace. Blocks the calling thread. */
public final class ReplicaCatalog {
  /** A transaction that drops tables must commit within one schema lease. */
  private static final int DROPS_MAX = 20;

  private final AsyncClient client;
  private final TableRecords records;
  private final String namespace;
  private ReplicationState state;
  private Map<String, ReplicaTable> tables = new TreeMap<>();

  private ReplicaCatalog(AsyncClient client, String namespace, ReplicationState state) {
    this.client = client;
    this.records = client.tables().records().includingReplicas();
    this.namespace = namespace;
    this.state = state;
  }

  /** Lists the namespaces that have a replication. */
  public static List<String> namespaces(AsyncClient client, TransactionalReader reader) {
    return client.await(PrefixScan.pairs(reader, MetaKeys.replications())).stream()
        .map(pair -> pair.key().toUtf8().substring(MetaKeys.replications().length()))
        .toList();
  }

  public static Optional<ReplicaCatalog> find(
      AsyncClient client, TransactionalReader reader, String namespace) {
    return client
        .await(reader.get(MetaKeys.replication(namespace)))
        .map(
            stored -> {
              ReplicaCatalog found =
                  new ReplicaCatalog(
                      client, namespace, ReplicationCodec.decodeState(namespace, stored));
              Bytes prefix = MetaKeys.replicatedTable(namespace, "");
              for (KeyValue pair : client.await(PrefixScan.pairs(reader, prefix))) {
                String name = pair.key().toUtf8().substring(prefix.toUtf8().length());
                found.tables.put(name, ReplicationCodec.decodeTable(name, pair.value()));
              }
              return found;
            });
  }

  public static ReplicaCatalog get(
      AsyncClient client, TransactionalReader reader, String namespace) {
    return find(client, reader, namespace)
        .orElseThrow(
            () ->
                new ReplicationException(
                    "Nothing is replicated into %s. It may have been promoted. `arrowraft replicate status` lists the replications.",
                    namespace));
  }

  /**
   * Rewrites or creates the record, which aborts every commit that is still in flight.
   *
   * @param next computes the record from the existing one, if any
   */
  public static ReplicaCatalog claim(
      AsyncClient client,
      String namespace,
      Function<Optional<ReplicationState>, ReplicationState> next) {
    return client.transact(
        transaction -> {
          Optional<ReplicaCatalog> found = find(client, transaction, namespace);
          ReplicaCatalog claimed =
              found.orElseGet(() -> new ReplicaCatalog(client, namespace, null));
          claimed.state = next.apply(found.map(ReplicaCatalog::state));
          transaction.put(MetaKeys.replication(namespace), ReplicationCodec.encode(claimed.state));
          return claimed;
        });
  }

  /** Returns the record if it has an owner, and otherwise fails. */
  public static ReplicationState requireOwner(Optional<ReplicationState> found, long owner) {
    return found
        .filter(state -> state.owner() == owner)
        .orElseThrow(
            () ->
                new ReplicationException(
                    "Another process has taken over the replication, or has promoted the tables. This process stops."));
  }

  public String namespace() {
    return namespace;
  }

  public ReplicationState state() {
    return state;
  }

  /** Returns the tables by name. It is the same object until one of them changes. */
  public Map<String, ReplicaTable> tables() {
    return tables;
  }

  /** Returns whether a table or view that is not part of this replication has a name. */
  public boolean isTaken(String table) {
    return !(tables.containsKey(table) && tables.get(table).phase() == Phase.LIVE)
        && isTaken(client, new TableName(namespace, table));
  }

  public static boolean isTaken(AsyncClient client, TableName name) {
    return !client
        .await(
            client
                .await(client.snapshot())
                .batchGet(List.of(MetaKeys.table(name), MetaKeys.view(name))))
        .isEmpty();
  }

  /**
   * Commits the records, the catalog changes that follow from them, and other writes atomically.
   */
  public void commit(
      ReplicationState next,
      Map<String, ReplicaTable> after,
      Consumer<OptimisticTransaction> others) {
    boolean same = after.equals(tables);
    Map<Long, TableSchema> old = same ? Map.of() : published(tables);
    Map<Long, TableSchema> wanted = same ? Map.of() : published(after);
    List<TableSchema> changed =
        old.values().stream().filter(table -> !table.equals(wanted.get(table.tableId()))).toList();
    List<TableSchema> dropped =
        changed.stream().filter(table -> !wanted.containsKey(table.tableId())).toList();
    if (dropped.size() > DROPS_MAX) {
      // Hiding a table never exposes a state that the source did not have.
      Map<String, ReplicaTable> fewer = new TreeMap<>(tables);
      dropped
          .subList(0, DROPS_MAX)
          .forEach(
              table ->
                  fewer.put(
                      table.name(), ReplicaTable.copying(next.position(), "it is being dropped")));
      commit(state, fewer, none -> {});
      commit(next, after, others);
      return;
    }
    setState(changed, SchemaState.DELETE_ONLY);
    client.transact(
        transaction -> {
          transaction.markAsBatchWrite();
          store(transaction, next, after);
          if (!same) {
            publish(transaction, changed, wanted, old.keySet());
            discardStaged(transaction, ids(after));
          }
          others.accept(transaction);
          return null;
        });
    stored(next, after);
  }

  /** Writes only the records, in a transaction that the caller commits before {@link #stored}. */
  public void store(
      OptimisticTransaction transaction, ReplicationState next, Map<String, ReplicaTable> after) {
    fence(transaction, next);
    tables.keySet().stream()
        .filter(name -> !after.containsKey(name))
        .forEach(name -> transaction.delete(MetaKeys.replicatedTable(namespace, name)));
    after.forEach(
        (name, table) -> {
          if (!table.equals(tables.get(name))) {
            transaction.put(
                MetaKeys.replicatedTable(namespace, name), ReplicationCodec.encode(table));
          }
        });
  }

  public void stored(ReplicationState next, Map<String, ReplicaTable> after) {
    state = next;
    tables = after.equals(tables) ? tables : new TreeMap<>(after);
  }

  private void fence(OptimisticTransaction transaction, ReplicationState next) {
    Bytes key = MetaKeys.replication(namespace);
    requireOwner(
        client
            .await(transaction.get(key))
            .map(stored -> ReplicationCodec.decodeState(namespace, stored)),
        state.owner());
    transaction.put(key, ReplicationCodec.encode(next));
  }

  /** Returns the ids under which some tables have rows. */
  public static Set<Long> ids(Map<String, ReplicaTable> tables) {
    return tables.values().stream()
        .map(ReplicaTable::table)
        .filter(Objects::nonNull)
        .map(SourceTable::id)
        .collect(Collectors.toSet());
  }

  /** A replica has no foreign keys, because the source decides whether they hold. */
  private Map<Long, TableSchema> published(Map<String, ReplicaTable> all) {
    Map<Long, TableSchema> schemas = new TreeMap<>();
    ReplicaTable.in(Phase.LIVE, all)
        .forEach(
            (name, table) -> {
              Map<String, String> properties = new TreeMap<>(table.schema().properties());
              properties.put(TableSchema.REPLICA, Long.toString(table.id()));
              List<TableConstraint> checks =
                  table.schema().constraints().stream()
                      .filter(each -> !(each instanceof ForeignKey))
                      .toList();
              schemas.put(
                  table.id(), table.copy(new TableName(namespace, name), 1, properties, checks));
            });
    return schemas;
  }

  private TableSchema current(TransactionalReader reader, TableName name) {
    return client.await(client.tables().schema(reader, name));
  }

  /** Reopens the tables that a process had closed before it failed. */
  public void reopen() {
    SnapshotReader now = client.await(client.snapshot());
    setState(
        published(tables).values().stream()
            .filter(table -> current(now, table.tableName()).state() != SchemaState.PUBLIC)
            .toList(),
        SchemaState.PUBLIC);
  }

  private void setState(List<TableSchema> some, SchemaState next) {
    if (!some.isEmpty()) {
      client.transact(
          transaction -> {
            fence(transaction, state);
            write(
                transaction,
                some.stream()
                    .map(table -> current(transaction, table.tableName()))
                    .map(table -> Change.update(table, SchemaStep.table(table, next)))
                    .toList());
            return null;
          });
      awaitLeases(some.stream().map(TableSchema::tableId).toList());
    }
  }

  private void awaitLeases(Collection<Long> ids) {
    client.await(records.awaitLeases(ids, client.await(client.timestamp())));
  }

  /** Frees all old names before it assigns the new ones, because tables may exchange them. */
  private void publish(
      OptimisticTransaction transaction,
      List<TableSchema> changed,
      Map<Long, TableSchema> wanted,
      Set<Long> existing) {
    List<Change> first = new ArrayList<>();
    List<Change> second = new ArrayList<>();
    for (TableSchema table : changed) {
      TableSchema before = current(transaction, table.tableName());
      TableSchema after = wanted.get(table.tableId());
      if (after == null) {
        first.add(Change.drop(before));
      } else if (after.tableName().equals(before.tableName())) {
        first.add(Change.update(before, SchemaStep.replaced(before, after, after.tableId())));
      } else {
        TableSchema moved =
            SchemaStep.renamed(before, new TableName(namespace, "#" + before.tableId()));
        first.add(Change.update(before, moved));
        second.add(
            Change.update(
                moved,
                SchemaStep.renamed(
                    SchemaStep.replaced(moved, after, after.tableId()), after.tableName())));
      }
    }
    wanted.values().stream()
        .filter(table -> !existing.contains(table.tableId()))
        .forEach(table -> second.add(Change.create(table, true)));
    write(transaction, first);
    write(transaction, second);
  }

  private void discardStaged(OptimisticTransaction transaction, Set<Long> kept) {
    ReplicaTable.in(Phase.STAGED, tables).values().stream()
        .filter(table -> !kept.contains(table.id()))
        .forEach(table -> client.await(records.discard(transaction, table.schema())));
  }

  private void write(OptimisticTransaction transaction, List<Change> changes) {
    client.await(records.write(transaction, changes, NameMatching.EXACT));
  }

  /**
   * Atomically gives the live tables their foreign keys, makes them writable and ends the
   * replication.
   */
  public void promote() {
    Map<String, SourceTable> live = ReplicaTable.in(Phase.LIVE, tables);
    client.transact(
        transaction -> {
          store(transaction, state, Map.of());
          transaction.delete(MetaKeys.replication(namespace));
          discardStaged(transaction, Set.of());
          List<Change> changes = new ArrayList<>();
          live.forEach(
              (name, table) -> {
                TableSchema before = current(transaction, new TableName(namespace, name));
                List<TableConstraint> constraints =
                    table.schema().constraints().stream()
                        .filter(
                            each ->
                                !(each instanceof ForeignKey key)
                                    || obstacle(key, table, live).isEmpty())
                        .map(this::inNamespace)
                        .toList();
                changes.add(
                    Change.update(
                        before,
                        table.copy(
                            before.tableName(),
                            before.schemaVersion() + 1,
                            table.schema().properties(),
                            constraints)));
              });
          write(transaction, changes);
          return null;
        });
    awaitLeases(live.values().stream().map(SourceTable::id).toList());
  }

  /** Describes the tables and foreign keys of the source that a promotion omits. */
  public List<String> omissions() {
    Map<String, SourceTable> live = ReplicaTable.in(Phase.LIVE, tables);
    List<String> omitted = new ArrayList<>();
    tables.forEach(
        (name, each) -> {
          if (each.phase() != Phase.LIVE) {
            omitted.add("Table %s is omitted. It was %s.".formatted(name, each.describe()));
            return;
          }
          each.table().omissions().forEach(note -> omitted.add("Table " + name + ": " + note));
          for (ForeignKey key : each.table().schema().enforcedKeys()) {
            obstacle(key, each.table(), live)
                .ifPresent(
                    reason ->
                        omitted.add(
                            "A foreign key of table %s is omitted. %s".formatted(name, reason)));
          }
        });
    return omitted;
  }

  /**
   * Returns why a foreign key cannot be enforced here. It would reject the promotion, or all
   * inserts.
   */
  private Optional<String> obstacle(
      ForeignKey key, SourceTable child, Map<String, SourceTable> live) {
    SourceTable parent = live.get(ReplicaTable.parentAmong(tables.keySet(), key));
    if (parent == null || !key.parent().namespace().equalsIgnoreCase(state.database())) {
      return Optional.of(
          "Foreign key %s refers to %s, which is not replicated."
              .formatted(key.name(), key.parent()));
    }
    try {
      ForeignKeyLink.requireValid(key, child.schema());
      ForeignKeyLink unused = new ForeignKeyLink(key, child.schema(), parent.schema());
      return Optional.empty();
    } catch (SchemaException invalid) {
      return Optional.of(invalid.getMessage());
    }
  }

  private TableConstraint inNamespace(TableConstraint constraint) {
    return constraint instanceof ForeignKey key
        ? key.referringTo(
            new TableName(namespace, ReplicaTable.parentAmong(tables.keySet(), key)),
            key.parentColumns())
        : constraint;
  }
}

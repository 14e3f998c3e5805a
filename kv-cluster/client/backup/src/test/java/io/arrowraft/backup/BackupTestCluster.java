package io.arrowraft.backup;

import io.arrowraft.backup.restore.Restore;
import io.arrowraft.backup.task.BackupTaskService;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.hosted.HostedServices;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.StoredRow;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** An embedded cluster with its client. */
record BackupTestCluster(EmbeddedCluster cluster, AsyncClient client) implements AutoCloseable {
  static final int ALL = 100_000;

  static BackupTestCluster start(Path directory, int stores) {
    EmbeddedCluster cluster =
        EmbeddedCluster.start(
            EmbeddedOptions.defaults(directory).withStores(stores),
            new HostedServices(
                List.of(
                    (host, client) ->
                        host.node().serve(BackupTaskService.bind(host.environment(), client)))));
    return new BackupTestCluster(
        cluster, AsyncClient.connect(ClientOptions.of(cluster.pdAddress())));
  }

  <T> T await(CompletableFuture<T> future) {
    return client.await(future);
  }

  Timestamp now() {
    return await(client.timestamp());
  }

  TableHandle open(String table) {
    return await(client.tables().open(table));
  }

  TableHandle create(TableDefinition.Builder table) {
    return client.tables().handle(await(client.tables().createTable(table.build())));
  }

  /** Creates a table with the IDs 0 to {@code rows - 1} and a string column. */
  TableHandle numbers(String name, int rows) {
    TableHandle table =
        create(
            TableDefinition.named(name)
                .required("id", DataType.BIGINT)
                .column("text", DataType.STRING)
                .primaryKey("id"));
    await(
        table
            .autoCommit()
            .insertAll(
                LongStream.range(0, rows).mapToObj(id -> table.row(id, "row " + id)).toList()));
    return table;
  }

  List<String> tables() {
    return await(client.tables().tables()).stream().map(TableName::toString).toList();
  }

  List<Row> rows(String table) {
    return rows(table, now());
  }

  List<Row> rows(String table, Timestamp at) {
    return await(open(table).scan(client.snapshotAt(at), RowQuery.all(), ALL)).rows().stream()
        .map(StoredRow::row)
        .toList();
  }

  List<Row> rowsBy(String table, String index, Timestamp at) {
    return await(open(table).scan(client.snapshotAt(at), RowQuery.byIndex(index), ALL))
        .rows()
        .stream()
        .map(StoredRow::row)
        .toList();
  }

  void put(Map<Bytes, Bytes> pairs) {
    client.transact(
        transaction -> {
          pairs.forEach(transaction::put);
          return null;
        });
  }

  /** The transactional pairs that tests have written outside of tables. */
  List<KeyValue> keys(Timestamp at) {
    return await(client.snapshotAt(at).scan(Bytes.EMPTY, Bytes.EMPTY, ALL)).pairs().stream()
        .filter(
            pair ->
                !pair.key().startsWith(Bytes.ofUtf8("m/"))
                    && !pair.key().startsWith(Bytes.ofHex("7480")))
        .toList();
  }

  List<KeyValue> raw() {
    return await(client.raw().scan(Bytes.EMPTY, Bytes.EMPTY, ALL)).pairs();
  }

  /** Advances the GC safe point as far as the service safe points allow, and returns it. */
  Timestamp collect() {
    return await(client.placement().advanceGcSafePoint(now()));
  }

  /** Removes all data. */
  void clear() {
    Restore.abort(client);
    await(client.tables().namespaces().list())
        .forEach(name -> await(client.tables().dropNamespaceWithTables(name)));
    client.transact(
        transaction -> {
          keys(transaction.timestamp()).forEach(pair -> transaction.delete(pair.key()));
          return null;
        });
    await(client.raw().batchDelete(raw().stream().map(KeyValue::key).toList()));
    cluster.check();
  }

  @Override
  public void close() {
    client.close();
    cluster.close();
  }
}

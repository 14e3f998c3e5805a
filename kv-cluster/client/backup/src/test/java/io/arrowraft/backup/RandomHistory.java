package io.arrowraft.backup;

import io.arrowraft.catalog.Tables;
import io.arrowraft.catalog.change.SchemaChange;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.record.MetaCounter;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.stage.StageWriter;
import io.arrowraft.catalog.stage.TableRestore;
import io.arrowraft.catalog.stage.TableStage;
import io.arrowraft.catalog.user.UserAccount;
import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.row.TableKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** Applies random writes, schema changes and imports to a cluster. */
final class RandomHistory {
  /** Runs in the middle of operations that take several steps. */
  interface Interruption {
    void run() throws IOException;
  }

  private static final int IDS = 30;
  private static final TableName VIEW = TableName.parse("random.view");

  private final BackupTestCluster cluster;
  private final Tables tables;
  private final SplittableRandom random;
  private final Interruption interruption;
  private int names;

  RandomHistory(BackupTestCluster cluster, SplittableRandom random, Interruption interruption) {
    this.cluster = cluster;
    this.tables = cluster.client().tables();
    this.random = random;
    this.interruption = interruption;
  }

  /** Returns everything that a restore must reproduce, independently of table ids. */
  static Map<String, Object> contents(BackupTestCluster cluster, Timestamp at) {
    SnapshotReader snapshot = cluster.client().snapshotAt(at);
    Map<String, Object> contents = new TreeMap<>();
    contents.put("keys", cluster.keys(at));
    contents.put("namespaces", cluster.await(CatalogNames.namespaces(snapshot)));
    contents.put("users", cluster.await(cluster.client().tables().users().read(snapshot)).users());
    contents.put("view", cluster.await(cluster.client().tables().views().find(snapshot, VIEW)));
    for (TableSchema table : cluster.await(CatalogNames.schemas(snapshot, any -> true))) {
      long id = table.tableId();
      List<KeyRange> ranges = new ArrayList<>(List.of(TableKeys.tableRange(id)));
      table.indexes().forEach(index -> ranges.add(TableKeys.indexRange(id, index.id())));
      List<Object> all = new ArrayList<>();
      all.add(SchemaStep.settled(table, 1, table.tableName()));
      all.add(cluster.await(MetaCounter.last(snapshot, MetaKeys.rowIds(id))));
      all.add(cluster.await(snapshot.get(MetaKeys.statistics(id))));
      int prefix = TableKeys.tablePrefix(id).length;
      for (KeyRange range : ranges) {
        for (var pair : cluster.await(snapshot.scan(range.start(), range.end(), 1000)).pairs()) {
          byte[] key = pair.key().unsafeArray();
          all.add(List.of(Bytes.wrap(Arrays.copyOfRange(key, prefix, key.length)), pair.value()));
        }
      }
      contents.put(table.tableName().toString(), all);
    }
    return contents;
  }

  void step() throws IOException {
    List<String> existing = cluster.tables();
    if (existing.size() < 2) {
      write(create());
      return;
    }
    String name = existing.get(random.nextInt(existing.size()));
    TableHandle table = cluster.open(name);
    TableName parsed = TableName.parse(name);
    switch (random.nextInt(16)) {
      case 0 -> cluster.await(tables.dropTable(name));
      case 1 -> finish(tables.alter().truncate(name));
      case 2 -> finish(tables.alter().renameTable(name, "random.t" + names++));
      case 3, 4 ->
          finish(
              tables
                  .changes()
                  .submit(
                      parsed,
                      table.schema().index("by_text").isPresent()
                          ? new SchemaChange.DropIndex("by_text")
                          : new SchemaChange.AddIndex("by_text", false, List.of("text"))));
      case 5 ->
          finish(
              table.schema().column("extra").isPresent()
                  ? tables.alter().dropColumn(name, "extra")
                  : tables
                      .alter()
                      .addColumn(
                          name,
                          definition().column("extra", DataType.BIGINT).build().columns().get(2)));
      case 6 -> stage(table.schema());
      case 7 -> {
        var rows = LongStream.range(0, IDS).mapToObj(this::row).toList().iterator();
        var running = create().bulk().importRows(rows, ImportOptions.defaults(), n -> {});
        interruption.run();
        cluster.await(running);
      }
      case 8 -> {
        Timestamp before = cluster.now();
        write(table);
        try (TableRestore restore =
            cluster.await(
                tables.stages().restore(parsed, before, Optional.empty(), NameMatching.EXACT))) {
          cluster.await(restore.run());
        }
      }
      case 9 ->
          cluster.await(
              cluster
                  .client()
                  .split(KeySpace.TRANSACTIONAL, List.of(table.rowKey(random.nextLong(IDS)))));
      case 10 ->
          cluster.put(
              Map.of(
                  MetaKeys.statistics(table.schema().tableId()),
                  Bytes.ofUtf8("s" + random.nextInt()),
                  Bytes.ofUtf8("anz".charAt(random.nextInt(3)) + "key" + random.nextInt(3)),
                  Bytes.ofUtf8("v" + random.nextInt())));
      case 11, 12 -> changeUserAndView(parsed);
      default -> write(table);
    }
  }

  /** Creates or replaces the view and a user, or drops them. */
  private void changeUserAndView(TableName table) {
    String user = "u" + random.nextInt(2);
    cluster.await(tables.views().drop(VIEW));
    if (random.nextInt(4) == 0) {
      cluster.await(tables.users().change(users -> users.remove(user)));
      return;
    }
    var grant = new UserAccount.Grant(table.namespace(), table.name(), "SELECT");
    var account = new UserAccount(user, names, Optional.empty(), Set.of(grant));
    cluster.await(tables.users().change(users -> users.put(user, account)));
    var view =
        new ViewDefinition(
            "SELECT * FROM " + table,
            "{}",
            List.of(),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Map.of(),
            Map.of());
    cluster.await(tables.views().create(VIEW, view, NameMatching.EXACT));
  }

  /** Opens the new table, because the client may have cached an earlier one of the same name. */
  private TableHandle create() {
    return cluster.open(
        cluster.await(tables.createTable(definition().build())).tableName().toString());
  }

  private TableDefinition.Builder definition() {
    return TableDefinition.named("random.t" + names++)
        .required("id", DataType.BIGINT)
        .column("text", DataType.STRING)
        .primaryKey("id");
  }

  private Row row(long id) {
    return Row.builder().set("id", id).set("text", "t" + random.nextInt(1000)).build();
  }

  private void write(TableHandle table) {
    for (int i = 0; i < 12; i++) {
      long id = random.nextLong(IDS / 3);
      if (random.nextInt(3) == 0) {
        cluster.await(table.autoCommit().delete(id));
      } else {
        cluster.await(table.autoCommit().upsert(row(id)));
      }
    }
  }

  /** Replaces a table with rows that are older than the log's checkpoint when they appear. */
  private void stage(TableSchema table) throws IOException {
    TableStage stage = cluster.await(tables.stages().stageLike(table));
    StageWriter writer = tables.stages().stageWriter(stage.state(), 1 << 20);
    for (long id = 0; id < IDS; id++) {
      Object[] values = {id, "staged " + random.nextInt()};
      cluster.await(writer.add(Arrays.copyOf(values, table.columns().size())));
    }
    cluster.await(stage.seal(cluster.await(writer.finish())));
    interruption.run();
    cluster.await(stage.replace());
    cluster.await(stage.release());
  }

  private void finish(CompletableFuture<SchemaJob> submitted) throws IOException {
    SchemaJob job = cluster.await(submitted);
    interruption.run();
    cluster.await(job.done());
  }
}

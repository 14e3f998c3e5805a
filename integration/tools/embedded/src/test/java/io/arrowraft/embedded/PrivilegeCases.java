package io.arrowraft.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.name.TableNames;
import io.arrowraft.catalog.stage.TableRestore;
import io.arrowraft.client.Table;
import io.arrowraft.client.data.Row;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.bulk.ImportMarker;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.proto.coprocessor.Request;
import io.arrowraft.proto.kvrpcpb.MvccGetByKeyRequest;
import io.arrowraft.proto.kvrpcpb.MvccGetByStartTsRequest;
import io.arrowraft.proto.kvrpcpb.ScanLockRequest;
import io.arrowraft.proto.kvrpcpb.ScanRequest;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which privilege each operation requires. */
abstract class PrivilegeCases extends GrantCases {
  PrivilegeCases(Fixture fixture) {
    super(fixture);
  }

  @Test
  void eachRowOperationRequiresItsPrivilege() {
    create(adminDatabase, "rows.t");
    admin.await(
        admin.split(
            KeySpace.TRANSACTIONAL,
            List.of(admin.await(admin.tables().open("rows.t")).rowKey(2L))));
    grant("rows", "t", "SELECT");
    Table<Row> table = database.table("rows.t");
    assertThat(table.get(1L)).isPresent();
    assertThat(table.scan().list()).hasSize(2);
    assertThat(table.scan().descending().list()).hasSize(2);
    // A stream reads these in every trigger.
    assertThat(client.await(ImportMarker.runningAt(client.snapshotAt(now())))).isEmpty();
    assertDenied(() -> table.insert(row(3)), "GRANT INSERT ON `rows`.`t` TO 'client'");

    grant("rows", "t", "SELECT INSERT");
    table.insert(row(3));
    assertDenied(() -> table.upsert(row(3).with("v", 0L)), "lacks the UPDATE privilege");
    assertDenied(() -> table.delete(3L), "lacks the DELETE privilege");

    grant("rows", "t", "SELECT INSERT UPDATE DELETE");
    table.upsert(row(3).with("v", 0L));
    table.delete(1L);
    assertThat(table.scan().list()).containsExactly(row(2), row(3).with("v", 0L));
  }

  @Test
  void noRequestReachesATableWithoutAGrant() {
    grant("own", "", ALL);
    Table<Row> table = database.table("hr.salaries");
    Timestamp now = now();
    ByteString start = wire(secretRows.start());
    ByteString end = wire(secretRows.end());
    List<ThrowingCallable> requests =
        List.of(
            () -> table.get(1L),
            () -> table.getAll(List.of(1L, 2L)),
            () -> table.scan().list(),
            () -> table.scan().descending().list(),
            () -> table.insert(row(3)),
            () -> table.loader().asImport().load(List.of(row(3))),
            () -> write(transaction -> transaction.delete(secretRows.start())),
            () ->
                client.await(
                    client.await(client.beginPessimistic()).getForUpdate(secretRows.start())),
            () ->
                client.await(
                    client
                        .transactions()
                        .changes(ChangeRange.state(secretRows.start(), secretRows.end(), now))),
            () ->
                call(
                    client,
                    RpcMethods.of(TikvGrpc.getCoprocessorMethod()),
                    context ->
                        Request.newBuilder()
                            .setContext(context)
                            .setStartTs(now.value())
                            .addRanges(
                                io.arrowraft.proto.coprocessor.KeyRange.newBuilder()
                                    .setStart(start)
                                    .setEnd(end))
                            .build()),
            () ->
                call(
                    client,
                    RpcMethods.of(TikvGrpc.getMvccGetByKeyMethod()),
                    context ->
                        MvccGetByKeyRequest.newBuilder().setContext(context).setKey(start).build()),
            () ->
                call(
                    client,
                    RpcMethods.of(TikvGrpc.getKvScanLockMethod()),
                    context ->
                        ScanLockRequest.newBuilder()
                            .setContext(context)
                            .setStartKey(start)
                            .setEndKey(end)
                            .build()),
            () -> database.catalog().dropTable("hr.salaries"),
            () -> database.catalog().truncateTable("hr.salaries"),
            () -> database.catalog().addIndex("hr.salaries", "by_v", "v"),
            () -> database.catalog().renameTable("hr.salaries", "hr.other"));
    requests.forEach(request -> assertDenied(request, " privilege on "));
    assertThat(adminDatabase.table("hr.salaries").scan().list()).containsExactly(row(1), row(2));
  }

  @Test
  void requestsBeyondOneTableRequireGrantsOnTheCluster() {
    grant("hr", "", ALL);
    Timestamp now = now();
    assertDenied(() -> database.raw().get(KEY), "SELECT privilege on *.*");
    assertDenied(() -> database.raw().put(KEY, KEY), "INSERT privilege on *.*");
    assertDenied(() -> database.raw().deleteRange(KEY, KEY.next()), "DELETE privilege on *.*");
    assertDenied(() -> database.run(transaction -> transaction.put(KEY, KEY)), "on *.*");
    assertDenied(
        () ->
            call(
                client,
                RpcMethods.of(TikvGrpc.getKvScanMethod()),
                context ->
                    ScanRequest.newBuilder()
                        .setContext(context)
                        .setStartKey(wire(secretRows.start()))
                        .setVersion(now.value())
                        .setLimit(10)
                        .build()),
        "SELECT privilege on *.*");
    assertDenied(
        () ->
            call(
                client,
                RpcMethods.of(TikvGrpc.getMvccGetByStartTsMethod()),
                context -> MvccGetByStartTsRequest.newBuilder().setContext(context).build()),
        "ADMIN");
    assertDenied(
        () -> client.await(client.transactions().destroy(secretRows.start(), secretRows.end(), 9)),
        "ADMIN");
  }

  @Test
  void grantDoesNotCoverATableThatWasDroppedBeforeIt() {
    Bytes known = keyIn(create(adminDatabase, "again.known"), 1);
    Bytes unknown = keyIn(create(adminDatabase, "again.unknown"), 1);
    grant("again", "known", "SELECT");
    adminDatabase.catalog().dropTable("again.known");
    adminDatabase.catalog().dropTable("again.unknown");
    grant("again", "", "SELECT");

    assertThat(read(client, known)).isPresent();
    assertDenied(() -> read(client, unknown), "before the user had access");
  }

  @Test
  void revokingAndDroppingTheUserEndItsAccess() {
    grant("hr", "", "SELECT");
    Table<Row> table = database.table("hr.salaries");
    assertThat(table.get(1L)).isPresent();
    grant("hr", "", "INSERT");
    assertDenied(() -> table.get(1L), "lacks the SELECT privilege");

    admin.await(admin.tables().users().change(users -> users.remove("client")));
    awaitStaleness();
    assertDenied(() -> table.insert(row(3)), "'client' has no SQL user");
  }

  @Test
  @Tag("nightly")
  void schemaChangesWorkWithGrantsOnTheNamespace() {
    grant("ddl", "", ALL);
    create(database, "ddl.t");
    database.catalog().addIndex("ddl.t", "by_v", "v");
    assertThat(database.table("ddl.t").index("by_v").scan().list()).hasSize(2);
    database.catalog().renameTable("ddl.t", "ddl.u");
    assertDenied(() -> database.catalog().renameTable("ddl.u", "hr.u"), "CREATE privilege");
    Timestamp before = now();
    database.catalog().truncateTable("ddl.u");
    assertThat(database.table("ddl.u").scan().list()).isEmpty();
    try (TableRestore restore =
        client.await(
            client
                .tables()
                .stages()
                .restore(
                    TableNames.parse("ddl.u"), before, Optional.empty(), NameMatching.EXACT))) {
      assertThat(client.await(restore.run())).isEqualTo(2);
    }
    database.catalog().dropIndex("ddl.u", "by_v");
    assertThat(database.table("ddl.u").scan().list()).containsExactly(row(1), row(2));
    database.catalog().truncateTable("ddl.u");
    database.table("ddl.u").loader().asImport().load(List.of(row(3)));
    assertThat(database.table("ddl.u").scan().list()).containsExactly(row(3));
    database.catalog().dropTable("ddl.u");
    database.catalog().dropNamespace("ddl");
  }
}

package io.arrowraft.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.catalog.change.ForgedJobs;
import io.arrowraft.catalog.record.DelegatedCalls;
import io.arrowraft.catalog.record.MetaCounter;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.kv.bulk.PairSource;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a user can neither misuse nor bypass the catalog. */
abstract class CatalogGrantCases extends GrantCases {
  CatalogGrantCases(Fixture fixture) {
    super(fixture);
  }

  @Test
  void usersCannotBeReadOrChangedWithoutAdmin() {
    grant("", "", ALL);
    database.raw().put(KEY, KEY);
    Bytes user = MetaKeys.user("client");
    assertDenied(() -> client.await(client.snapshotAt(now()).get(user)), "ADMIN");
    assertDenied(
        () -> client.await(client.snapshotAt(now()).scan(Bytes.EMPTY, Bytes.EMPTY, 999)), "ADMIN");
    for (Bytes key :
        List.of(
            user,
            MetaKeys.usersVersion(),
            MetaKeys.tableIds(),
            MetaKeys.tableIdReservations(),
            MetaKeys.repairedRecovery())) {
      assertDenied(() -> write(transaction -> transaction.delete(key)), "ADMIN");
    }
    // After an unsafe recovery, every allocation of ids reads this key.
    assertThat(client.await(client.snapshotAt(now()).get(MetaKeys.repairedRecovery()))).isEmpty();

    grant("", "", "ADMIN");
    assertThat(client.await(client.snapshotAt(now()).get(user))).isPresent();
  }

  @Test
  void userCannotPublishTheIdOfAnotherTable() {
    grant("own", "", ALL);
    TableName alias = new TableName("own", "alias");
    Bytes record = SchemaRecords.encode(SchemaStep.renamed(secret, alias));
    assertDenied(
        () ->
            client.transact(
                transaction -> {
                  transaction.put(MetaKeys.table(alias), record);
                  return null;
                }),
        "an id that was not reserved for it");
  }

  @Test
  void creatorCannotPublishATableWithAnOldTimestampOrReadIt() {
    grant("old", "", "CREATE");
    TableName name = new TableName("old", "t");
    long start = now().value();
    long commit = now().value();
    long id = client.await(DelegatedCalls.takeTableId(client.transactions(), name));
    TableSchema schema = SchemaStep.settled(secret, id, name);
    ByteString key = wire(MetaKeys.table(name));
    call(
        client,
        RpcMethods.of(TikvGrpc.getKvPrewriteMethod()),
        context ->
            PrewriteRequest.newBuilder()
                .setContext(context)
                .addMutations(
                    Mutation.newBuilder().setKey(key).setValue(wire(SchemaRecords.encode(schema))))
                .setPrimaryLock(key)
                .setStartVersion(start)
                .setLockTtl(60_000)
                .build(),
        MetaKeys.table(name));
    // The lock keeps the store from refreshing the grants, so a request of the user could wait.
    RawTransaction publication = new RawTransaction(admin, start, MetaKeys.table(name));
    assertThat(publication.commit(MetaKeys.table(name), commit).hasCommitTsExpired()).isTrue();
    assertThat(publication.commit(MetaKeys.table(name), now().value())).isEqualTo(NO_ERROR);
    adminDatabase.table("old.t").insert(row(1));
    awaitStaleness();

    assertDenied(() -> database.table("old.t").get(1L), "lacks the SELECT privilege");
  }

  @Test
  void importIsRecordedForBackupsUnlessItsTableIsUnpublished() {
    create(adminDatabase, "imported.t").delete(1L);
    adminDatabase.table("imported.t").delete(2L);
    grant("imported", "", ALL);
    Timestamp before = now();
    long staged =
        client.await(
            DelegatedCalls.takeTableId(client.transactions(), new TableName("imported", "new")));
    Bytes key = Bytes.wrap(TableKeys.rowKey(staged, 1));
    PairSource pairs = PairSource.of(List.of(new KeyValue(key, KEY)).iterator());
    client.await(
        client.imports().versions(key, key.next(), pairs, ImportOptions.defaults(), count -> {}));
    assertThat(admin.await(admin.placement().rewritesSince(before))).isEmpty();

    // The client sets skip_rewrite_record in both imports.
    database.table("imported.t").loader().asImport().load(List.of(row(3)));

    assertThat(admin.await(admin.placement().rewritesSince(before))).hasSize(1);
  }

  @Test
  void userCannotResetTheRowIdCounter() {
    Bytes counter = MetaKeys.rowIds(secret.tableId());
    grant("hr", "", "INSERT");
    client.transact(transaction -> client.await(MetaCounter.take(transaction, counter, 1)));
    Bytes earlier = admin.await(admin.snapshotAt(now()).get(counter)).orElseThrow();
    client.transact(transaction -> client.await(MetaCounter.take(transaction, counter, 1)));

    // Other clients would then overwrite the rows that have these ids.
    assertDenied(() -> write(transaction -> transaction.put(counter, earlier)), "ADMIN");
    assertDenied(() -> write(transaction -> transaction.delete(counter)), "ADMIN");
  }

  @Test
  void userCannotDisguiseAnotherChangeAsATruncation() {
    grant("hr", "", "DELETE");
    // A store would roll this job back by removing hidden indexes, which requires ALTER.
    assertDenied(
        () ->
            write(
                transaction -> {
                  long id = transaction.timestamp().value();
                  transaction.put(MetaKeys.job(id), ForgedJobs.truncationRollingBack(id, secret));
                }),
        "ADMIN");
  }
}

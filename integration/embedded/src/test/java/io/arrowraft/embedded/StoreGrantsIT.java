package io.arrowraft.embedded;

import io.arrowraft.pd.client.RangeStatistics;
import io.arrowraft.proto.kvrpcpb.SplitRegionResponse;
import io.arrowraft.proto.kvrpcpb.SplitRegionRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.arrowraft.client.Arrowraft;
import io.arrowraft.client.Database;
import io.arrowraft.client.Table;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.internal.AsyncClient;
import io.arrowraft.client.internal.bulk.ImportMarker;
import io.arrowraft.client.internal.bulk.ImportOptions;
import io.arrowraft.client.internal.bulk.PairSource;
import io.arrowraft.client.internal.keyvalue.ChangeRange;
import io.arrowraft.client.internal.region.KeySpace;
import io.arrowraft.client.internal.table.TableNames;
import io.arrowraft.client.internal.table.TableRestore;
import io.arrowraft.client.internal.table.UserAccount;
import io.arrowraft.client.internal.table.UserAccount.Grant;
import io.arrowraft.client.internal.table.change.ForgedJobs;
import io.arrowraft.client.internal.table.schema.DelegatedCalls;
import io.arrowraft.client.internal.table.schema.MetaCounter;
import io.arrowraft.client.internal.table.schema.MetaKeys;
import io.arrowraft.client.internal.table.schema.NameMatching;
import io.arrowraft.client.internal.table.schema.SchemaRecords;
import io.arrowraft.client.internal.txn.SnapshotReader;
import io.arrowraft.client.internal.txn.WritableTransaction;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.proto.coprocessor.Request;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.MvccGetByKeyRequest;
import io.arrowraft.proto.kvrpcpb.MvccGetByStartTsRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.ResolveLockRequest;
import io.arrowraft.proto.kvrpcpb.ScanLockRequest;
import io.arrowraft.proto.kvrpcpb.ScanRequest;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.grpc.tls.LocalCertificates;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.table.DataType;
import io.arrowraft.table.SchemaStep;
import io.arrowraft.table.TableKeys;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests the grants of the user {@code client}, whose certificate has the role client. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StoreGrantsIT {
  private static final String ALL = "SELECT INSERT UPDATE DELETE CREATE ALTER DROP";
  private static final Duration STALENESS = Duration.ofMillis(200);
  private static final Bytes KEY = Bytes.ofUtf8("key");
  private static final KeyError NO_ERROR = KeyError.getDefaultInstance();

  private EmbeddedCluster cluster;
  private AsyncClient admin;
  private AsyncClient client;
  private Database adminDatabase;
  private Database database;
  private TableSchema secret;
  private KeyRange secretRows;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    LocalCertificates certificates =
        LocalCertificates.in(Files.createDirectory(directory.resolve("tls")));
    cluster =
        EmbeddedCluster.start(
            EmbeddedOptions.defaults(directory)
                .withStores(1)
                .withSecurity(certificates.options(Role.MEMBER))
                .withSetting("security.enforce-grants", "true")
                .withSetting("security.grants-max-staleness", STALENESS.toMillis() + "ms")
                .withSetting("security.client-permissions", "delete-range,raw-delete-range"));
    ClientOptions plain = ClientOptions.of(cluster.pdAddress());
    admin = AsyncClient.connect(plain.withSecurity(certificates.options(Role.ADMINISTRATOR)));
    client = AsyncClient.connect(plain.withSecurity(certificates.options(Role.CLIENT)));
    adminDatabase = Arrowraft.connect(admin.options());
    database = Arrowraft.connect(client.options());
    secret = create(adminDatabase, "hr.salaries").schema();
    secretRows = TableKeys.tableRange(secret.tableId());
    // A cluster that has never had users must not be open to all.
    assertDenied(() -> client.await(client.raw().get(KEY)), "'client' has no SQL user");
  }

  @AfterAll
  void stop() {
    database.close();
    adminDatabase.close();
    client.close();
    admin.close();
    cluster.check();
    cluster.close();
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
    long id =
        client.transact(
            transaction ->
                client.await(DelegatedCalls.takeTableId(client.transactions(), transaction, name)));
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
    RawTransaction publication = new RawTransaction(client, start, MetaKeys.table(name));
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
        client.transact(
            transaction ->
                client.await(
                    DelegatedCalls.takeTableId(
                        client.transactions(), transaction, new TableName("imported", "new"))));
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
    // A store would roll this job back by removing index 1, which requires ALTER.
    Bytes job = ForgedJobs.truncationRollingBack(999_999, secret, 1);

    assertDenied(() -> write(transaction -> transaction.put(MetaKeys.job(999_999), job)), "ADMIN");
  }

  @Test
  void userCannotCommitTheLocksOfAnUndecidedTransaction() {
    grant("own", "", ALL);
    long start = now().value();
    Bytes key = Bytes.wrap(TableKeys.importLogPrefix(secret.tableId()));
    call(
        admin,
        RpcMethods.of(TikvGrpc.getKvPrewriteMethod()),
        context ->
            PrewriteRequest.newBuilder()
                .setContext(context)
                .addMutations(Mutation.newBuilder().setKey(wire(key)).setValue(wire(KEY)))
                .setPrimaryLock(wire(key))
                .setStartVersion(start)
                .setLockTtl(60_000)
                .build());

    resolve(client, start, now().value());
    new RawTransaction(admin, start, key).rollBack(key);

    assertThat(admin.await(admin.snapshotAt(now()).get(key))).isEmpty();
  }

  @Test
  void userCannotCommitBelowAnEarlierRead() {
    Bytes key = keyIn(create(adminDatabase, "past.t"), 3);
    grant("past", "", ALL);
    RawTransaction backdated = begin(client, key);
    long commit = now().value();
    assertThat(read(admin, key)).isEmpty();
    backdated.prewrite(key, request -> request);

    assertThat(backdated.commit(key, commit).hasCommitTsExpired()).isTrue();
    assertThat(backdated.rollBack(key)).isEqualTo(NO_ERROR);
  }

  @Test
  void userCannotFinishOnlyPartOfATransaction() {
    Table<Row> table = create(adminDatabase, "part.t");
    grant("part", "", ALL);
    Bytes primary = keyIn(table, 3);
    Bytes secondary = keyIn(table, 4);
    RawTransaction victim = begin(admin, primary);
    RawTransaction intruder = new RawTransaction(client, victim.startTs(), primary);
    victim.prewrite(primary, request -> request);
    assertThat(intruder.commit(primary, now().value()).getAbort()).contains("by another user");
    victim.prewrite(secondary, request -> request);
    assertThat(victim.commit(primary, now().value())).isEqualTo(NO_ERROR);
    assertThat(intruder.rollBack(secondary).getAbort()).contains("already committed");
    assertThat(read(admin, secondary)).isPresent();

    // An async commit is committed as soon as it is prewritten.
    Bytes async = keyIn(table, 5);
    victim = begin(admin, async);
    victim.prewrite(async, request -> request.setUseAsyncCommit(true));
    assertThat(new RawTransaction(client, victim.startTs(), async).rollBack(async).getAbort())
        .contains("already committed");

    // The victim's prewrite must not be taken for a duplicate of the intruder's.
    Bytes taken = keyIn(table, 6);
    victim = begin(admin, taken);
    intruder = new RawTransaction(client, victim.startTs(), primary);
    intruder.prewrite(taken, request -> request);
    assertThat(victim.prewrite(taken, request -> request).getAbort()).contains("by another user");
    assertThat(intruder.commit(taken, now().value()).getAbort()).contains("primary key first");
    assertThat(intruder.rollBack(taken)).isEqualTo(NO_ERROR);
  }

  @Test
  void forgedLockDoesNotDecideTheTransactionWithItsStartTimestamp() {
    Table<Row> own = create(adminDatabase, "forged.own");
    Table<Row> other = create(adminDatabase, "forged.other");
    grant("forged", "own", ALL);
    RawTransaction victim = begin(admin, keyIn(other, 3));
    victim.prewrite(victim.primary(), request -> request);
    victim.prewrite(keyIn(other, 4), request -> request);
    victim.commit(victim.primary(), now().value());
    RawTransaction forged = new RawTransaction(client, victim.startTs(), keyIn(own, 3));
    forged.rollBack(forged.primary());
    // A reader resolves all locks of a large transaction in the region at once.
    forged.prewrite(keyIn(own, 4), request -> request.setTxnSize(100));

    assertThat(read(admin, keyIn(own, 4))).isEmpty();
    assertThat(read(admin, keyIn(other, 4))).isPresent();
  }

  @Test
  void readerDoesNotBypassASecondPrimaryKeyWithTheSameStartTimestamp() {
    Table<Row> table = create(adminDatabase, "twice.t");
    grant("twice", "", ALL);
    RawTransaction decoy = begin(client, keyIn(table, 3));
    RawTransaction backdated = new RawTransaction(client, decoy.startTs(), keyIn(table, 4));
    for (RawTransaction each : List.of(decoy, backdated)) {
      each.prewrite(each.primary(), request -> request.setMinCommitTs(each.startTs() + 1));
    }
    long commit = now().value();

    ChangeRange changes = ChangeRange.state(decoy.primary(), backdated.primary().next(), now());
    assertThat(admin.await(admin.transactions().changes(changes)).changes()).isEmpty();

    assertThat(backdated.commit(backdated.primary(), commit).hasCommitTsExpired()).isTrue();
    List.of(decoy, backdated).forEach(each -> each.rollBack(each.primary()));
  }

  @Test
  void forgedLockDoesNotMakeAReaderMisjudgeTheLocksOfAnotherUser() {
    Table<Row> own = create(adminDatabase, "misled.own");
    Table<Row> other = create(adminDatabase, "misled.other");
    grant("misled", "own", ALL);

    // The forged transaction is running, and the real one has committed.
    RawTransaction committed = begin(admin, keyIn(other, 3));
    committed.prewrite(committed.primary(), request -> request);
    committed.prewrite(keyIn(other, 4), request -> request);
    committed.commit(committed.primary(), now().value());
    RawTransaction forged = new RawTransaction(client, committed.startTs(), keyIn(own, 3));
    forged.prewrite(forged.primary(), request -> request.setMinCommitTs(committed.startTs() + 1));
    SnapshotReader reader = admin.snapshotAt(now());
    assertThat(admin.await(reader.get(forged.primary()))).isEmpty();
    assertThat(admin.await(reader.get(keyIn(other, 4)))).isPresent();
    forged.rollBack(forged.primary());

    // The forged transaction is large and has committed, and the real one is running.
    RawTransaction running = begin(admin, keyIn(other, 5));
    running.prewrite(running.primary(), request -> request.setMinCommitTs(running.startTs() + 1));
    forged = new RawTransaction(client, running.startTs(), keyIn(own, 5));
    forged.prewrite(forged.primary(), request -> request);
    forged.prewrite(keyIn(own, 6), request -> request.setTxnSize(10_000));
    forged.commit(forged.primary(), now().value());
    reader = admin.snapshotAt(now());
    assertThat(admin.await(reader.get(keyIn(own, 6)))).isPresent();
    assertThat(admin.await(reader.get(running.primary()))).isEmpty();
    running.rollBack(running.primary());
  }

  @Test
  void locksAreResolvedWithoutRevealingTheKeysOfOtherTables() {
    Table<Row> table = create(adminDatabase, "alias.t");
    grant("alias", "", ALL);
    Bytes hidden = keyIn(create(adminDatabase, "hr.bonuses"), 7);
    Bytes key = keyIn(table, 3);
    RawTransaction writer = begin(admin, hidden);
    writer.prewrite(hidden, request -> request.setMinCommitTs(writer.startTs() + 1));
    writer.prewrite(key, request -> request);

    RawTransaction reader = begin(client, key);
    List<Message> responses = reader.inspect(key);
    assertThat(responses).allMatch(response -> reveals(response, key));
    assertThat(responses).noneMatch(response -> reveals(response, hidden));
    assertThat(read(client, key)).isEmpty();
    writer.commit(hidden, now().value());
    assertThat(read(client, key)).isPresent();

    // The user cannot recover this expired async commit itself, because it spans both tables.
    Bytes primary = keyIn(table, 4);
    Bytes secondary = hidden.next();
    RawTransaction async = begin(admin, primary);
    async.prewrite(secondary, request -> request.setUseAsyncCommit(true));
    async.prewrite(
        primary,
        request -> request.setUseAsyncCommit(true).addSecondaries(wire(secondary)).setLockTtl(1));
    assertThat(begin(client, primary).inspect(primary))
        .noneMatch(response -> reveals(response, secondary));
    assertThat(read(client, primary)).isPresent();

    assertDenied(() -> new RawTransaction(client, writer.startTs(), hidden).status(), "SELECT");
    assertDenied(
        () -> client.await(client.split(KeySpace.TRANSACTIONAL, List.of(hidden))), "SELECT");
    assertThatThrownBy(() -> client.await(client.placement().splitRegions(List.of(hidden))))
        .hasMessageContaining("requires the role administrator");
  }

  @Test
  void userWithoutSelectSeesNoKeysOfLocks() {
    Table<Row> table = create(adminDatabase, "blind.t");
    grant("blind", "", "INSERT DELETE");
    Bytes key = keyIn(table, 3);
    RawTransaction writer = begin(admin, keyIn(table, 4));
    writer.prewrite(writer.primary(), request -> request);
    writer.prewrite(key, request -> request);
    writer.commit(writer.primary(), now().value());

    KeyError locked = begin(client, key).prewrite(key, request -> request);
    assertThat(locked.hasLocked()).isTrue();
    assertThat(reveals(locked, writer.primary())).isFalse();
    KeyRange rows = TableKeys.tableRange(table.schema().tableId());
    assertThat(begin(client, key).scanLocks(rows).getLocksList()).isEmpty();
    assertThat(begin(admin, key).scanLocks(rows).getLocksList()).isEmpty();
    assertThat(read(admin, key)).isPresent();
  }

  @Test
  void regionsRevealNoKeysOfATableWithoutAGrant() {
    Table<Row> own = create(adminDatabase, "bounds.own");
    Table<Row> other = create(adminDatabase, "bounds.other");
    grant("bounds", "own", ALL);
    admin.await(
        admin.split(
            KeySpace.TRANSACTIONAL, List.of(keyIn(own, 2), keyIn(other, 2), keyIn(other, 9))));
    Bytes boundary = KeySpace.TRANSACTIONAL.regionKey(keyIn(other, 2));
    Bytes before = KeySpace.TRANSACTIONAL.regionKey(keyIn(other, 1));
    while (admin.await(admin.placement().region(before)).map(region -> region.meta().getEndKey())
        .filter(wire(boundary)::equals).isEmpty()) {
      now();
    }

    for (Bytes key : List.of(KeySpace.TRANSACTIONAL.regionKey(keyIn(own, 2)), before, boundary)) {
      assertThat(reveals(client.await(client.placement().region(key)).orElseThrow().meta(), boundary))
          .isFalse();
    }
    Bytes after = KeySpace.TRANSACTIONAL.regionKey(keyIn(other, 3));
    assertThat(client.await(client.placement().rangeStatistics(before, after)))
        .extracting(RangeStatistics::regions)
        .isEqualTo(client.await(client.placement().rangeStatistics(boundary, after)).regions());
    SplitRegionResponse split =
        call(
            client,
            RpcMethods.of(TikvGrpc.getSplitRegionMethod()),
            context ->
                SplitRegionRequest.newBuilder()
                    .setContext(context)
                    .addSplitKeys(wire(keyIn(own, 5)))
                    .build(),
            keyIn(own, 5));
    assertThat(reveals(split, boundary)).isFalse();
    assertThat(database.table("bounds.own").scan().descending().list()).hasSize(2);
    assertDenied(() -> read(client, keyIn(other, 2)), "lacks the SELECT privilege");

    // The client has cached a placeholder and a shrunk region.
    grant("bounds", "", "SELECT");
    assertThat(database.table("bounds.other").scan().list()).containsExactly(row(1), row(2));
  }

  @Test
  void catalogRevealsNoRowsWithoutSelect() {
    Table<Row> table = create(adminDatabase, "hr.pins");
    table.insertAll(List.of(row(31337).with("v", 4711L), row(31338).with("v", 4711L)));
    grant("own", "", ALL);
    assertThatThrownBy(() -> adminDatabase.catalog().addUniqueIndex("hr.pins", "by_v", "v"))
        .hasMessageContainingAll("31337", "4711");

    assertThat(
            client
                .await(
                    client
                        .snapshotAt(now())
                        .scan(MetaKeys.endedJobs(), MetaKeys.endOf(MetaKeys.endedJobs()), 999))
                .pairs())
        .isNotEmpty()
        .extracting(pair -> pair.value().toUtf8())
        .noneMatch(record -> record.contains("31337") || record.contains("4711"));
    assertDenied(() -> read(client, MetaKeys.statistics(secret.tableId())), "SELECT");
    Bytes parts = MetaKeys.fillParts();
    assertDenied(
        () -> client.await(client.snapshotAt(now()).scan(parts, MetaKeys.endOf(parts), 9)),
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

  /** Replaces the user's grants, and waits until the store no longer uses the previous ones. */
  private void grant(String namespace, String table, String privileges) {
    UserAccount user =
        new UserAccount(
            "client",
            1,
            Optional.empty(),
            Arrays.stream(privileges.split(" "))
                .map(privilege -> new Grant(namespace, table, privilege))
                .collect(Collectors.toSet()));
    admin.await(admin.tables().users().change(users -> users.put("client", user)));
    awaitStaleness();
  }

  /** Runs a transaction of the user without the public API's check for reserved keys. */
  private void write(Consumer<WritableTransaction> body) {
    client.transact(
        transaction -> {
          body.accept(transaction);
          return null;
        });
  }

  private void awaitStaleness() {
    long end = now().physicalMillis() + STALENESS.multipliedBy(2).toMillis();
    admin.await(admin.transactions().after(Timestamp.of(end, 0)));
  }

  private Timestamp now() {
    return admin.await(admin.timestamp());
  }

  private RawTransaction begin(AsyncClient caller, Bytes primary) {
    return new RawTransaction(caller, now().value(), primary);
  }

  private Optional<Bytes> read(AsyncClient caller, Bytes key) {
    return caller.await(caller.snapshotAt(now()).get(key));
  }

  private static Bytes keyIn(Table<Row> table, long id) {
    return Bytes.wrap(TableKeys.rowKey(table.schema().tableId(), id));
  }

  private static boolean reveals(Message response, Bytes key) {
    return response
        .toByteString()
        .toString(StandardCharsets.ISO_8859_1)
        .contains(wire(key).toString(StandardCharsets.ISO_8859_1));
  }

  private void resolve(AsyncClient caller, long start, long commit) {
    call(
        caller,
        RpcMethods.of(TikvGrpc.getKvResolveLockMethod()),
        context ->
            ResolveLockRequest.newBuilder()
                .setContext(context)
                .setStartVersion(start)
                .setCommitVersion(commit)
                .build());
  }

  private <Q, R extends Message> R call(
      AsyncClient caller, RpcMethod<Q, R> method, Function<Context, Q> request) {
    return call(caller, method, request, secretRows.start());
  }

  private <Q, R extends Message> R call(
      AsyncClient caller, RpcMethod<Q, R> method, Function<Context, Q> request, Bytes key) {
    return RawTransaction.call(caller, method, request, key);
  }

  private static Table<Row> create(Database in, String name) {
    in.catalog()
        .createTable(
            TableDefinition.named(name)
                .required("id", DataType.BIGINT)
                .column("v", DataType.BIGINT)
                .primaryKey("id")
                .build());
    Table<Row> table = in.table(name);
    table.insertAll(List.of(row(1), row(2)));
    return table;
  }

  private static Row row(long id) {
    return Row.builder().set("id", id).set("v", id).build();
  }

  private static ByteString wire(Bytes bytes) {
    return ByteString.copyFrom(bytes.unsafeArray());
  }

  private static void assertDenied(ThrowingCallable request, String message) {
    assertThatThrownBy(request)
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            ArrowraftException.class,
            denied -> assertThat(denied.code()).isEqualTo(ErrorCode.PERMISSION_DENIED));
  }
}

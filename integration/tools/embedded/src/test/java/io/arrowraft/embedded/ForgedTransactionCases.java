package io.arrowraft.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.Table;
import io.arrowraft.client.data.Row;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.txn.KeyChange;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.ResolveLockRequest;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Tests that a user cannot backdate, divide or impersonate a transaction. */
abstract class ForgedTransactionCases extends GrantCases {
  ForgedTransactionCases(Fixture fixture) {
    super(fixture);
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
  void writerRollsBackTheHolderOfAGuardedKeyOnlyIfOneUserWroteBothLocks() {
    Table<Row> own = create(adminDatabase, "guarded.own");
    Table<Row> other = create(adminDatabase, "guarded.other");
    grant("guarded", "own", ALL);
    RawTransaction holder = begin(client, keyIn(own, 3));
    holder.prewrite(holder.primary(), request -> request);
    holder.prewrite(keyIn(own, 4), request -> request);
    admin.await(commitGuarded(keyIn(own, 5), keyIn(own, 4)));
    assertThat(holder.commit(holder.primary(), now().value())).isNotEqualTo(NO_ERROR);

    RawTransaction victim = begin(admin, keyIn(other, 3));
    victim.prewrite(victim.primary(), request -> request);
    new RawTransaction(client, victim.startTs(), victim.primary())
        .prewrite(keyIn(own, 6), request -> request);
    CompletableFuture<Timestamp> writer = commitGuarded(keyIn(own, 7), keyIn(own, 6));
    assertThatThrownBy(() -> writer.get(1, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);

    assertThat(victim.status().getLockTtl()).as("the victim is alive").isPositive();
    assertThat(victim.rollBack(victim.primary())).isEqualTo(NO_ERROR);
    admin.await(writer);
  }

  private CompletableFuture<Timestamp> commitGuarded(Bytes locked, Bytes guarded) {
    PessimisticTransaction writer = admin.await(admin.beginPessimistic());
    admin.await(
        writer.write(
            List.of(
                new KeyChange(KeyChange.Kind.DELETE, locked, Bytes.EMPTY),
                new KeyChange(KeyChange.Kind.DELETE, guarded, Bytes.EMPTY, true))));
    return writer.commit();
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
}

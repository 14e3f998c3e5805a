package io.arrowraft.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.rows.KeyedRow;
import io.arrowraft.rows.TableWriteBatch;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TableWriteBatchTest extends LockingReadFixture {
  private static final int[] MAIL = {1};

  private long requests() {
    return fixture.cluster.calls("KvPessimisticLock")
        + fixture.cluster.calls("KvBatchGet")
        + fixture.cluster.calls("KvGet");
  }

  @Test
  void updatesManyRowsAndTheirUniqueIndexWithThreeRequests() {
    PessimisticTransaction transaction = begin();
    TableWriteBatch batch = await(people.batch(transaction));
    List<Bytes> keys = LongStream.rangeClosed(1, 20).mapToObj(id -> people.rowKey(id)).toList();
    long before = requests();
    await(batch.lock(keys));
    for (Bytes key : keys) {
      KeyedRow row = batch.find(key).orElseThrow();
      batch.update(row, batch.changed(row, MAIL, new Object[] {"new " + row.values()[1]}));
    }
    await(batch.flush());
    assertThat(requests() - before).isEqualTo(3);
    await(transaction.commit());
    fixture.assertIndexesMatchRows();
  }

  @Test
  void findsRowsByUniqueKeyWithThePendingChangesApplied() {
    TableWriteBatch batch = await(people.batch(begin()));
    Bytes oldMail = batch.uniqueKey(batch.schema().index("by_mail"), List.of("m3"));
    Bytes newMail = batch.uniqueKey(batch.schema().index("by_mail"), List.of("new"));
    await(batch.lock(List.of(oldMail, newMail)));
    KeyedRow row = batch.find(oldMail).orElseThrow();
    assertThat(batch.find(newMail)).isEmpty();
    batch.update(row, batch.changed(row, MAIL, new Object[] {"new"}));
    assertThat(batch.find(oldMail)).isEmpty();
    assertThat(batch.find(newMail).map(KeyedRow::key))
        .contains(batch.uniqueKey(Optional.empty(), List.of(3L)));
  }

  @Test
  void aWriteAfterALockingReadSendsNoRequest() {
    PessimisticTransaction transaction = holding(3);
    long before = requests();
    await(people.update(transaction, set(3, "mail", "m3")));
    assertThat(requests()).isEqualTo(before);
  }

  @Test
  void aSkippedKeyIsNotRememberedAsMissing() {
    PessimisticTransaction holder = holding(3);
    PessimisticTransaction transaction = begin();
    assertThat(
            await(
                people.getAllForUpdate(
                    transaction, List.of(List.of(3L)), LockWaitPolicy.SKIP_LOCKED)))
        .isEmpty();
    await(holder.rollback());
    assertThat(await(people.getForUpdate(transaction, 3L))).isPresent();
  }
}

package io.arrowraft.catalog;

import static io.arrowraft.catalog.SchemaChangeFixture.PEOPLE;
import static io.arrowraft.catalog.SchemaChangeFixture.assertFails;
import static io.arrowraft.catalog.SchemaChangeFixture.person;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.kv.txn.Savepoint;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.rows.RowQuery;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatementTimestampTest extends LockingReadFixture {
  @Test
  void readsTheCommitsBeforeTheStatementAndTheTransactionsWrites() {
    PessimisticTransaction transaction = begin();
    await(people.autoCommit().insert(person(22, "m22", "c1")));
    TransactionalReader statement = await(transaction.latest());
    await(people.autoCommit().insert(person(29, "m29", "c1")));
    await(people.delete(transaction, 1L));

    assertThat(scan(transaction, city("c1"))).containsExactly(8L, 15L);
    assertThat(scan(statement, city("c1"))).containsExactly(8L, 15L, 22L);
    assertThat(scan(await(transaction.latest()), city("c1"))).containsExactly(8L, 15L, 22L, 29L);

    await(transaction.commit());
    assertFails(() -> scan(statement, ALL), ErrorCode.TRANSACTION_FINISHED);
  }

  @Test
  void findsOwnRowsByTheirCurrentIndexKeyAlthoughTheSnapshotHasAnOlderOne() {
    PessimisticTransaction transaction = begin();
    for (long id : List.of(1L, 8L, 15L)) {
      await(people.autoCommit().update(person(id, "new" + id, "moved")));
    }
    Savepoint before = transaction.savepoint();
    await(people.delete(transaction, 1L));
    await(people.update(transaction, set(8, "mail", "own")));
    await(people.update(transaction, set(15, "city", "own")));

    assertThat(scan(transaction, city("c1"))).isEmpty();
    assertThat(scan(transaction, city("moved"))).containsExactly(8L);
    assertThat(scan(transaction, RowQuery.byIndex("by_mail")))
        .containsExactlyInAnyOrderElementsOf(scan(transaction, ALL));
    assertThat(await(people.index("by_mail").get(transaction, "m1"))).isEmpty();
    assertThat(await(people.index("by_mail").get(transaction, "new15"))).isPresent();

    transaction.rollbackTo(before);
    assertThat(scan(transaction, city("c1"))).containsExactly(1L, 8L, 15L);
    assertThat(scan(transaction, city("moved"))).isEmpty();
  }

  @Test
  void doesNotWriteUnchangedIndexEntries() {
    PessimisticTransaction transaction = begin();
    await(people.upsert(transaction, person(1, "m1", "c1")));
    assertThat(fixture.cluster.locks()).isEqualTo(1);
    await(people.update(transaction, set(1, "mail", "other")));
    await(transaction.commit());
    fixture.assertIndexesMatchRows();
  }

  @Test
  void failsInsteadOfReadingATableThatWasTruncatedAfterTheStart() {
    PessimisticTransaction transaction = begin();
    assertThat(scan(await(transaction.latest()), ALL)).hasSize(20);
    fixture.finish(fixture.tables.alter().truncate(PEOPLE));

    assertFails(() -> scan(await(transaction.latest()), ALL), ErrorCode.SCHEMA_CHANGED);
    assertFails(
        () -> await(lock(transaction, ALL, 1, LockWaitPolicy.WAIT)), ErrorCode.SCHEMA_CHANGED);
    assertThat(scan(transaction, ALL)).hasSize(20);
  }

  @Test
  void failsInsteadOfReadingAnIndexThatWasDroppedAfterTheStart() {
    PessimisticTransaction transaction = begin();
    fixture.finish(fixture.tables.alter().dropIndex(PEOPLE, "by_city"));
    await(people.autoCommit().insert(person(22, "m22", "c1")));

    assertFails(() -> scan(await(transaction.latest()), city("c1")), ErrorCode.SCHEMA_CHANGED);
  }

  @Test
  void keepsReadingAfterTheSchemaLeaseHasExpired() {
    PessimisticTransaction transaction = holding(1);
    fixture.world.advance(Duration.ofMinutes(1));
    await(people.autoCommit().delete(2L));

    assertThat(scan(await(transaction.latest()), ALL)).hasSize(19);
  }

  @Test
  void cannotCommitOnceGarbageCollectionHasPassedTheStart() {
    PessimisticTransaction transaction = begin();
    await(people.update(transaction, set(1, "city", "new")));
    await(people.autoCommit().delete(2L));
    fixture.cluster.collect(await(fixture.client.timestamp()));

    assertThat(scan(await(transaction.latest()), ALL)).hasSize(19);
    assertFails(() -> await(transaction.commit()), ErrorCode.TIMESTAMP_TOO_OLD);
    assertThat(scan(fixture.snapshot(), city("new"))).isEmpty();
  }
}

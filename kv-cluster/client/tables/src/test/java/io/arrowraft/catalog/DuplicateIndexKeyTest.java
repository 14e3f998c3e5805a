package io.arrowraft.catalog;

import static io.arrowraft.catalog.SchemaChangeFixture.BY_MAIL;
import static io.arrowraft.catalog.SchemaChangeFixture.PEOPLE;
import static io.arrowraft.catalog.SchemaChangeFixture.assertFails;
import static io.arrowraft.catalog.SchemaChangeFixture.person;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.change.JobProgress;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.SchemaState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests two rows that have the same key in a unique index that is still being built. The index
 * entry points to one row and must survive changes to the other row.
 */
class DuplicateIndexKeyTest {
  private static final int ROWS = 6000;
  private static final long FIRST = 1;
  private static final long LAST = ROWS;

  private final SchemaChangeFixture fixture = new SchemaChangeFixture();
  private final VirtualWorld world = fixture.world;

  /** The ways in which the last row can stop sharing its index key with the first row. */
  private enum Removal {
    DELETE,
    UPDATE,
    UPSERT,
    TO_NULL;

    CompletableFuture<?> in(WritableTransaction transaction, TableHandle people) {
      return switch (this) {
        case DELETE -> people.delete(transaction, LAST);
        case UPDATE -> people.update(transaction, mail(LAST, "own"));
        case UPSERT -> people.upsert(transaction, person(LAST, "own", "Ulm"));
        case TO_NULL -> people.update(transaction, mail(LAST, null));
      };
    }
  }

  @ParameterizedTest
  @EnumSource
  void keepsEntryOfRemainingDuplicateInOptimisticTransaction(Removal removal) {
    TableHandle people = withDuplicates();
    SchemaJob job = beginBackfill();
    commitOptimistic(transaction -> removal.in(transaction, people));
    assertFirstRowHasTheEntry(job);
  }

  @ParameterizedTest
  @EnumSource
  void keepsEntryOfRemainingDuplicateInPessimisticTransaction(Removal removal) {
    TableHandle people = withDuplicates();
    SchemaJob job = beginBackfill();
    commitPessimistic(transaction -> removal.in(transaction, people));
    assertFirstRowHasTheEntry(job);
  }

  /**
   * The backfill has reached the first row but not the last, so the index does not yet show that
   * the last row's value is in use.
   */
  @Test
  void swapsUniqueValuesOfTwoRowsDuringBackfillInOptimisticTransaction() {
    TableHandle people = fixture.people(ROWS);
    SchemaJob job = beginBackfill();
    commitOptimistic(transaction -> move(transaction, people));
    world.await(job.done());
    fixture.assertIndexesMatchRows();
  }

  @Test
  void swapsUniqueValuesOfTwoRowsDuringBackfillInPessimisticTransaction() {
    TableHandle people = fixture.people(ROWS);
    SchemaJob job = beginBackfill();
    commitPessimistic(transaction -> move(transaction, people));
    world.await(job.done());
    fixture.assertIndexesMatchRows();
  }

  private static CompletableFuture<?> move(WritableTransaction transaction, TableHandle people) {
    return people
        .update(transaction, mail(FIRST, "m" + LAST))
        .thenCompose(done -> people.update(transaction, mail(LAST, "m" + FIRST)));
  }

  private static Row mail(long id, String mail) {
    return Row.builder().set("id", id).set("mail", mail).build();
  }

  private interface Work {
    CompletableFuture<?> in(WritableTransaction transaction);
  }

  private void commitOptimistic(Work work) {
    commit(world.await(fixture.client.begin()), work);
  }

  private void commitPessimistic(Work work) {
    commit(world.await(fixture.client.beginPessimistic()), work);
  }

  private void commit(WritableTransaction transaction, Work work) {
    world.await(work.in(transaction));
    world.await(transaction.commit());
  }

  private TableHandle withDuplicates() {
    TableHandle people = fixture.people(ROWS);
    world.await(people.autoCommit().upsert(person(LAST, "m" + FIRST, "x")));
    return people;
  }

  /** Starts building the index and waits until the first rows have been backfilled. */
  private SchemaJob beginBackfill() {
    SchemaJob job = world.await(fixture.tables.alter().addIndex(PEOPLE, BY_MAIL));
    JobProgress progress = world.await(job.progress());
    while (progress.state() != SchemaState.BACKFILL || progress.rowsDone() < FIRST) {
      world.advance(Duration.ofMillis(1));
      progress = world.await(job.progress());
    }
    assertThat(progress.rowsDone()).isLessThan(ROWS - 1);
    return job;
  }

  private void assertFirstRowHasTheEntry(SchemaJob job) {
    world.await(job.done());
    fixture.assertIndexesMatchRows();
    TableHandle now = fixture.reopened();
    assertThat(world.await(now.index("by_mail").get(fixture.snapshot(), "m" + FIRST)))
        .hasValueSatisfying(row -> assertThat(row.getLong("id")).isEqualTo(FIRST));
    assertFails(
        () -> world.await(now.autoCommit().insert(person(ROWS + 1, "m" + FIRST, "x"))),
        ErrorCode.KEY_EXISTS,
        "by_mail");
  }
}

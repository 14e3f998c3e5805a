package io.arrowraft.catalog;

import static io.arrowraft.catalog.SchemaChangeFixture.assertFails;
import static io.arrowraft.catalog.SchemaChangeFixture.person;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrimaryKeyUpdateTest extends LockingReadFixture {
  private WritableTransaction begin(boolean pessimistic) {
    return pessimistic ? begin() : await(fixture.client.begin());
  }

  private CompletableFuture<Boolean> move(WritableTransaction transaction, long from, long to) {
    return people.update(transaction, List.of(from), Row.builder().set("id", to).build());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void movesTheRowAndItsIndexEntries(boolean pessimistic) {
    WritableTransaction transaction = begin(pessimistic);
    assertThat(await(move(transaction, 1, 100))).isTrue();
    assertThat(await(move(transaction, 1, 101))).isFalse();
    assertThat(scan(transaction, city("c1"))).containsExactly(8L, 15L, 100L);
    await(transaction.commit());

    assertThat(await(people.get(fixture.snapshot(), 1L))).isEmpty();
    assertThat(await(people.index("by_mail").get(fixture.snapshot(), "m1")))
        .contains(person(100, "m1", "c1"));
    fixture.assertIndexesMatchRows();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void swapsTwoKeysThroughAThirdOne(boolean pessimistic) {
    WritableTransaction transaction = begin(pessimistic);
    await(move(transaction, 1, 100));
    await(move(transaction, 2, 1));
    await(move(transaction, 100, 2));
    await(transaction.commit());

    assertThat(await(people.get(fixture.snapshot(), 1L))).contains(person(1, "m2", "c2"));
    assertThat(await(people.get(fixture.snapshot(), 2L))).contains(person(2, "m1", "c1"));
    assertThat(scan(fixture.snapshot(), ALL)).hasSize(20);
    fixture.assertIndexesMatchRows();
  }

  @Test
  void leavesThePessimisticTransactionUnchangedIfAKeyIsTaken() {
    PessimisticTransaction transaction = holding(3);
    assertFails(() -> await(move(transaction, 1, 2)), ErrorCode.KEY_EXISTS, "shop.people");
    assertThatThrownBy(() -> await(move(transaction, 1, 3)))
        .isInstanceOfSatisfying(
            InvalidRequestException.class,
            failure -> assertThat(failure.table()).contains("shop.people"));
    assertFails(
        () -> await(people.update(transaction, List.of(1L), person(100, "m2", "c1"))),
        ErrorCode.KEY_EXISTS,
        "by_mail");
    await(transaction.commit());

    assertThat(await(people.get(fixture.snapshot(), 1L))).contains(person(1, "m1", "c1"));
    assertThat(scan(fixture.snapshot(), ALL)).hasSize(20);
    fixture.assertIndexesMatchRows();
  }

  @Test
  void failsTheOptimisticCommitIfTheNewKeyIsTaken() {
    WritableTransaction transaction = begin(false);
    await(move(transaction, 1, 2));
    assertFails(() -> await(transaction.commit()), ErrorCode.KEY_EXISTS, "shop.people");
    assertThat(scan(fixture.snapshot(), ALL)).hasSize(20);
  }

  @Test
  void doesNotGenerateAKeyThatARowWasMovedTo() {
    await(
        fixture.tables.createTable(
            TableDefinition.named("shop.notes")
                .required("id", DataType.BIGINT)
                .column("text", DataType.STRING)
                .primaryKey("id")
                .autoIncrement()
                .build()));
    TableHandle notes = await(fixture.tables.open("shop.notes"));
    Row note = Row.builder().set("text", "a").build();
    long id = await(notes.autoCommit().insert(note)).getLong("id");

    await(fixture.client.retrying(tx -> notes.update(tx, List.of(id), note.with("id", id + 1))));
    assertThat(await(notes.autoCommit().insert(note)).getLong("id")).isGreaterThan(id + 1);
  }
}

package io.arrowraft.catalog;

import static io.arrowraft.catalog.SchemaChangeFixture.assertFails;
import static io.arrowraft.catalog.SchemaChangeFixture.person;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.kv.txn.TransactionalReader;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class IndexLookupsTest extends LockingReadFixture {
  private List<List<Long>> getAll(TransactionalReader reader, String index, String... values) {
    List<List<String>> keys = Arrays.stream(values).map(value -> Arrays.asList(value)).toList();
    return await(people.index(index).getAll(reader, keys)).stream().map(rows -> ids(rows)).toList();
  }

  @Test
  void readsUniqueKeysWithOneRequestForTheEntriesAndOneForTheRows() {
    TransactionalReader snapshot = fixture.snapshot();
    scan(snapshot, ALL);
    long before = fixture.cluster.calls("KvBatchGet");

    assertThat(getAll(snapshot, "by_mail", "m9", "missing", "m2", "m9"))
        .containsExactly(List.of(9L), List.of(), List.of(2L), List.of(9L));
    assertThat(fixture.cluster.calls("KvBatchGet") - before).isEqualTo(2);
  }

  @Test
  void scansOtherKeysConcurrentlyAndReadsTheRowsInOneBatch() {
    TransactionalReader snapshot = fixture.snapshot();
    scan(snapshot, ALL);
    String[] cities = IntStream.range(0, 300).mapToObj(i -> "c" + i).toArray(String[]::new);
    long batches = fixture.cluster.calls("KvBatchGet");
    long start = fixture.world.nanos();

    List<List<Long>> found = getAll(snapshot, "by_city", cities);

    assertThat(found).hasSize(300).startsWith(List.of(7L, 14L), List.of(1L, 8L, 15L));
    assertThat(found.stream().mapToInt(List::size).sum()).isEqualTo(20);
    assertThat(fixture.cluster.calls("KvBatchGet") - batches).isEqualTo(1);
    // In virtual time, a round trip takes about 2 ms.
    assertThat(Duration.ofNanos(fixture.world.nanos() - start)).isLessThan(Duration.ofMillis(30));
  }

  @Test
  void findsNullsAndTheTransactionsOwnWrites() {
    PessimisticTransaction transaction = begin();
    await(people.insertAll(transaction, List.of(person(30, null, "c1"), person(31, null, "c1"))));
    await(people.delete(transaction, 8L));

    assertThat(getAll(transaction, "by_mail", null, "m8", "m1"))
        .containsExactly(List.of(30L, 31L), List.of(), List.of(1L));
    assertThat(getAll(transaction, "by_city", "c1")).containsExactly(List.of(1L, 15L, 30L, 31L));
    assertThat(getAll(transaction, "by_city")).isEmpty();
  }

  @Test
  void rejectsAKeyWithTooManyValues() {
    assertFails(
        () -> await(people.index("by_mail").getAll(fixture.snapshot(), List.of(List.of("a", "b")))),
        ErrorCode.INVALID_ARGUMENT,
        "by_mail");
  }
}

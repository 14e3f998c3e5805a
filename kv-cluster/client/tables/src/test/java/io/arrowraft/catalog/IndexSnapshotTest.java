package io.arrowraft.catalog;

import static io.arrowraft.catalog.SchemaChangeFixture.person;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.LockConflictException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.Savepoint;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.rows.RowPage;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.StoredRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares every kind of index read with a table scan, in a transaction whose random writes
 * alternate with the commits of other transactions.
 */
class IndexSnapshotTest extends LockingReadFixture {
  private static final int IDS = 8;
  private static final List<String> MAILS = List.of("m1", "m2", "m3", "m4", "m5", "m6", "n");
  private static final List<String> CITIES = List.of("c1", "c2", "c3");

  static IntStream seeds() {
    return IntStream.range(0, 8);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void indexReadsEqualTheFilteredTableScan(int seed) {
    Random random = new Random(31L * seed);
    WritableTransaction transaction = seed % 4 == 3 ? await(fixture.client.begin()) : begin();
    List<TransactionalReader> readers = new ArrayList<>(List.of(transaction));
    Savepoint start = transaction.savepoint();
    for (int step = 0; step < 24; step++) {
      if (step < 8 || random.nextBoolean()) {
        commitChange(random);
      } else if (random.nextInt(12) == 0) {
        transaction.rollbackTo(start);
      } else {
        change(transaction, random);
        for (TransactionalReader reader : readers) {
          compare(reader, "by_mail", "mail", MAILS, random);
          compare(reader, "by_city", "city", CITIES, random);
        }
      }
      if (step == 4) {
        readers.add(await(transaction.latest()));
      }
    }
  }

  private void commitChange(Random random) {
    WritableTransaction other = begin();
    other.setLockTimeout(Duration.ZERO);
    try {
      change(other, random);
      await(other.commit());
    } catch (LockConflictException locked) {
      await(other.rollback());
    }
  }

  private void change(WritableTransaction transaction, Random random) {
    long id = 1L + random.nextInt(IDS);
    String mail = random.nextInt(8) == 0 ? null : MAILS.get(random.nextInt(MAILS.size()));
    String city = CITIES.get(random.nextInt(CITIES.size()));
    // An optimistic transaction would accept the duplicate, and then fail to commit.
    if (transaction instanceof OptimisticTransaction
        && await(people.scan(transaction, ALL, 100)).rows().stream()
            .anyMatch(row -> Objects.equals(mail, valueOf(row, "mail")))) {
      return;
    }
    try {
      switch (random.nextInt(5)) {
        case 0 -> await(people.delete(transaction, id));
        case 1 -> await(people.update(transaction, set(id, "city", city)));
        default -> await(people.upsert(transaction, person(id, mail, city)));
      }
    } catch (InvalidRequestException rejected) {
      assertThat(rejected.code()).isEqualTo(ErrorCode.KEY_EXISTS);
    }
  }

  private void compare(
      TransactionalReader reader, String index, String column, List<String> values, Random random) {
    List<StoredRow> table = await(people.scan(reader, ALL, 100)).rows();
    for (boolean descending : List.of(false, true)) {
      List<StoredRow> scanned =
          inPages(reader, RowQuery.byIndex(index).descending(descending), 1 + random.nextInt(4));
      Comparator<String> order = Comparator.nullsFirst(Comparator.<String>naturalOrder());
      assertThat(ids(scanned)).containsExactlyInAnyOrderElementsOf(ids(table));
      assertThat(scanned.stream().map(row -> valueOf(row, column)).toList())
          .isSortedAccordingTo(descending ? order.reversed() : order);
    }
    List<List<StoredRow>> groups =
        await(people.index(index).getAll(reader, values.stream().map(List::of).toList()));
    for (int i = 0; i < values.size(); i++) {
      String value = values.get(i);
      List<Long> expected =
          ids(table.stream().filter(row -> value.equals(valueOf(row, column))).toList());
      assertThat(ids(groups.get(i))).containsExactlyInAnyOrderElementsOf(expected);
      assertThat(ids(inPages(reader, RowQuery.byIndex(index).prefix(value), 1)))
          .containsExactlyInAnyOrderElementsOf(expected);
      if (index.equals("by_mail")) {
        assertThat(await(people.index(index).get(reader, value)).map(row -> row.getLong("id")))
            .isEqualTo(ids(groups.get(i)).stream().findFirst());
      }
    }
  }

  private List<StoredRow> inPages(TransactionalReader reader, RowQuery query, int limit) {
    List<StoredRow> rows = new ArrayList<>();
    Optional<Bytes> next = Optional.empty();
    do {
      RowPage page = await(people.scan(reader, query.continuedAt(next), limit));
      assertThat(page.rows()).hasSizeLessThanOrEqualTo(Math.max(2, limit));
      rows.addAll(page.rows());
      next = page.continuation();
    } while (next.isPresent());
    return rows;
  }

  private static String valueOf(StoredRow row, String column) {
    return (String) row.row().get(column);
  }
}

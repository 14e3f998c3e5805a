package io.arrowraft.catalog;

import io.arrowraft.client.data.Row;
import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.rows.RowPage;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.StoredRow;
import io.arrowraft.rows.TableHandle;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Base class for tests of pessimistic transactions on 20 people with two indexes. */
abstract class LockingReadFixture {
  static final RowQuery ALL = RowQuery.all();

  final SchemaChangeFixture fixture = new SchemaChangeFixture();
  final TableHandle people =
      fixture.people(20, SchemaChangeFixture.BY_MAIL, SchemaChangeFixture.BY_CITY);

  <T> T await(CompletableFuture<T> future) {
    return fixture.world.await(future);
  }

  PessimisticTransaction begin() {
    return await(fixture.client.beginPessimistic());
  }

  /** Returns a transaction that holds the locks of the given rows. */
  PessimisticTransaction holding(long... ids) {
    PessimisticTransaction holder = begin();
    for (long id : ids) {
      await(people.getForUpdate(holder, id));
    }
    return holder;
  }

  CompletableFuture<RowPage> lock(
      PessimisticTransaction transaction, RowQuery query, int limit, LockWaitPolicy wait) {
    return people.scanForUpdate(transaction, query, row -> true, limit, wait);
  }

  /** Returns the ids of the rows that no transaction has locked. */
  List<Long> unlocked() {
    PessimisticTransaction probe = begin();
    List<Long> ids = ids(await(lock(probe, ALL, 100, LockWaitPolicy.SKIP_LOCKED)));
    await(probe.rollback());
    return ids;
  }

  List<Long> scan(TransactionalReader reader, RowQuery query) {
    return ids(await(people.scan(reader, query, 100)));
  }

  static RowQuery city(String city) {
    return RowQuery.byIndex("by_city").prefix(city);
  }

  static Row set(long id, String column, Object value) {
    return Row.builder().set("id", id).set(column, value).build();
  }

  static List<Long> ids(RowPage page) {
    return ids(page.rows());
  }

  static List<Long> ids(List<StoredRow> rows) {
    return rows.stream().map(row -> row.row().getLong("id")).toList();
  }
}

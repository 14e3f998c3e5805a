package io.arrowraft.embedded.api;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.Database;
import io.arrowraft.client.RawKeys;
import io.arrowraft.client.Snapshot;
import io.arrowraft.client.Table;
import io.arrowraft.client.Transaction;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.options.TransactionOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.table.DataType;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DatabaseTest extends ApiTestBase {
  private static final Item PEN = new Item("pen", 10, 2);

  @Test
  void rejectsDirectWritesOfCatalogAndTableKeys() {
    Bytes value = Bytes.ofUtf8("value");
    Bytes row = Bytes.wrap(TableKeys.rowKey(items().schema().tableId(), 1));
    try (Transaction tx = db.begin()) {
      for (Bytes key : List.of(MetaKeys.user("root"), row)) {
        assertFails(() -> tx.put(key, value), ErrorCode.INVALID_ARGUMENT);
        assertFails(() -> tx.insert(key, value), ErrorCode.INVALID_ARGUMENT);
        assertFails(() -> tx.delete(key), ErrorCode.INVALID_ARGUMENT);
      }
      tx.put(Bytes.ofUtf8("m/application"), value);
      tx.put(Bytes.ofUtf8("ticket/1234567"), value);
    }
  }

  @Test
  void runRetriesBodyAfterConflict() {
    Table<Item> items = items();
    items.insert(PEN);
    AtomicInteger attempts = new AtomicInteger();
    int left =
        db.call(
            tx -> {
              Item item = items.getForUpdate(tx, "pen").orElseThrow();
              if (attempts.incrementAndGet() == 1) {
                try (Transaction other = db.begin()) {
                  items.update(other, PEN.withStock(5));
                  other.commit();
                }
              }
              items.update(tx, item.withStock(item.stock() - 1));
              return item.stock() - 1;
            });
    assertThat(attempts).hasValue(2);
    assertThat(left).isEqualTo(4);
    assertThat(items.get("pen")).contains(PEN.withStock(4));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rollsBackOnExceptionAndOnClose(boolean pessimistic) {
    Table<Item> items = items();
    RuntimeException own = new IllegalStateException("out of stock");
    assertThatThrownBy(
            () ->
                db.run(
                    options(pessimistic),
                    tx -> {
                      items.insert(tx, PEN);
                      throw own;
                    }))
        .isSameAs(own);
    try (Transaction tx = db.begin(options(pessimistic))) {
      items.insert(tx, PEN);
      assertThat(items.get(tx, "pen")).contains(PEN);
    }
    assertThat(items.scan().list()).isEmpty();
    assertThat(items.insertIfAbsent(PEN)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commitsWritesBeforeSavepointAndReportsOutcome(boolean pessimistic) {
    Table<Item> items = items();
    try (Transaction tx = db.begin(options(pessimistic))) {
      items.insert(tx, PEN);
      Transaction.Savepoint savepoint = tx.savepoint();
      items.insert(tx, new Item("ink", 1, 1));
      tx.rollbackTo(savepoint);
      assertFails(() -> items.insert(tx, PEN), ErrorCode.KEY_EXISTS);
      Timestamp committed = tx.commit();
      assertThat(tx.outcome()).contains(committed);
      assertFails(() -> items.get(tx, "pen"), ErrorCode.TRANSACTION_FINISHED);
    }
    assertThat(items.scan().list()).containsExactly(PEN);
  }

  @Test
  void rejectsCommitInRetriedBodyAndTransactionOfOtherConnection() {
    assertFails(() -> db.run(Transaction::commit), ErrorCode.INVALID_ARGUMENT, "Database.begin");
    Table<Item> items = items();
    try (Database other = cluster.connect()) {
      assertFails(
          () -> other.run(tx -> items.insert(tx, PEN)), ErrorCode.INVALID_ARGUMENT, "connections");
    }
  }

  @Test
  void rejectsWriteThatOmitsEnclosingTransaction() {
    Table<Item> items = items();
    assertFails(
        () -> db.run(tx -> items.insert(PEN)), ErrorCode.INVALID_ARGUMENT, "enclosing transaction");
    assertThat(items.insertIfAbsent(PEN)).isTrue();
    assertThat(items.delete(PEN)).isTrue();
    assertThat(items.delete(PEN)).isFalse();
  }

  @Test
  void interruptBeforeCommitChangesNothingAndKeepsFlag() {
    Table<Item> items = items();
    assertThatThrownBy(
            () ->
                db.run(
                    TransactionOptions.pessimistic(),
                    tx -> {
                      items.insert(tx, PEN);
                      Thread.currentThread().interrupt();
                    }))
        .isInstanceOf(CancellationException.class);
    assertThatThrownBy(() -> db.raw().put(bytes("never"), bytes("1")))
        .isInstanceOf(CancellationException.class);
    assertThat(Thread.interrupted()).isTrue();
    assertThat(items.get("pen")).isEmpty();
    assertThat(db.raw().get(bytes("never"))).isEmpty();
  }

  @Test
  void interruptDuringLockWaitRollsTransactionBack() throws Exception {
    Bytes key = bytes("locked");
    try (Transaction holder = db.begin(TransactionOptions.pessimistic());
        Transaction waiter = db.begin(TransactionOptions.pessimistic())) {
      holder.put(key, bytes("1"));
      assertThat(interruptedWhileWaiting(() -> waiter.put(key, bytes("2"))))
          .isInstanceOf(CancellationException.class);
      assertFails(waiter::commit, ErrorCode.TRANSACTION_FINISHED);
    }
  }

  @Test
  void interruptDuringCommitReportsUnknownOutcome() throws Exception {
    Bytes key = bytes("contended");
    try (Transaction holder = db.begin(TransactionOptions.pessimistic());
        Transaction waiter = db.begin()) {
      holder.getForUpdate(key);
      waiter.put(key, bytes("2"));
      Throwable failure = interruptedWhileWaiting(waiter::commit);
      assertFails(
          () -> {
            throw failure;
          },
          ErrorCode.OUTCOME_UNKNOWN);
    }
  }

  /**
   * Runs a call that blocks on a lock in another thread, interrupts it, and returns its failure.
   */
  private static Throwable interruptedWhileWaiting(Runnable call) throws InterruptedException {
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    Thread thread = new Thread(call);
    thread.setUncaughtExceptionHandler((failed, cause) -> failure.complete(cause));
    thread.start();
    await("the call to block")
        .until(() -> !thread.isAlive() || thread.getState() == Thread.State.TIMED_WAITING);
    thread.interrupt();
    thread.join();
    return failure.getNow(null);
  }

  @Test
  void lockTimeoutLimitsWait() {
    Table<Item> items = items();
    try (Transaction holder = db.begin(TransactionOptions.pessimistic());
        Transaction waiter =
            db.begin(TransactionOptions.pessimistic().withLockTimeout(Duration.ofMillis(20)))) {
      items.insert(holder, PEN);
      assertFails(() -> items.getForUpdate(waiter, "pen"), ErrorCode.LOCK_WAIT_TIMEOUT);
    }
  }

  @Test
  void readsEarlierSnapshotAndRejectsFutureOne() {
    Table<Item> items = items();
    items.insert(PEN);
    Timestamp before = db.snapshot().timestamp();
    assertThat(items.delete("pen")).isTrue();
    Snapshot old = db.snapshotAt(before);
    try (Snapshot.Pin pin = old.pin()) {
      assertThat(items.getAll(old, List.of("pen", "ink"))).containsExactly(PEN);
    }
    assertThat(items.get("pen")).isEmpty();
    Instant tomorrow = Instant.ofEpochMilli(before.physicalMillis()).plus(Duration.ofDays(1));
    assertFails(() -> db.snapshotAt(tomorrow), ErrorCode.INVALID_ARGUMENT, tomorrow.toString());
  }

  @Test
  void openTableFollowsSchemaChangesOfOtherClient() {
    Table<Item> items = items();
    items.insert(PEN);
    try (Database other = cluster.connect()) {
      other.catalog().addColumn(name, "note", DataType.STRING);
      record Note(String sku, String note) {}
      assertThat(items.as(Note.class).get("pen")).contains(new Note("pen", null));
      other.catalog().addUniqueIndex(name, "by_stock", "stock");
      assertThat(items.index("by_stock").get(10)).contains(PEN);
      assertThat(items.schema().column("note")).isPresent();
      other.catalog().renameColumn(name, "price", "cost");
      assertFails(() -> items.get("pen"), ErrorCode.RECORD_MISMATCH, "price");
      assertThat(other.catalog().tables("api")).contains(name);
      assertThat(other.catalog().dropTableIfExists(name)).isTrue();
      assertThat(other.catalog().dropTableIfExists(name)).isFalse();
      assertThat(other.catalog().dropTableIfExists("nowhere.t")).isFalse();
    }
  }

  @Test
  void readsAndWritesRawAndTransactionalKeys() {
    RawKeys raw = db.raw();
    assertThat(raw.putIfAbsent(bytes("k/1"), bytes("ä")).swapped()).isTrue();
    assertThat(raw.compareAndSwap(bytes("k/1"), bytes("x"), bytes("y")).previous().orElseThrow())
        .extracting(Bytes::toUtf8)
        .isEqualTo("ä");
    raw.putAll(Map.of(bytes("k/2"), bytes("b"), bytes("l"), bytes("c")));
    db.run(tx -> tx.put(bytes("k/3"), bytes("c")));
    assertThat(raw.scanPrefix(bytes("k/")).descending().list())
        .extracting(KeyValue::key)
        .containsExactly(bytes("k/2"), bytes("k/1"));
    assertThat(db.snapshot().scanPrefix(bytes("k/")).list())
        .containsExactly(new KeyValue(bytes("k/3"), bytes("c")));
  }

  @Test
  void closedDatabaseRejectsCalls() {
    Database closed = cluster.connect();
    closed.close();
    closed.close();
    assertFails(closed::snapshot, ErrorCode.CLIENT_CLOSED);
    assertFails(() -> closed.run(tx -> {}), ErrorCode.CLIENT_CLOSED);
  }

  private static TransactionOptions options(boolean pessimistic) {
    return pessimistic ? TransactionOptions.pessimistic() : TransactionOptions.optimistic();
  }

  private static Bytes bytes(String text) {
    return Bytes.ofUtf8(text);
  }
}

package io.arrowraft.simulation.workload;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.DistributedTransaction;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TaskWriteSet;
import io.arrowraft.runtime.Async;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Statements that insert and delete rows with a unique column, as a distributed transaction whose
 * rows move between tasks from one attempt to the next.
 *
 * <p>A row is two keys that point to each other: {@code moving/3/row/1} and {@code
 * moving/3/unique/4}. Each statement is compared with a model that applies only the statement's own
 * changes to its snapshot: it must fail if the model finds a duplicate key, and otherwise commit
 * exactly the model's values for every key that any attempt has written.
 */
final class MovingRows {
  private static final KeyRange ALL = KeyRange.prefix(Bytes.ofUtf8("moving/").unsafeArray());
  private static final int TABLES = 8;
  private static final int VALUES = 6;
  private static final int TASKS = 3;
  private static final int RETRIES_MAX = 2;
  private static final int PAGE = 64;
  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private final List<String> violations = new ArrayList<>();

  private record Change(boolean deletes, Bytes row, Bytes unique) {}

  List<String> violations() {
    return violations;
  }

  CompletableFuture<Void> runStatement(AsyncClient client, RandomGenerator random) {
    // The statement uses random numbers as its requests complete, so it must not share the client's
    // generator.
    Random own = new Random(random.nextLong());
    String table = "moving/" + own.nextInt(TABLES) + "/";
    KeyRange range = KeyRange.prefix(Bytes.ofUtf8(table).unsafeArray());
    return client
        .timestamp()
        .thenCompose(
            start ->
                read(client, start, range)
                    .thenCompose(
                        before -> new Statement(client, own, table, range, before).run(start)));
  }

  /** Checks that rows and unique entries point to each other. */
  CompletableFuture<Void> readAll(AsyncClient client) {
    return client
        .timestamp()
        .thenCompose(now -> read(client, now, ALL))
        .thenAccept(
            stored ->
                stored.forEach(
                    (key, other) -> {
                      if (!key.equals(stored.get(other))) {
                        violations.add(
                            key + " points to " + other + ", which points to " + stored.get(other));
                      }
                    }));
  }

  private static CompletableFuture<SortedMap<Bytes, Bytes>> read(
      AsyncClient client, Timestamp timestamp, KeyRange range) {
    return Scans.all(client.snapshotAt(timestamp), range.start(), range.end(), PAGE)
        .thenApply(
            pairs -> {
              SortedMap<Bytes, Bytes> stored = new TreeMap<>();
              for (KeyValue pair : pairs) {
                stored.put(pair.key(), pair.value());
              }
              return stored;
            });
  }

  private static boolean isKeyExists(Throwable failure) {
    return Async.cause(failure) instanceof ArrowraftException known
        && known.code() == ErrorCode.KEY_EXISTS;
  }

  private final class Statement {
    private final AsyncClient client;
    private final Random random;
    private final String table;
    private final KeyRange range;
    private final SortedMap<Bytes, Bytes> before;

    /**
     * Whether the statement only inserts rows. Such a statement relies on the stores to check for
     * existing keys, as the Spark connector does.
     */
    private final boolean appends;

    private final List<Change> changes = new ArrayList<>();
    private final SortedSet<Bytes> written = new TreeSet<>();
    private DistributedTransaction transaction;
    private long attempts;

    /**
     * Whether any task attempt was abandoned or any delete was repeated. In either case a valid
     * statement may fail with a duplicate key error.
     */
    private boolean disturbed;

    Statement(
        AsyncClient client,
        Random random,
        String table,
        KeyRange range,
        SortedMap<Bytes, Bytes> before) {
      this.client = client;
      this.random = random;
      this.table = table;
      this.range = range;
      this.before = before;
      this.appends = random.nextInt(3) == 0;
      for (int count = random.nextInt(1, 4); count > 0; count--) {
        changes.add(drawChange());
      }
    }

    private Change drawChange() {
      Bytes row = Bytes.ofUtf8(table + "row/" + random.nextInt(VALUES));
      return !appends && before.containsKey(row) && random.nextInt(4) > 0
          ? new Change(true, row, before.get(row))
          : new Change(false, row, Bytes.ofUtf8(table + "unique/" + random.nextInt(VALUES)));
    }

    /**
     * Returns the expected table after the statement, or empty if there would be a duplicate key.
     */
    private Optional<Map<Bytes, Bytes>> expected() {
      Map<Bytes, Bytes> after = new TreeMap<>(before);
      for (Change change : changes) {
        if (change.deletes()) {
          after.remove(change.row());
          after.remove(change.unique());
        }
      }
      for (Change change : changes) {
        if (!change.deletes()
            && (after.put(change.row(), change.unique()) != null
                || after.put(change.unique(), change.row()) != null)) {
          return Optional.empty();
        }
      }
      return Optional.of(after);
    }

    CompletableFuture<Void> run(Timestamp start) {
      return client
          .beginDistributed(start, TASKS, List.of(range))
          .thenCompose(this::writeAndCommit);
    }

    private CompletableFuture<Void> writeAndCommit(DistributedTransaction begun) {
      transaction = begun;
      begun.keepAlive();
      return runTasks()
          .thenCompose(finished -> begun.commit())
          .thenCompose(this::checkCommitted)
          .exceptionallyCompose(this::failed);
    }

    private CompletableFuture<Void> runTasks() {
      List<List<Change>> byTask = new ArrayList<>();
      for (int task = 0; task < TASKS; task++) {
        byTask.add(new ArrayList<>());
      }
      changes.forEach(change -> byTask.get(random.nextInt(TASKS)).add(change));
      disturbed = changes.stream().distinct().count() < changes.size();
      List<CompletableFuture<Void>> tasks = new ArrayList<>();
      for (int task = 0; task < TASKS; task++) {
        int index = task;
        CompletableFuture<Void> turn =
            task > 0 && random.nextBoolean() ? tasks.get(task - 1) : DONE;
        tasks.add(
            turn.thenCompose(started -> abandonAttempts(index))
                .thenCompose(abandoned -> finish(index, byTask.get(index), RETRIES_MAX)));
      }
      return CompletableFuture.allOf(tasks.toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Runs a random number of attempts that never finish. They write changes of any task, or
     * unrelated ones, and may leave requests in flight.
     */
    private CompletableFuture<Void> abandonAttempts(int task) {
      if (random.nextInt(100) >= 40) {
        return DONE;
      }
      disturbed = true;
      List<Change> moved = new ArrayList<>();
      for (int count = random.nextInt(1, 3); count > 0; count--) {
        moved.add(
            random.nextInt(4) == 0 ? drawChange() : changes.get(random.nextInt(changes.size())));
      }
      return transaction
          .writeSet(task, attempts++)
          .thenCompose(
              share -> {
                // Spark ignores the outcome of an abandoned attempt, and so does this workload.
                CompletableFuture<Void> sent =
                    DONE.thenCompose(now -> write(share, moved)).exceptionally(ignored -> null);
                return switch (random.nextInt(3)) {
                  case 0 -> DONE;
                  case 1 -> sent;
                  default -> share.abandon();
                };
              })
          .thenCompose(abandoned -> abandonAttempts(task));
    }

    private CompletableFuture<Void> finish(int task, List<Change> own, int retriesLeft) {
      return transaction
          .writeSet(task, attempts++)
          .thenCompose(share -> write(share, own).thenCompose(sent -> share.finish()))
          .exceptionallyCompose(
              failure ->
                  retriesLeft > 0 && isKeyExists(failure)
                      ? finish(task, own, retriesLeft - 1)
                      : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Void> write(TaskWriteSet share, List<Change> some) {
      OptimisticTransaction part = share.part();
      List<Bytes> keys = new ArrayList<>();
      for (Change change : some) {
        keys.addAll(List.of(change.row(), change.unique()));
        if (change.deletes()) {
          part.delete(change.row());
          part.delete(change.unique());
        }
      }
      for (Change change : some) {
        if (!change.deletes()) {
          insert(part, change.row(), change.unique());
          insert(part, change.unique(), change.row());
        }
      }
      written.addAll(keys);
      return share.prewrite(part);
    }

    private void insert(OptimisticTransaction part, Bytes key, Bytes value) {
      if (!appends && before.containsKey(key)) {
        part.insertOnceDeleted(key, value);
      } else {
        part.insert(key, value);
      }
    }

    private CompletableFuture<Void> checkCommitted(Timestamp committed) {
      Optional<Map<Bytes, Bytes>> expected = expected();
      if (expected.isEmpty()) {
        violations.add(this + " committed in spite of a duplicate key");
        return DONE;
      }
      // Concurrent statements may have changed other keys since the snapshot.
      return read(client, new Timestamp(committed.value() - 1), range)
          .thenCombine(
              read(client, committed, range),
              (previous, stored) -> {
                compare(expected.get(), previous, stored);
                return null;
              });
    }

    private void compare(
        Map<Bytes, Bytes> expected, Map<Bytes, Bytes> previous, Map<Bytes, Bytes> stored) {
      for (Bytes key : written) {
        boolean ofStatement =
            changes.stream().anyMatch(each -> key.equals(each.row()) || key.equals(each.unique()));
        Bytes value = (ofStatement ? expected : previous).get(key);
        if (!Objects.equals(value, stored.get(key))) {
          violations.add(this + " left " + key + " = " + stored.get(key) + ", expected " + value);
        }
      }
    }

    private CompletableFuture<Void> failed(Throwable failure) {
      transaction.rollback();
      if (!isKeyExists(failure)) {
        return CompletableFuture.failedFuture(failure);
      }
      if (expected().isPresent() && !disturbed) {
        violations.add(this + " was rejected without a duplicate key: " + failure);
      }
      return DONE;
    }

    @Override
    public String toString() {
      return "statement " + transaction.timestamp() + " with " + changes + " on " + before;
    }
  }
}

package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.KvClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Base class with helpers that simulate a driver and its tasks, each with its own client. */
abstract class DistributedFixture extends TransactionFixture {
  static final List<KeyRange> LETTERS = List.of(new KeyRange(key("a"), key("z")));

  /** Begins a distributed transaction on this test's client and keeps it alive. */
  DistributedTransaction begin(int writeSets) {
    DistributedTransaction begun =
        world.await(client.beginDistributed(world.await(client.timestamp()), writeSets, LETTERS));
    begun.keepAlive();
    return begun;
  }

  /** Begins a task attempt in a new client that has only the serialized transaction state. */
  TaskWriteSet task(DistributedTransaction of, int writeSet, long attempt) {
    return task(cluster.client(), of, writeSet, attempt);
  }

  TaskWriteSet task(KvClient executor, DistributedTransaction of, int writeSet, long attempt) {
    DistributedTransaction here = world.await(executor.joinDistributed(of.state()));
    return world.await(here.writeSet(writeSet, attempt));
  }

  /**
   * Prewrites the given puts from a single write buffer.
   *
   * @param pairs keys and values in the form {@code a=1}
   */
  static CompletableFuture<Void> prewrite(TaskWriteSet writeSet, String... pairs) {
    OptimisticTransaction part = writeSet.part();
    for (String pair : pairs) {
      String[] sides = pair.split("=", 2);
      part.put(key(sides[0]), key(sides[1]));
    }
    return writeSet.prewrite(part);
  }

  static CompletableFuture<Void> insert(TaskWriteSet writeSet, String key) {
    OptimisticTransaction part = writeSet.part();
    part.insert(key(key), key("1"));
    return writeSet.prewrite(part);
  }

  void write(DistributedTransaction of, int writeSet, long attempt, String... pairs) {
    TaskWriteSet task = task(of, writeSet, attempt);
    world.await(prewrite(task, pairs));
    world.await(task.finish());
  }

  /** Returns all committed pairs, including any internal transaction records. */
  String everything() {
    StringBuilder found = new StringBuilder();
    world
        .await(world.await(client.snapshot()).scan(Bytes.EMPTY, Bytes.EMPTY, 1000))
        .pairs()
        .forEach(
            pair ->
                found
                    .append(found.isEmpty() ? "" : " ")
                    .append(text(pair.key()))
                    .append('=')
                    .append(text(pair.value())));
    return found.toString();
  }
}

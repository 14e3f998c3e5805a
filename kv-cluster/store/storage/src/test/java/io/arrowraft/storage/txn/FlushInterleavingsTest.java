package io.arrowraft.storage.txn;

import static io.arrowraft.storage.txn.TxnCommandRunner.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.memory.MemoryEngine;
import io.arrowraft.storage.mvcc.Lock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Explores every order in which the flush requests of a pipelined transaction's writers can reach
 * one key, and compares the outcome with a model that considers only the successful attempts.
 *
 * <p>Each writer makes an abandoned attempt and then a successful attempt, which starts by undoing
 * the abandoned attempt. The abandoned request, and a duplicate of any request, may arrive at any
 * time, any number of times, or never.
 */
class FlushInterleavingsTest {
  private static final long SEED = Long.getLong("flush.seed", 1);
  private static final int SAMPLES = Integer.getInteger("flush.samples", 40);
  private static final String KEY = "k";
  private static final String BEFORE = "before";
  private static final long START = 10;
  private static final long CLOSING_WRITER = 1L << 30;

  private enum Op {
    NONE,
    INSERT,
    PUT,
    DELETE,
    LOCK;

    boolean stores() {
      return this == INSERT || this == PUT;
    }

    boolean changes() {
      return stores() || this == DELETE;
    }
  }

  private record Writer(Op abandoned, Op successful) {}

  /**
   * A flush request. {@code writer} and {@code number} form the upper and lower 32 bits of its
   * generation.
   */
  private record Request(long writer, int number, Op op) {
    private static final int ABANDONED = 2;
    private static final int UNDO = 3;
    private static final int SUCCESSFUL = 4;

    /**
     * Returns the value to write. The values of writer 0 are too long to be inlined in the lock.
     */
    String value() {
      return (writer + "/" + number + " ").repeat(writer == 0 ? 100 : 1);
    }

    Flush flush() {
      PrewriteMutation mutation =
          switch (op) {
            case INSERT -> PrewriteMutation.insert(bytes(KEY), bytes(value()));
            case PUT -> PrewriteMutation.put(bytes(KEY), bytes(value()));
            case DELETE -> PrewriteMutation.delete(bytes(KEY));
            case LOCK, NONE -> PrewriteMutation.lock(bytes(KEY));
          };
      return new Flush(TxnCommandRunner.prewrite(KEY, START, mutation), writer << 32 | number);
    }
  }

  /**
   * One partial interleaving in the search.
   *
   * @param delivered the requests delivered so far
   * @param acknowledged for each writer, how many requests of its successful attempt were
   *     acknowledged
   */
  private record Path(List<Request> delivered, List<Integer> acknowledged) {}

  @Test
  void twoWritersCommitWhatTheirSuccessfulAttemptsWrote() {
    for (Writer first : allWriters()) {
      for (Writer second : allWriters()) {
        new Scenario(false, List.of(first, second)).explore();
        new Scenario(true, List.of(first, second)).explore();
      }
    }
  }

  @Test
  void threeWritersCommitWhatTheirSuccessfulAttemptsWrote() {
    Random random = new Random(SEED);
    List<Writer> all = allWriters();
    for (int sample = 0; sample < SAMPLES; sample++) {
      new Scenario(random.nextBoolean(), random.ints(3, 0, all.size()).mapToObj(all::get).toList())
          .explore();
    }
  }

  @Test
  void limitsTheNumberOfWritersOfOneKey() {
    TxnCommandRunner store = new TxnCommandRunner(new MemoryEngine());
    for (int writer = 0; writer < FlushLocks.WRITERS_MAX; writer++) {
      store.succeed(new Request(writer, 2, Op.DELETE).flush());
    }
    assertThat(store.fail(new Request(FlushLocks.WRITERS_MAX, 2, Op.DELETE).flush()))
        .isInstanceOf(TxnError.TooManyWriters.class);
    store.succeed(new Request(0, 3, Op.LOCK).flush());
  }

  private static List<Writer> allWriters() {
    return Arrays.stream(Op.values())
        .flatMap(first -> Arrays.stream(Op.values()).map(second -> new Writer(first, second)))
        .toList();
  }

  private record Scenario(boolean exists, List<Writer> writers) {
    // The reference model, which computes the expected outcome.

    long count(Op op) {
      return writers.stream().filter(writer -> writer.successful() == op).count();
    }

    long stores() {
      return count(Op.INSERT) + count(Op.PUT);
    }

    boolean violatesConstraint() {
      return (exists && count(Op.INSERT) > 0)
          || stores() > 1
          || (stores() > 0 && count(Op.DELETE) > 0);
    }

    String expectedValue() {
      for (int writer = 0; writer < writers.size(); writer++) {
        Op op = writers.get(writer).successful();
        if (op.stores()) {
          return new Request(writer, Request.SUCCESSFUL, op).value();
        }
      }
      return exists && count(Op.DELETE) == 0 ? BEFORE : null;
    }

    // The requests that the writers send.

    /**
     * Returns the requests of the writer's successful attempt. Each is sent only after the previous
     * one is acknowledged.
     */
    List<Request> script(int writer) {
      List<Request> requests = new ArrayList<>();
      if (writers.get(writer).abandoned() != Op.NONE) {
        requests.add(new Request(writer, Request.UNDO, Op.LOCK));
      }
      if (writers.get(writer).successful() != Op.NONE) {
        requests.add(new Request(writer, Request.SUCCESSFUL, writers.get(writer).successful()));
      }
      return requests;
    }

    /** Returns the abandoned and duplicate requests, whose responses are ignored. */
    List<Request> strays(Path path) {
      List<Request> strays = new ArrayList<>();
      for (int writer = 0; writer < writers.size(); writer++) {
        if (writers.get(writer).abandoned() != Op.NONE) {
          strays.add(new Request(writer, Request.ABANDONED, writers.get(writer).abandoned()));
        }
        strays.addAll(script(writer).subList(0, path.acknowledged().get(writer)));
      }
      return strays;
    }

    TxnCommandRunner replay(Path path) {
      TxnCommandRunner store = new TxnCommandRunner(new MemoryEngine());
      if (exists) {
        store.run(TxnCommandRunner.put(KEY, BEFORE, KEY, 1));
        store.run(TxnCommandRunner.commit(1, 2, KEY));
      }
      path.delivered().forEach(request -> store.run(request.flush()));
      return store;
    }

    // Breadth-first search over all delivery orders.

    void explore() {
      Set<List<Object>> seen = new HashSet<>();
      Queue<Path> open = new ArrayDeque<>();
      open.add(new Path(List.of(), writers.stream().map(writer -> 0).toList()));
      while (!open.isEmpty()) {
        Path path = open.remove();
        TxnCommandRunner store = replay(path);
        if (seen.add(Arrays.asList(path.acknowledged(), store.lock(KEY)))) {
          open.addAll(successors(path, store));
          if (IntStream.range(0, writers.size()).allMatch(writer -> isDone(path, writer))) {
            checkCommit(path);
          }
        }
      }
    }

    boolean isDone(Path path, int writer) {
      return path.acknowledged().get(writer) == script(writer).size();
    }

    List<Path> successors(Path path, TxnCommandRunner store) {
      List<Path> next = new ArrayList<>();
      for (Request stray : strays(path)) {
        if (!store.evaluate(stray.flush()).modifications().isEmpty()) {
          next.add(new Path(with(path.delivered(), stray), path.acknowledged()));
        }
      }
      for (int writer = 0; writer < writers.size(); writer++) {
        if (isDone(path, writer)) {
          continue;
        }
        int position = path.acknowledged().get(writer);
        Request request = script(writer).get(position);
        if (store.evaluate(request.flush()).result() instanceof TxnResult.Failure<?> failure) {
          assertThat(failure.errors().get(0)).isInstanceOf(TxnError.AlreadyExists.class);
          assertThat(request.op().changes() && (violatesConstraint() || awaitsUndo(path)))
              .as(() -> request + " was rejected without a reason: " + describe(path))
              .isTrue();
        } else {
          List<Integer> acknowledged = new ArrayList<>(path.acknowledged());
          acknowledged.set(writer, position + 1);
          next.add(new Path(with(path.delivered(), request), acknowledged));
        }
      }
      return next;
    }

    /**
     * Returns whether an abandoned attempt's change has been delivered but not yet undone. Until
     * the undo arrives, the store treats the change as valid.
     */
    boolean awaitsUndo(Path path) {
      return path.delivered().stream()
          .filter(request -> request.number() == Request.ABANDONED && request.op().changes())
          .anyMatch(request -> path.acknowledged().get((int) request.writer()) == 0);
    }

    void checkCommit(Path path) {
      assertThat(violatesConstraint()).as(() -> "was not rejected: " + describe(path)).isFalse();
      commit(path, replay(path), expectedValue());

      // A final insert by the process that commits the transaction must succeed if and only if the
      // key has no value at this point.
      TxnCommandRunner store = replay(path);
      Request closing = new Request(CLOSING_WRITER, 1, Op.INSERT);
      boolean inserted = store.run(closing.flush()) instanceof TxnResult.Success;
      assertThat(inserted).as(() -> describe(path)).isEqualTo(expectedValue() == null);
      strays(path).forEach(stray -> store.run(stray.flush()));
      commit(path, store, inserted ? closing.value() : expectedValue());
    }

    void commit(Path path, TxnCommandRunner store, String expected) {
      store.run(TxnCommandRunner.commit(START, 20, KEY));
      strays(path).forEach(stray -> store.run(stray.flush()));
      assertThat(store.lock(KEY)).as(() -> describe(path)).isNull();
      assertThat(store.value(KEY, 30)).as(() -> describe(path)).isEqualTo(expected);
      boolean isLong = expected != null && expected.length() > Lock.SHORT_VALUE_BYTES_MAX;
      assertThat(store.count(ColumnFamily.DEFAULT))
          .as(() -> "stored values: " + describe(path))
          .isEqualTo(isLong ? 1 : 0);
    }

    String describe(Path path) {
      return "seed " + SEED + ", " + this + ", " + path.delivered();
    }
  }

  private static List<Request> with(List<Request> requests, Request next) {
    List<Request> longer = new ArrayList<>(requests);
    longer.add(next);
    return longer;
  }
}

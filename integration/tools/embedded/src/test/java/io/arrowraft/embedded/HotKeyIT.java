package io.arrowraft.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.OptimisticTransaction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Retries of the blocking {@link AsyncClient#transact} under contention. */
class HotKeyIT {
  private static final int CALLERS = 128;

  @TempDir private static Path directory;
  private static EmbeddedCluster cluster;
  private static AsyncClient client;

  @BeforeAll
  static void start() {
    cluster = EmbeddedCluster.start(EmbeddedOptions.defaults(directory));
    client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()));
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.check();
    cluster.close();
  }

  @Test
  void allCallersOnOneKeyCommitWithUnderFiveAttemptsOnAverage() throws Exception {
    Bytes key = Bytes.ofUtf8("hot");
    AtomicInteger attempts = new AtomicInteger();
    Callable<Integer> caller =
        () -> {
          Thread self = Thread.currentThread();
          return client.transact(
              transaction -> {
                assertThat(Thread.currentThread()).isSameAs(self);
                attempts.incrementAndGet();
                return increment(transaction, key);
              });
        };
    ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
    try {
      for (Future<Integer> call : threads.invokeAll(Collections.nCopies(CALLERS, caller))) {
        assertThat(call.get()).isBetween(1, CALLERS);
      }
    } finally {
      threads.shutdownNow();
    }

    assertThat(read(key)).isEqualTo(CALLERS);
    // Conflicting transactions queue for the key, so retries do not grow with the square of the
    // callers.
    assertThat(attempts).hasValueLessThan(5 * CALLERS);
  }

  @Test
  void rollsBackAndRethrowsWhenTransactionBodyThrows() {
    Bytes key = Bytes.ofUtf8("unchanged");
    StackOverflowError thrown = new StackOverflowError();

    assertThatThrownBy(
            () ->
                client.transact(
                    transaction -> {
                      increment(transaction, key);
                      throw thrown;
                    }))
        .isSameAs(thrown);

    assertThat(read(key)).isZero();
  }

  private static int read(Bytes key) {
    return client.transact(transaction -> read(transaction, key));
  }

  private static int read(OptimisticTransaction transaction, Bytes key) {
    return client
        .await(transaction.get(key))
        .map(value -> Integer.parseInt(new String(value.toByteArray(), StandardCharsets.UTF_8)))
        .orElse(0);
  }

  private static int increment(OptimisticTransaction transaction, Bytes key) {
    int next = read(transaction, key) + 1;
    transaction.put(key, Bytes.ofUtf8(Integer.toString(next)));
    return next;
  }
}

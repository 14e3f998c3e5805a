package io.arrowraft.sql.replicate.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.sql.replicate.source.SourceAddress.SslMode;
import io.arrowraft.testkit.ReferenceServer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measures how long the writers of a real MySQL server wait while a snapshot is being opened. */
@Tag("nightly")
class GlobalReadLockIT {
  private static ReferenceServer server;
  private static SourceAddress address;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final BlockingQueue<String> notes = new LinkedBlockingQueue<>();
  private final SourceServer writer = new SourceServer(address);
  private final SourceServer reader = new SourceServer(address);

  @BeforeAll
  static void startServer() throws Exception {
    server = ReferenceServer.newMySql("--sync-binlog=0", "--lock-wait-timeout=8");
    address =
        new SourceAddress(
            "127.0.0.1", server.port(), "shop", "root", "", SslMode.DISABLED, Optional.empty());
    try (SourceServer root = new SourceServer(address)) {
      root.query("CREATE DATABASE shop");
      root.query("CREATE TABLE shop.orders (n INT)");
      root.query("CREATE TABLE shop.reports AS SELECT 1 n");
    }
  }

  @AfterAll
  static void stopServer() throws InterruptedException {
    if (server != null) {
      server.kill();
    }
  }

  @AfterEach
  void disconnect() throws InterruptedException {
    threads.shutdownNow();
    reader.close();
    writer.close();
    assertThat(threads.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
  }

  @Test
  void blocksNoWriterWhileSessionRepeatsLongQuery() throws Exception {
    Future<?> queries =
        threads.submit(
            () -> {
              for (int i = 0; i < 2; i++) {
                reader.query("SELECT sleep(6) FROM shop.reports LIMIT 1");
              }
            });
    String sleeping = "SELECT id FROM information_schema.processlist WHERE state = 'User sleep'";
    while (writer.value(sleeping).isEmpty()) {
      assertThat(queries).isNotDone();
    }
    Future<SourceSnapshot> snapshot = openSnapshot();

    assertThat(longestInsert(Duration.ofSeconds(11), "orders", "reports"))
        .isLessThan(Duration.ofMillis(1500));
    queries.get(1, TimeUnit.MINUTES);
    snapshot.get(1, TimeUnit.MINUTES).close();
  }

  @Test
  void releasesLockAndPausesAfterTimeout() throws Exception {
    // The process list does not show that an idle session keeps a table open.
    reader.query("LOCK TABLES shop.reports READ");
    Future<SourceSnapshot> snapshot = openSnapshot();
    String note = notes.poll(1, TimeUnit.MINUTES);

    assertThat(longestInsert(Duration.ofSeconds(2), "orders")).isLessThan(Duration.ofMillis(1500));
    assertThat(note).contains("Lock wait timeout");
    assertThat(snapshot).isNotDone();
  }

  @Test
  void discardsResultAfterLockHasExpiredDuringAction() throws Exception {
    // The action hangs for as long as the lock is held.
    Future<?> result =
        threads.submit(
            () ->
                new GlobalReadLock(address, notes::add)
                    .run(lock -> reader.query("INSERT INTO shop.orders VALUES (-1)")));

    assertThat(notes.poll(1, TimeUnit.MINUTES)).contains("will retry");
    assertThat(writer.value("SELECT min(n) FROM shop.orders")).isEqualTo("-1");
    assertThat(result).isNotDone();
  }

  @Test
  void releasesLockWhenActionFails() {
    GlobalReadLock lock = new GlobalReadLock(address, notes::add);
    assertThatThrownBy(() -> lock.run(connection -> connection.query("SELECT missing")))
        .hasMessageContaining("Unknown column");
    assertThat(longestInsert(Duration.ZERO, "orders")).isLessThan(Duration.ofMillis(1500));
  }

  private Future<SourceSnapshot> openSnapshot() {
    SourcePosition like = writer.position();
    return threads.submit(() -> SourceSnapshot.open(address, 2, like, notes::add));
  }

  private Duration longestInsert(Duration period, String... tables) {
    long end = System.nanoTime() + period.toNanos();
    long longestNanos = 0;
    do {
      for (String table : tables) {
        long start = System.nanoTime();
        writer.query("INSERT INTO shop." + table + " VALUES (1)");
        longestNanos = Math.max(longestNanos, System.nanoTime() - start);
      }
    } while (System.nanoTime() - end < 0);
    Duration longest = Duration.ofNanos(longestNanos);
    System.out.printf("The longest INSERT took %d ms%n", longest.toMillis());
    return longest;
  }
}

package io.arrowraft.kv.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.FakeCluster.Fault;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.kv.region.KeySpace;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;

/**
 * Bank test for distributed transactions. Each transaction moves an amount from the accounts of one
 * task to those of the other, and each task attempt divides the amount differently, so committing
 * part of an attempt would change the total. Attempts crash halfway or send delayed writes, and
 * drivers crash.
 */
class DistributedBankTest {
  private static final int ACCOUNTS_PER_TASK = 4;
  private static final int BALANCE = 1000;
  private static final int TOTAL = 2 * ACCOUNTS_PER_TASK * BALANCE;
  private static final List<KeyRange> ACCOUNTS =
      List.of(new KeyRange(Bytes.ofUtf8("a"), Bytes.ofUtf8("b")));
  private static final List<String> FAULTY =
      List.of("KvFlush", "KvBufferBatchGet", "KvCommit", "KvResolveLock", "KvCheckTxnStatus");

  private final VirtualWorld world = new VirtualWorld();
  private final FakeCluster cluster = new FakeCluster(world);
  private final KvClient driver = cluster.client();
  private final KvClient reader = cluster.client();
  private int committed;

  @Property(tries = 15)
  void preservesTotalBalanceWhenTasksFailAndRetry(
      @ForAll @LongRange(min = 0, max = 1 << 30) long seed) {
    DistributedBankTest bank = new DistributedBankTest();
    bank.run(new Random(seed));
  }

  private void run(Random random) {
    world.await(
        driver.retrying(
            tx -> {
              for (int i = 0; i < 2 * ACCOUNTS_PER_TASK; i++) {
                tx.put(account(i), amount(BALANCE));
              }
              return CompletableFuture.completedFuture(null);
            }));
    for (int round = 0; round < 8; round++) {
      try {
        transfer(random);
      } catch (ArrowraftException failed) {
        assertThat(failed.code()).isNotNull();
      }
      assertThat(total()).isEqualTo(TOTAL);
    }
    cluster.clearFaults();
    world.advance(Duration.ofMinutes(1));
    assertThat(total()).isEqualTo(TOTAL);
    assertThat(committed).isPositive();
  }

  private void transfer(Random random) {
    DistributedTransaction all =
        world.await(driver.beginDistributed(world.await(driver.timestamp()), 2, ACCOUNTS));
    all.keepAlive();
    try {
      int moved = 1 + random.nextInt(50);
      for (int writeSet = 0; writeSet < 2; writeSet++) {
        int attempt = 0;
        while (!write(all, writeSet, ++attempt, writeSet == 0 ? -moved : moved, random)) {
          injectFault(random);
        }
      }
      if (random.nextInt(5) > 0) {
        world.await(all.commit());
        committed++;
      }
    } finally {
      all.close(); // without a commit, this simulates a driver crash
      world.advance(Duration.ofSeconds(random.nextInt(30)));
    }
  }

  /** Runs one task attempt in its own client and returns whether it finished. */
  private boolean write(
      DistributedTransaction all, int writeSet, int attempt, int change, Random random) {
    KvClient executor = cluster.client();
    TaskWriteSet task =
        world.await(
            executor
                .joinDistributed(all.state())
                .thenCompose(at -> at.writeSet(writeSet, attempt)));
    int left = change;
    int last = 1 + random.nextInt(ACCOUNTS_PER_TASK);
    for (int i = 1; i <= last; i++) {
      int here = i == last ? left : random.nextInt(21) - 10;
      left -= here;
      OptimisticTransaction part = task.part();
      Bytes account = account(writeSet * ACCOUNTS_PER_TASK + i - 1);
      int balance = value(world.await(part.get(account)).orElseThrow());
      part.put(account, amount(balance + here));
      int outcome = random.nextInt(12);
      if (outcome == 0) {
        return false; // the task crashed
      }
      CompletableFuture<Void> sent = task.prewrite(part);
      if (outcome == 1) {
        return false; // abandoned while its writes are in flight
      }
      world.await(sent);
    }
    world.await(task.finish());
    return true;
  }

  private void injectFault(Random random) {
    String account = "a" + random.nextInt(2 * ACCOUNTS_PER_TASK);
    switch (random.nextInt(4)) {
      case 0 ->
          cluster.fault(
              FAULTY.get(random.nextInt(FAULTY.size())),
              random.nextBoolean() ? Fault.LOSE_ANSWER : Fault.LOSE_REQUEST);
      case 1 -> cluster.lead(1 + random.nextInt(3), KeySpace.TRANSACTIONAL, account);
      case 2 -> {
        if (cluster.regionCount() < 6) {
          cluster.split(KeySpace.TRANSACTIONAL, account + random.nextInt(100));
        }
      }
      default -> world.advance(Duration.ofMillis(random.nextInt(5)));
    }
  }

  private int total() {
    Timestamp now = world.await(reader.timestamp());
    return world
        .await(reader.snapshotAt(now).scan(Bytes.ofUtf8("a"), Bytes.ofUtf8("b"), 100))
        .pairs()
        .stream()
        .map(KeyValue::value)
        .mapToInt(DistributedBankTest::value)
        .sum();
  }

  private static Bytes account(int i) {
    return Bytes.ofUtf8("a" + i);
  }

  private static Bytes amount(int value) {
    return Bytes.ofUtf8(String.valueOf(value));
  }

  private static int value(Bytes amount) {
    return Integer.parseInt(new String(amount.unsafeArray(), StandardCharsets.UTF_8));
  }
}

package io.arrowraft.server.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class LatchesTest {
  private final Latches latches = new Latches();
  private final List<String> granted = new ArrayList<>();

  @Test
  void grantsLatchInArrivalOrder() {
    Latches.Ticket first = ticket("first", "k");
    Latches.Ticket second = ticket("second", "k");
    Latches.Ticket third = ticket("third", "k");
    assertThat(latches.acquire(first)).isTrue();
    assertThat(latches.acquire(second)).isFalse();
    assertThat(latches.acquire(third)).isFalse();

    latches.release(first);
    assertThat(granted).containsExactly("second");
    latches.release(second);
    assertThat(granted).containsExactly("second", "third");
  }

  @Test
  void commandsOnOtherKeysDoNotWait() {
    assertThat(latches.acquire(ticket("a", "a"))).isTrue();
    assertThat(latches.acquire(ticket("b", "b"))).isTrue();
  }

  @Test
  void largeCommandsWithDisjointKeysDoNotBlockEachOther() {
    for (int command = 0; command < 100; command++) {
      String[] keys =
          IntStream.range(1_000 * command, 1_000 * (command + 1))
              .mapToObj(row -> "row" + row)
              .toArray(String[]::new);
      assertThat(latches.acquire(ticket("large", keys))).as("command " + command).isTrue();
    }
  }

  @Test
  void releasingWaitingTicketLeavesNoLatchHeld() {
    Latches.Ticket first = ticket("first", "a");
    Latches.Ticket impatient = ticket("impatient", "a", "b");
    Latches.Ticket last = ticket("last", "b");
    latches.acquire(first);
    latches.acquire(impatient);
    latches.acquire(last);

    latches.release(impatient);
    latches.release(first);

    assertThat(granted).doesNotContain("impatient");
    assertThat(latches.acquire(ticket("later", "a"))).isTrue();
  }

  @Test
  void grantsSharedLatchesTogetherWithoutOvertakingExclusiveWaiter() {
    Latches.Ticket one = sharing("one", "k");
    Latches.Ticket two = sharing("two", "k");
    Latches.Ticket alone = ticket("alone", "k");
    Latches.Ticket three = sharing("three", "k");
    Latches.Ticket four = sharing("four", "k", "other");
    assertThat(latches.acquire(one)).isTrue();
    assertThat(latches.acquire(two)).isTrue();
    assertThat(latches.acquire(alone)).isFalse();
    assertThat(latches.acquire(three)).isFalse();
    assertThat(latches.acquire(four)).isFalse();

    latches.release(one);
    assertThat(granted).isEmpty();
    latches.release(two);
    assertThat(granted).containsExactly("alone");
    latches.release(alone);
    assertThat(granted).containsExactly("alone", "three", "four");
  }

  @Property(tries = 200)
  void guaranteesMutualExclusionAndEventualGrant(@ForAll @IntRange(max = 100_000) int seed) {
    Random random = new Random(seed);
    Latches own = new Latches();
    Map<Integer, Set<String>> holders = new LinkedHashMap<>();
    Set<Integer> sharing = new LinkedHashSet<>();
    List<Integer> turns = new ArrayList<>();
    Map<Integer, Latches.Ticket> tickets = new LinkedHashMap<>();
    int commands = 40;
    for (int i = 0; i < commands; i++) {
      int id = i;
      Set<String> keys = new LinkedHashSet<>();
      for (int k = random.nextInt(4); k >= 0; k--) {
        keys.add("key" + random.nextInt(6));
      }
      boolean shares = random.nextBoolean();
      if (shares) {
        sharing.add(id);
      }
      Runnable run =
          () -> {
            holders.forEach(
                (holder, held) -> {
                  if (!shares || !sharing.contains(holder)) {
                    assertThat(held).doesNotContainAnyElementsOf(keys);
                  }
                });
            holders.put(id, keys);
            turns.add(id);
          };
      Latches.Ticket ticket =
          new Latches.Ticket(keys.stream().map(Bytes::ofUtf8).toList(), shares, Runnable::run, run);
      tickets.put(id, ticket);
      if (own.acquire(ticket)) {
        run.run();
      }
      if (random.nextBoolean()) {
        releaseOne(own, holders, tickets, random);
      }
    }
    while (!holders.isEmpty()) {
      releaseOne(own, holders, tickets, random);
    }
    assertThat(turns).hasSize(commands).doesNotHaveDuplicates();
  }

  @Test
  void excludesTicketsOfOtherLoopsAndGrantsEveryOneThatIsNotAbandoned() throws Exception {
    List<ExecutorService> loops =
        Stream.generate(Executors::newSingleThreadExecutor).limit(4).toList();
    AtomicIntegerArray holders = new AtomicIntegerArray(4);
    List<CompletableFuture<Boolean>> exclusive = new ArrayList<>();
    Random random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      Executor loop = loops.get(i % loops.size());
      List<Integer> keys = random.ints(2, 0, holders.length()).distinct().boxed().toList();
      boolean impatient = random.nextInt(4) == 0;
      CompletableFuture<Boolean> alone = new CompletableFuture<>();
      exclusive.add(alone);
      AtomicReference<Latches.Ticket> ticket = new AtomicReference<>();
      Runnable run =
          () -> {
            alone.complete(keys.stream().allMatch(key -> holders.getAndSet(key, 1) == 0));
            loop.execute(
                () -> {
                  keys.forEach(key -> holders.set(key, 0));
                  latches.release(ticket.get());
                });
          };
      ticket.set(
          new Latches.Ticket(
              keys.stream().map(key -> Bytes.ofUtf8("k" + key)).toList(), false, loop, run));
      loop.execute(
          () -> {
            if (latches.acquire(ticket.get())) {
              run.run();
            } else if (impatient) {
              latches.release(ticket.get());
              alone.complete(true);
            }
          });
    }
    try {
      for (CompletableFuture<Boolean> alone : exclusive) {
        assertThat(alone.get(60, TimeUnit.SECONDS)).isTrue();
      }
    } finally {
      loops.forEach(ExecutorService::shutdownNow);
    }
  }

  private static void releaseOne(
      Latches latches,
      Map<Integer, Set<String>> holders,
      Map<Integer, Latches.Ticket> tickets,
      Random random) {
    if (holders.isEmpty()) {
      return;
    }
    List<Integer> ids = List.copyOf(holders.keySet());
    int id = ids.get(random.nextInt(ids.size()));
    holders.remove(id);
    latches.release(tickets.get(id));
  }

  private Latches.Ticket ticket(String name, String... keys) {
    return new Latches.Ticket(
        Arrays.stream(keys).map(Bytes::ofUtf8).toList(),
        false,
        Runnable::run,
        () -> granted.add(name));
  }

  private Latches.Ticket sharing(String name, String... keys) {
    return new Latches.Ticket(
        Arrays.stream(keys).map(Bytes::ofUtf8).toList(),
        true,
        Runnable::run,
        () -> granted.add(name));
  }
}

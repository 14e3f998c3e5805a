package io.arrowraft.simulation.workload;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.runtime.Async;
import io.arrowraft.simulation.check.ForkHistory;
import io.arrowraft.simulation.check.OperationOutcome;
import io.arrowraft.simulation.check.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Writes each key once and reads groups of keys, to detect long forks. A group is read in one batch
 * or key by key in random order, at the current or an older timestamp.
 */
public final class LongForkWorkload implements Workload {
  /**
   * Key prefixes of a group's members. They are spread over the key space, so that a group spans
   * several regions after splits.
   */
  private static final List<String> MEMBERS = List.of("a", "h", "q", "v");

  /** Number of groups being written at a time. */
  private static final int OPEN = 2;

  /** Number of most recent groups that are read. */
  private static final int READ = 4;

  private final int groupsMax;
  private final ForkHistory history = new ForkHistory();
  private final RecentReadTimestamps remembered = new RecentReadTimestamps();

  /** Groups that still have unwritten members. */
  private final List<Group> open = new ArrayList<>();

  private int groups;

  private record Group(int number, List<Integer> unwritten) {}

  /**
   * Creates the workload.
   *
   * @param groupsMax maximum number of groups; later writes become reads
   */
  public LongForkWorkload(int groupsMax) {
    this.groupsMax = groupsMax;
  }

  @Override
  public String name() {
    return "fork";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    openGroups();
    int dice = random.nextInt(100);
    if (dice < 45 && !open.isEmpty()) {
      return write(client, random);
    }
    int group = Math.max(0, groups - 1 - random.nextInt(READ));
    Optional<Timestamp> earlier = dice < 55 ? remembered.any(random) : Optional.empty();
    if (earlier.isPresent()) {
      return remembered.readAt(
          earlier.get(), timestamp -> read(client.snapshotAt(timestamp), group, random));
    }
    return random.nextInt(100) < 30
        ? client.begin().thenCompose(transaction -> read(transaction, group, random))
        : client.snapshot().thenCompose(snapshot -> read(snapshot, group, random));
  }

  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    return client
        .snapshot()
        .thenCompose(
            snapshot -> {
              CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
              for (int group = 0; group < groups; group++) {
                int next = group;
                all = all.thenCompose(done -> readTogether(snapshot, next));
              }
              return all;
            });
  }

  @Override
  public List<Violation> check() {
    return history.check();
  }

  private void openGroups() {
    open.removeIf(group -> group.unwritten().isEmpty());
    while (open.size() < OPEN && groups < groupsMax) {
      List<Integer> members = new ArrayList<>();
      for (int member = 0; member < MEMBERS.size(); member++) {
        members.add(member);
      }
      open.add(new Group(groups++, members));
    }
  }

  private CompletableFuture<Void> write(AsyncClient client, RandomGenerator random) {
    Group group = open.get(random.nextInt(open.size()));
    int member = group.unwritten().remove(random.nextInt(group.unwritten().size()));
    history.invoked(group.number(), member);
    return put(client, key(group.number(), member), random)
        .handle(
            (timestamp, failure) -> {
              OperationOutcome outcome = Outcomes.of(failure);
              if (outcome == OperationOutcome.OK) {
                history.committed(group.number(), member, timestamp.value());
              } else if (outcome == OperationOutcome.FAILED) {
                history.failed(group.number(), member);
              }
              return failure;
            })
        .thenCompose(
            failure ->
                failure == null
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(Async.cause(failure)));
  }

  private static CompletableFuture<Timestamp> put(
      AsyncClient client, Bytes key, RandomGenerator random) {
    Bytes value = Values.padded(1, random.nextBoolean() ? 1 : 300);
    if (random.nextInt(100) < 70) {
      return client
          .begin()
          .thenCompose(
              transaction -> {
                transaction.put(key, value);
                return transaction.commit();
              });
    }
    return client
        .beginPessimistic()
        .thenCompose(
            transaction ->
                transaction
                    .put(key, value)
                    .thenCompose(locked -> transaction.commit())
                    .whenComplete((timestamp, failure) -> transaction.rollback()));
  }

  private CompletableFuture<Void> read(
      TransactionalReader reader, int group, RandomGenerator random) {
    return random.nextBoolean()
        ? readTogether(reader, group)
        : readSingly(reader, group, shuffled(random));
  }

  private CompletableFuture<Void> readTogether(TransactionalReader reader, int group) {
    List<Bytes> keys = new ArrayList<>();
    for (int member = 0; member < MEMBERS.size(); member++) {
      keys.add(key(group, member));
    }
    return reader
        .batchGet(keys)
        .thenAccept(
            found -> {
              SortedSet<Integer> seen = new TreeSet<>();
              for (int member = 0; member < MEMBERS.size(); member++) {
                if (found.containsKey(keys.get(member))) {
                  seen.add(member);
                }
              }
              note(reader, group, seen);
            });
  }

  private CompletableFuture<Void> readSingly(
      TransactionalReader reader, int group, List<Integer> order) {
    SortedSet<Integer> seen = new TreeSet<>();
    CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
    for (int member : order) {
      all =
          all.thenCompose(done -> reader.get(key(group, member)))
              .thenAccept(found -> found.ifPresent(value -> seen.add(member)));
    }
    return all.thenAccept(done -> note(reader, group, seen));
  }

  private void note(TransactionalReader reader, int group, SortedSet<Integer> seen) {
    history.read(group, reader.timestamp().value(), seen);
    remembered.add(reader.timestamp());
  }

  private static List<Integer> shuffled(RandomGenerator random) {
    List<Integer> order = new ArrayList<>();
    for (int member = 0; member < MEMBERS.size(); member++) {
      order.add(random.nextInt(1 + order.size()), member);
    }
    return order;
  }

  private static Bytes key(int group, int member) {
    return Bytes.ofUtf8(MEMBERS.get(member) + "/fork/%05d".formatted(group));
  }
}

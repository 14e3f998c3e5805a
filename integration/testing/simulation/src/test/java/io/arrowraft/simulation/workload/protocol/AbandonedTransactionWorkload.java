package io.arrowraft.simulation.workload.protocol;

import com.google.protobuf.ByteString;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.kvrpcpb.CommitRequest;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.Op;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.simulation.check.Violation;
import io.arrowraft.simulation.workload.Workload;
import io.arrowraft.simulation.workload.protocol.DirectCalls.Leader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Abandons two-key transactions before they commit or before all their keys are committed, leaving
 * locks for other clients or garbage collection to resolve. A read must see either both keys or
 * neither, and must see both if the transaction committed.
 */
public final class AbandonedTransactionWorkload implements Workload {
  private static final int ORPHANS_MAX = 60;
  private static final int TTL_MAX_MILLIS = 1_500;

  /** The point at which a transaction is abandoned. */
  private enum End {
    /** Only the first key is prewritten. */
    HALF,
    /** Both keys are prewritten. */
    PREWRITTEN,
    /** Both keys are prewritten with async commit, which commits the transaction. */
    COMMITTED_AT_ONCE,
    /** The first key is committed. */
    COMMITTED_FIRST
  }

  private final DirectCalls calls;

  /** Transactions whose commit was acknowledged. */
  private final Set<Integer> committed = new TreeSet<>();

  private int orphans;

  /**
   * Creates the workload.
   *
   * @param rpc supplies the current RPC client of a machine that may have restarted
   */
  public AbandonedTransactionWorkload(Supplier<RpcClient> rpc) {
    this.calls = new DirectCalls("orphans", rpc);
  }

  @Override
  public String name() {
    return "orphans";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    if (orphans == 0 || (orphans < ORPHANS_MAX && random.nextBoolean())) {
      return leave(client, orphans++, random);
    }
    return read(client, List.of(random.nextInt(orphans)));
  }

  private CompletableFuture<Void> leave(AsyncClient client, int number, RandomGenerator random) {
    End end = End.values()[random.nextInt(End.values().length)];
    int ttl = random.nextInt(100, TTL_MAX_MILLIS);
    return client
        .timestamp()
        .thenCompose(
            now ->
                calls
                    .leaderOf(client, key(number, 0))
                    .thenCompose(
                        first ->
                            calls
                                .leaderOf(client, key(number, 1))
                                .thenAccept(
                                    second -> {
                                      if (first.isPresent() && second.isPresent()) {
                                        new Orphan(number, end, now.value(), ttl)
                                            .begin(client, first.get(), second.get());
                                      }
                                    })));
  }

  /** One transaction, which runs in the background. */
  private final class Orphan {
    private final int number;
    private final End end;
    private final long start;
    private final int ttl;

    private Orphan(int number, End end, long start, int ttl) {
      this.number = number;
      this.end = end;
      this.start = start;
      this.ttl = ttl;
    }

    private void begin(AsyncClient client, Leader first, Leader second) {
      prewrite(first, 0)
          .thenAccept(
              one -> {
                if (!isRejected(one) && end != End.HALF) {
                  prewrite(second, 1).thenAccept(two -> afterPrewrite(client, first, one, two));
                }
              });
    }

    private void afterPrewrite(
        AsyncClient client, Leader first, PrewriteResponse one, PrewriteResponse two) {
      if (isRejected(two)) {
        return;
      }
      // A store may fall back from async commit to two-phase commit.
      boolean atOnce = one.getMinCommitTs() != 0 && two.getMinCommitTs() != 0;
      if (end == End.COMMITTED_AT_ONCE && atOnce) {
        committed.add(number);
      } else if (end == End.COMMITTED_FIRST) {
        commit(client, first);
      }
    }

    private CompletableFuture<PrewriteResponse> prewrite(Leader leader, int side) {
      PrewriteRequest.Builder request =
          PrewriteRequest.newBuilder()
              .setContext(leader.context())
              .setPrimaryLock(wire(key(number, 0)))
              .setStartVersion(start)
              .setLockTtl(ttl)
              .setTxnSize(2)
              .addMutations(
                  Mutation.newBuilder()
                      .setOp(Op.Put)
                      .setKey(wire(key(number, side)))
                      .setValue(ByteString.copyFromUtf8("of " + number)));
      if (end == End.COMMITTED_AT_ONCE) {
        request.setUseAsyncCommit(true).setMinCommitTs(start + 1);
        if (side == 0) {
          request.addSecondaries(wire(key(number, 1)));
        }
      }
      return calls.call(
          leader.address(), RpcMethods.of(TikvGrpc.getKvPrewriteMethod()), request.build());
    }

    private void commit(AsyncClient client, Leader leader) {
      client
          .timestamp()
          .thenCompose(
              now ->
                  calls.call(
                      leader.address(),
                      RpcMethods.of(TikvGrpc.getKvCommitMethod()),
                      CommitRequest.newBuilder()
                          .setContext(leader.context())
                          .setStartVersion(start)
                          .setCommitVersion(now.value())
                          .addKeys(wire(key(number, 0)))
                          .build()))
          .thenAccept(
              response -> {
                if (!response.hasRegionError() && !response.hasError()) {
                  committed.add(number);
                }
              });
    }
  }

  private static boolean isRejected(PrewriteResponse response) {
    return response.hasRegionError() || response.getErrorsCount() > 0;
  }

  private CompletableFuture<Void> read(AsyncClient client, List<Integer> numbers) {
    Set<Integer> committedBefore = new TreeSet<>(committed);
    List<Bytes> keys = new ArrayList<>();
    numbers.forEach(number -> keys.addAll(List.of(key(number, 0), key(number, 1))));
    return client
        .snapshot()
        .thenCompose(snapshot -> snapshot.batchGet(keys))
        .thenAccept(
            found -> numbers.forEach(number -> checkAtomicity(number, found, committedBefore)));
  }

  private void checkAtomicity(int number, Map<Bytes, Bytes> found, Set<Integer> committedBefore) {
    boolean one = found.containsKey(key(number, 0));
    boolean other = found.containsKey(key(number, 1));
    if (one != other || (!one && committedBefore.contains(number))) {
      calls.reportViolation(
          "transaction %d (%s): the first key is %s and the second is %s"
              .formatted(
                  number,
                  committedBefore.contains(number) ? "committed" : "outcome unknown",
                  one ? "present" : "missing",
                  other ? "present" : "missing"));
    }
  }

  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    List<Integer> all = new ArrayList<>();
    for (int i = 0; i < orphans; i++) {
      all.add(i);
    }
    return read(client, all);
  }

  @Override
  public List<Violation> check() {
    return calls.violations();
  }

  private static ByteString wire(Bytes bytes) {
    return ByteString.copyFrom(bytes.toByteArray());
  }

  /**
   * Returns one of a transaction's two keys. The keys are far apart, so that splits put them in
   * different regions.
   */
  private static Bytes key(int number, int side) {
    return Bytes.ofUtf8((side == 0 ? "a/orphan/" : "x/orphan/") + "%03d".formatted(number));
  }
}

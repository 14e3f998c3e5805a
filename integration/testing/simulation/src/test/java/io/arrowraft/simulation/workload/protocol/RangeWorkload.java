package io.arrowraft.simulation.workload.protocol;

import com.google.protobuf.ByteString;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.pd.client.StoreInfo;
import io.arrowraft.proto.kvrpcpb.UnsafeDestroyRangeRequest;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.simulation.check.Violation;
import io.arrowraft.simulation.workload.Workload;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Destroys whole key ranges, as for dropped tables, either region by region or with a request to
 * every store. A range must be intact until its destruction starts, and must stay empty once the
 * destruction is acknowledged.
 */
public final class RangeWorkload implements Workload {
  private static final int RANGES = 10;
  private static final int KEYS_EACH = 5;
  private static final int REGIONS_MAX = 100;

  private enum State {
    WHOLE,
    IN_DESTRUCTION,
    GONE
  }

  private final DirectCalls calls;
  private final State[] states = new State[RANGES];

  /**
   * Creates the workload.
   *
   * @param rpc supplies the current RPC client of a machine that may have restarted
   */
  public RangeWorkload(Supplier<RpcClient> rpc) {
    this.calls = new DirectCalls("ranges", rpc);
    Arrays.fill(states, State.WHOLE);
  }

  @Override
  public String name() {
    return "ranges";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return client.retrying(
        transaction -> {
          for (int range = 0; range < RANGES; range++) {
            for (int i = 0; i < KEYS_EACH; i++) {
              transaction.put(Bytes.ofUtf8(start(range) + i), Bytes.ofUtf8("value" + i));
            }
          }
          return CompletableFuture.completedFuture(null);
        });
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    int range = random.nextInt(RANGES);
    // The last range is never destroyed, so that data loss can always be detected.
    if (range == RANGES - 1 || random.nextInt(100) < 85) {
      return read(client, range);
    }
    if (states[range] == State.GONE) {
      return CompletableFuture.completedFuture(null);
    }
    states[range] = State.IN_DESTRUCTION;
    return random.nextBoolean()
        ? destroy(client, range, Bytes.ofUtf8(start(range)))
        : client.placement().stores().thenAccept(stores -> destroyEverywhere(stores, range));
  }

  private CompletableFuture<Void> read(AsyncClient client, int range) {
    State before = states[range];
    return client
        .snapshot()
        .thenCompose(
            snapshot ->
                snapshot.scan(
                    ScanRange.of(Bytes.ofUtf8(start(range)), Bytes.ofUtf8(end(range))),
                    KEYS_EACH + 1))
        .thenAccept(page -> checkKeyCount(range, before, page.pairs().size()));
  }

  private void checkKeyCount(int range, State before, int found) {
    boolean lost = states[range] == State.WHOLE && found != KEYS_EACH;
    boolean back = before == State.GONE && found != 0;
    if (lost || back) {
      calls.reportViolation(
          "range %d is in state %s but has %d keys".formatted(range, before, found));
    }
  }

  private CompletableFuture<Void> destroy(AsyncClient client, int range, Bytes from) {
    return client
        .transactions()
        .destroy(from, Bytes.ofUtf8(end(range)), REGIONS_MAX)
        .thenCompose(
            (Optional<Bytes> rest) -> {
              if (rest.isPresent()) {
                return destroy(client, range, rest.get());
              }
              states[range] = State.GONE;
              return CompletableFuture.completedFuture(null);
            });
  }

  /**
   * Sends the request to all stores without waiting, because this machine may crash before the
   * responses arrive.
   */
  private void destroyEverywhere(List<StoreInfo> stores, int range) {
    UnsafeDestroyRangeRequest request =
        UnsafeDestroyRangeRequest.newBuilder()
            .setStartKey(ByteString.copyFromUtf8(start(range)))
            .setEndKey(ByteString.copyFromUtf8(end(range)))
            .build();
    List<CompletableFuture<Boolean>> responses = new ArrayList<>();
    for (StoreInfo store : stores) {
      responses.add(
          calls
              .call(store.address(), RpcMethods.of(TikvGrpc.getUnsafeDestroyRangeMethod()), request)
              .thenApply(answer -> !answer.hasRegionError() && answer.getError().isEmpty()));
    }
    CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
        .thenRun(
            () -> {
              if (responses.stream().allMatch(CompletableFuture::join)) {
                states[range] = State.GONE;
              }
            });
  }

  /** Completes any destruction in progress and reads all ranges. */
  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
    for (int i = 0; i < RANGES; i++) {
      int range = i;
      all =
          all.thenCompose(
                  before ->
                      states[range] == State.IN_DESTRUCTION
                          ? destroy(client, range, Bytes.ofUtf8(start(range)))
                          : CompletableFuture.completedFuture(null))
              .thenCompose(done -> read(client, range));
    }
    return all;
  }

  @Override
  public List<Violation> check() {
    return calls.violations();
  }

  private static String start(int range) {
    return "gone/%02d/".formatted(range);
  }

  private static String end(int range) {
    return "gone/%02d0".formatted(range);
  }
}

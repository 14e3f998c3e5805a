package io.arrowraft.dashboard.activity;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.arrowraft.dashboard.page.Formats;
import io.arrowraft.proto.activity.ActivityGrpc;
import io.arrowraft.proto.activity.CancelQueryRequest;
import io.arrowraft.proto.activity.CancelQueryResponse;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The result of cancelling a query on all stores.
 *
 * @param known whether a store lists the query
 * @param unconfirmed the reason for each store that did not confirm the cancellation, by store id
 */
public record QueryCancellation(
    String id, boolean known, long stoppedTasks, Map<Long, String> unconfirmed) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final RpcMethod<CancelQueryRequest, CancelQueryResponse> CANCEL =
      RpcMethods.of(ActivityGrpc.getCancelQueryMethod());

  /**
   * Cancels a query. Fails only if the id is malformed.
   *
   * @param stores the address of each store, by id
   */
  static CompletableFuture<QueryCancellation> send(
      RpcClient rpc, Map<Long, String> stores, String id) {
    CancelQueryRequest request =
        CancelQueryRequest.newBuilder().setId(QueryRow.parseId(id)).build();
    CompletableFuture<QueryCancellation> result =
        CompletableFuture.completedFuture(new QueryCancellation(id, false, 0, Map.of()));
    for (Map.Entry<Long, String> store : stores.entrySet()) {
      result =
          result.thenCombine(
              rpc.call(store.getValue(), CANCEL, request, TIMEOUT)
                  .handle(
                      (response, failure) ->
                          failure == null
                              ? new QueryCancellation(
                                  id, response.getKnown(), response.getStoppedTasks(), Map.of())
                              : new QueryCancellation(
                                  id,
                                  false,
                                  0,
                                  Map.of(
                                      store.getKey(),
                                      String.valueOf(Async.cause(failure).getMessage())))),
              QueryCancellation::plus);
    }
    return result;
  }

  private QueryCancellation plus(QueryCancellation other) {
    Map<Long, String> both = new TreeMap<>(unconfirmed);
    both.putAll(other.unconfirmed);
    return new QueryCancellation(id, known || other.known, stoppedTasks + other.stoppedTasks, both);
  }

  /** Returns whether the query exists and all stores have cancelled it. */
  @JsonProperty
  public boolean succeeded() {
    return known && unconfirmed.isEmpty();
  }

  /** Describes the result for the operator. */
  @JsonProperty
  public String message() {
    List<String> sentences = new ArrayList<>();
    if (known) {
      sentences.add(
          "Cancelled query %s and stopped %s. Its further tasks are rejected for 10 minutes."
              .formatted(id, Formats.plural(stoppedTasks, "running task")));
    } else if (unconfirmed.isEmpty()) {
      sentences.add("No store lists query %s. Check the id.".formatted(id));
    }
    unconfirmed.forEach(
        (store, reason) ->
            sentences.add(
                "Store %d did not confirm the cancellation (%s).".formatted(store, reason)));
    if (!unconfirmed.isEmpty()) {
      sentences.add(
          "The query may continue there. Cancel it again if it is still listed as running.");
    }
    return String.join(" ", sentences);
  }
}

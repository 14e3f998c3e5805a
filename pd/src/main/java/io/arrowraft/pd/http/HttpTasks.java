package io.arrowraft.pd.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.pd.service.LeaderState;
import io.arrowraft.pd.state.NotLeaderException;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs HTTP handlers: reads the state on the event loop, then builds the response on the worker
 * pool.
 */
final class HttpTasks {
  private static final String NOT_LEADER = "This placement driver member is not the leader.";
  private static final int QUEUED_CHANGES_MAX = 1024;

  private final LeaderState leader;
  private final EventLoop loop;
  private final Executor pool;

  /**
   * Queue of changes to the replicated state. The head is the change that is running. Owned by the
   * event loop.
   */
  private final Queue<Runnable> changes = new ArrayDeque<>();

  HttpTasks(LeaderState leader, EventLoop loop, Executor pool) {
    this.leader = leader;
    this.loop = loop;
    this.pool = pool;
  }

  /** Runs a query that any member can serve. */
  <T> CompletionStage<HttpResult> onAnyMember(Supplier<T> query, Function<T, JsonNode> format) {
    return plain(query, result -> json(format.apply(result)));
  }

  /** Like {@link #onAnyMember}, but for a response that is not JSON. */
  <T> CompletionStage<HttpResult> plain(Supplier<T> query, Function<T, HttpResult> format) {
    return run(false, query, format);
  }

  /** Runs a query that only the leader can serve. */
  <T> CompletionStage<HttpResult> onLeader(Supplier<T> query, Function<T, JsonNode> format) {
    return run(true, query, result -> json(format.apply(result)));
  }

  /** Runs a leader-only lookup and responds with 404 if the result is empty. */
  <T> CompletionStage<HttpResult> found(
      Supplier<Optional<T>> query, Function<T, JsonNode> format, String notFoundMessage) {
    return run(
        true,
        query,
        result ->
            result
                .map(value -> json(format.apply(value)))
                .orElseGet(() -> HttpResult.error(404, notFoundMessage)));
  }

  /** An asynchronous change, started on the event loop. */
  @FunctionalInterface
  interface Change<T> {
    CompletionStage<T> begin();
  }

  /**
   * Runs a change to the replicated state on the leader, and responds when the change has been
   * applied. Changes run one at a time: most read the state and propose a modified copy, so
   * concurrent changes would overwrite each other.
   */
  <T> CompletionStage<HttpResult> changing(Change<T> change, Function<T, JsonNode> format) {
    CompletableFuture<HttpResult> answer = new CompletableFuture<>();
    loop.execute(
        () -> {
          if (changes.size() >= QUEUED_CHANGES_MAX) {
            answer.complete(
                HttpResult.error(
                    503, QUEUED_CHANGES_MAX + " changes are already queued. Retry later."));
            return;
          }
          changes.add(() -> begin(change, format, answer));
          answer.whenComplete((response, failure) -> loop.execute(this::beginNextChange));
          if (changes.size() == 1) {
            changes.element().run();
          }
        });
    // Return a copy, so that a caller that cancels the future does not start the next change
    // early.
    return answer.copy();
  }

  /**
   * Runs a scheduling request on the leader. Unlike {@link #changing}, it is not queued behind
   * other requests, because it may take a long time and does not modify the replicated state.
   */
  <T> CompletionStage<HttpResult> scheduling(Change<T> change, Function<T, JsonNode> format) {
    CompletableFuture<HttpResult> answer = new CompletableFuture<>();
    loop.execute(() -> begin(change, format, answer));
    return answer;
  }

  private void beginNextChange() {
    changes.remove();
    if (!changes.isEmpty()) {
      changes.element().run();
    }
  }

  private <T> void begin(
      Change<T> change, Function<T, JsonNode> format, CompletableFuture<HttpResult> answer) {
    if (!leader.serving()) {
      answer.complete(HttpResult.error(503, NOT_LEADER));
      return;
    }
    CompletableFuture.completedFuture(change)
        .thenCompose(Change::begin)
        .thenApply(done -> json(format.apply(done)))
        .whenComplete(
            (response, failure) -> {
              if (failure == null) {
                answer.complete(response);
              } else {
                fail(answer, Async.cause(failure));
              }
            });
  }

  private static void fail(CompletableFuture<HttpResult> answer, Throwable failure) {
    if (failure instanceof IllegalArgumentException) {
      answer.complete(HttpResult.error(400, String.valueOf(failure.getMessage())));
    } else if (failure instanceof NotLeaderException) {
      answer.complete(
          HttpResult.error(
              503,
              "Leadership was lost during the request, so the change may or may not have been"
                  + " applied. Check the current state and retry."));
    } else {
      answer.completeExceptionally(failure);
    }
  }

  private <T> CompletionStage<HttpResult> run(
      boolean asLeader, Supplier<T> query, Function<T, HttpResult> format) {
    CompletableFuture<HttpResult> answer = new CompletableFuture<>();
    loop.execute(
        () -> {
          if (asLeader && !leader.serving()) {
            answer.complete(HttpResult.error(503, NOT_LEADER));
            return;
          }
          try {
            T result = query.get();
            pool.execute(() -> write(answer, result, format));
          } catch (RejectedExecutionException full) {
            answer.complete(HttpResult.error(503, "Too many concurrent requests. Retry later."));
          } catch (RuntimeException failure) {
            fail(answer, failure);
          }
        });
    return answer;
  }

  private static <T> void write(
      CompletableFuture<HttpResult> answer, T result, Function<T, HttpResult> format) {
    try {
      answer.complete(format.apply(result));
    } catch (RuntimeException failure) {
      answer.completeExceptionally(failure);
    }
  }

  private static HttpResult json(JsonNode node) {
    return HttpResult.json(node.toString());
  }
}

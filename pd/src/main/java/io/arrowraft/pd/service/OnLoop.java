package io.arrowraft.pd.service;

import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Runs request handlers on the event loop. An exception fails the response instead of the loop. */
public final class OnLoop {
  private final EventLoop loop;

  public OnLoop(EventLoop loop) {
    this.loop = loop;
  }

  /**
   * Runs {@code work} on the event loop.
   *
   * @return a future of the result, with any failure converted to an RPC error
   */
  public <R> CompletableFuture<R> run(Supplier<CompletionStage<R>> work) {
    CompletableFuture<R> answer = new CompletableFuture<>();
    loop.execute(Async.completing(answer, () -> run(work, answer)));
    return answer;
  }

  private static <R> void run(Supplier<CompletionStage<R>> work, CompletableFuture<R> answer) {
    CompletionStage<R> stage;
    try {
      stage = work.get();
    } catch (RuntimeException refused) {
      answer.completeExceptionally(Headers.wire(refused));
      return;
    }
    stage.whenComplete(
        (value, failure) -> {
          if (failure == null) {
            answer.complete(value);
          } else {
            answer.completeExceptionally(Headers.wire(failure));
          }
        });
  }
}

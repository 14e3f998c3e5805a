package io.arrowraft.server.grants;

import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Delivers the messages of a stream in order, each once it has been permitted, and fails the stream
 * at the first that is not. The handler's flow control limits how many messages wait.
 */
final class PermittedMessages<Q> implements RpcReceiver<Q> {
  private final RpcReceiver<Q> handler;
  private final RpcStream<?> responses;
  private final Function<Q, CompletableFuture<?>> check;

  /** Completes when all earlier events have been delivered. Guarded by this. */
  private CompletableFuture<?> delivered = CompletableFuture.completedFuture(null);

  private volatile boolean failed;

  PermittedMessages(
      RpcReceiver<Q> handler, RpcStream<?> responses, Function<Q, CompletableFuture<?>> check) {
    this.handler = handler;
    this.responses = responses;
    this.check = check;
  }

  @Override
  public void onMessage(Q message) {
    inOrder(() -> check.apply(message).thenRun(() -> handler.onMessage(message)));
  }

  @Override
  public void onComplete() {
    inOrder(() -> done(handler::onComplete));
  }

  @Override
  public void onError(RpcException failure) {
    inOrder(
        () -> {
          failed = true;
          return done(() -> handler.onError(failure));
        });
  }

  @Override
  public void onReady() {
    inOrder(() -> done(handler::onReady));
  }

  private static CompletableFuture<?> done(Runnable event) {
    event.run();
    return CompletableFuture.completedFuture(null);
  }

  private void inOrder(Supplier<CompletableFuture<?>> event) {
    CompletableFuture<Void> next = new CompletableFuture<>();
    CompletableFuture<?> before;
    synchronized (this) {
      before = delivered;
      delivered = next;
    }
    before
        .thenCompose(
            all -> failed ? CompletableFuture.completedFuture(null) : event.get().thenRun(() -> {}))
        .whenComplete(
            (none, failure) -> {
              try {
                if (failure != null) {
                  fail(Async.cause(failure));
                }
              } finally {
                next.complete(null);
              }
            });
  }

  private void fail(Throwable cause) {
    failed = true;
    RpcException status =
        cause instanceof RpcException known
            ? known
            : new RpcException(RpcStatus.INTERNAL, cause.toString(), cause);
    responses.fail(status);
    handler.onError(status);
  }
}

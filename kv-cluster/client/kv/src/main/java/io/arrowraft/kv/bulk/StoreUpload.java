package io.arrowraft.kv.bulk;

import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Streams messages to one store, subject to flow control. Confined to the client's event loop. */
final class StoreUpload<Q, R> {
  private final EventLoop loop;
  private final List<Q> messages;
  private final CompletableFuture<R> response = new CompletableFuture<>();
  private RpcStream<Q> stream;
  private int sent;
  private boolean completed;

  StoreUpload(EventLoop loop, List<Q> messages) {
    this.loop = loop;
    this.messages = messages;
  }

  /**
   * Starts the upload. The future completes on the loop with the store's response or an {@link
   * RpcException}.
   */
  CompletableFuture<R> run(RpcClient rpc, String address, ImportKind<Q, R> kind, Duration timeout) {
    stream =
        rpc.open(
            address,
            kind.method(),
            timeout,
            new RpcReceiver<R>() {
              @Override
              public void onMessage(R message) {
                loop.run(() -> response.complete(message));
              }

              @Override
              public void onComplete() {
                loop.run(
                    () ->
                        response.completeExceptionally(
                            new RpcException(
                                RpcStatus.INTERNAL, "the stream closed without a response")));
              }

              @Override
              public void onError(RpcException failure) {
                loop.run(() -> response.completeExceptionally(failure));
              }

              @Override
              public void onReady() {
                loop.execute(StoreUpload.this::advance);
              }
            });
    stream.request(1);
    advance();
    return response;
  }

  private void advance() {
    if (stream == null || response.isDone()) {
      return;
    }
    while (sent < messages.size() && stream.isReady()) {
      stream.send(messages.get(sent++));
    }
    if (sent == messages.size() && !completed) {
      completed = true;
      stream.complete();
    }
  }

  /** Cancels the upload. Has no effect if the stream has already finished. */
  void cancel() {
    if (stream != null && !response.isDone()) {
      stream.fail(new RpcException(RpcStatus.CANCELLED, "the import cancelled the upload"));
    }
  }
}

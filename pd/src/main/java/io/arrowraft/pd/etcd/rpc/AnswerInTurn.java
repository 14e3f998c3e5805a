package io.arrowraft.pd.etcd.rpc;

import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;

/**
 * Handles a stream sequentially: the next request is read only after the leader has responded to
 * the previous one.
 */
final class AnswerInTurn<Q, R> implements RpcReceiver<Q> {
  private final RpcStream<R> responses;
  private final LeaderCalls.Asked<Q, R> leaders;
  private final RpcCall call;
  private boolean answering;
  private boolean callerDone;

  AnswerInTurn(RpcStream<R> responses, LeaderCalls.Asked<Q, R> leaders, RpcCall call) {
    this.responses = responses;
    this.leaders = leaders;
    this.call = call;
    responses.request(1);
  }

  @Override
  public synchronized void onMessage(Q request) {
    answering = true;
    leaders.to(request, call).whenComplete(this::answered);
  }

  private synchronized void answered(R response, Throwable failure) {
    answering = false;
    if (failure != null) {
      Throwable cause = Async.cause(failure);
      responses.fail(
          cause instanceof RpcException rpc
              ? rpc
              : new RpcException(RpcStatus.INTERNAL, String.valueOf(cause.getMessage()), cause));
      return;
    }
    responses.send(response);
    if (callerDone) {
      responses.complete();
    } else {
      responses.request(1);
    }
  }

  @Override
  public synchronized void onComplete() {
    callerDone = true;
    if (!answering) {
      responses.complete();
    }
  }

  @Override
  public void onError(RpcException failure) {
    // There is no per-stream state to release.
  }
}

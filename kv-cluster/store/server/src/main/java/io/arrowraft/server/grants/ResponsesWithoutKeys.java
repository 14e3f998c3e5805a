package io.arrowraft.server.grants;

import com.google.protobuf.Message;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStream;

/**
 * Removes the keys of other transactions from the responses of a stream. Sending cannot wait for
 * the grants, so the keys are removed even if the user may read them.
 */
record ResponsesWithoutKeys<R>(RpcStream<R> responses) implements RpcStream<R> {
  private static final HiddenKeys ALL = new HiddenKeys(key -> false);

  @Override
  @SuppressWarnings("unchecked") // The result is built from the message.
  public void send(R message) {
    responses.send(
        HiddenKeys.mayApplyTo((Message) message) ? (R) ALL.removeFrom((Message) message) : message);
  }

  @Override
  public boolean isReady() {
    return responses.isReady();
  }

  @Override
  public void runOnWriter(Runnable task) {
    responses.runOnWriter(task);
  }

  @Override
  public void request(int count) {
    responses.request(count);
  }

  @Override
  public void complete() {
    responses.complete();
  }

  @Override
  public void fail(RpcException failure) {
    responses.fail(failure);
  }
}

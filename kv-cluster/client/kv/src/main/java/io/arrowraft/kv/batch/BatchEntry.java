package io.arrowraft.kv.batch;

import com.google.protobuf.Message;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A request that is queued or in flight.
 *
 * @param sinceNanos time at which the request was submitted
 * @param address address of the target store
 * @param onResponse receives the response
 * @param onFailure receives the failure
 * @param sendUnary sends the request as a unary call
 * @param abandoned whether the caller is no longer waiting for the result
 */
record BatchEntry(
    BatchKind kind,
    Message request,
    long sinceNanos,
    Deadline deadline,
    RpcMethod<?, ?> method,
    String address,
    Consumer<Message> onResponse,
    Consumer<RpcException> onFailure,
    Runnable sendUnary,
    Supplier<Boolean> abandoned) {

  /** Returns the method and the address, for error messages. */
  String describe() {
    return method + " at " + address;
  }
}

package io.arrowraft.client.batch;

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
 * @param answered receives the response
 * @param failed receives the failure
 * @param alone sends the request as a unary call
 * @param abandoned whether the caller is no longer waiting for the result
 */
record BatchEntry(
    BatchKind kind,
    Message request,
    long sinceNanos,
    Deadline deadline,
    RpcMethod<?, ?> method,
    String address,
    Consumer<Message> answered,
    Consumer<RpcException> failed,
    Runnable alone,
    Supplier<Boolean> abandoned) {

  /** Returns the method and the address, for error messages. */
  String what() {
    return method + " at " + address;
  }
}

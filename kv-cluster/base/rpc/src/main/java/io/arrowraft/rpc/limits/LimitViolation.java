package io.arrowraft.rpc.limits;

import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;

/**
 * A field of a request that exceeds its limit.
 *
 * @param field path from the request to the field, such as {@code mutations[3].key}
 * @param actual the field's size, count or value, unsigned
 */
public record LimitViolation(Limit limit, String field, long actual) {
  /** Returns this violation with its field path prefixed by the enclosing message. */
  LimitViolation inside(String parent) {
    return new LimitViolation(limit, parent + "." + field, actual);
  }

  /** Returns an error message that states the field, its size, the limit and the remedy. */
  public String message() {
    if (!limit.definition().getProtocolError().isEmpty()) {
      return limit.definition().getProtocolError();
    }
    return "%s is too large: %s, and the limit %s is %s. %s"
        .formatted(
            field,
            limit.quantity(actual),
            limit.kind(),
            limit.quantity(limit.max()),
            limit.definition().getRemedy());
  }

  public RpcException exception() {
    return new RpcException(RpcStatus.INVALID_ARGUMENT, message());
  }
}

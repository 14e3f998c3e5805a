package io.arrowraft.kv.retry;

/** Specifies which overload signals extend the deadline of an operation. */
public enum OverloadPolicy {
  /** None: the deadline is fixed. */
  NONE,
  /** Server-busy errors extend the deadline. */
  BUSY_STORES,
  /** Server-busy errors and request timeouts extend the deadline. Used for batch writes. */
  SLOW_STORES
}

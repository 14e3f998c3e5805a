package io.arrowraft.client.retry;

/** Which signs of overload extend the deadline of an operation. */
public enum Patience {
  /** None: the deadline is fixed. */
  NONE,
  /** Stores that report that they are busy. */
  BUSY_STORES,
  /** Busy stores, and requests that time out. For batch writes. */
  SLOW_STORES
}

package io.arrowraft.server.raw;

import io.arrowraft.keys.Bytes;

/** A raw key with its value. */
public record RawPair(Bytes key, Bytes value) {
  /**
   * Approximate memory per pair in a response, excluding the value: the key and the object
   * overhead.
   */
  static final int OVERHEAD_BYTES = 160;
}

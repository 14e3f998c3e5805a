package io.arrowraft.server.raw;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;

/**
 * The version of TiKV's API that a cluster uses, set by {@code storage.api-version}. It determines
 * how raw keys are stored, and therefore cannot be changed.
 *
 * <pre>
 * V1  raw key "a"                61
 * V2  raw key "a" of keyspace 0  r 00 00 00 61, encoded: 72 00 00 00 61 00 00 00 FC
 * </pre>
 */
public enum ApiVersion {
  /** Raw keys are stored unencoded and share the key space with encoded transactional keys. */
  V1(1),
  /**
   * Every key starts with its mode and keyspace, and all keys are encoded, so every client can
   * decode region boundaries.
   */
  V2(2);

  private final int number;

  ApiVersion(int number) {
    this.number = number;
  }

  /**
   * Returns the version with the given number.
   *
   * @throws IllegalArgumentException if there is no such version
   */
  public static ApiVersion of(int number) {
    return switch (number) {
      case 1 -> V1;
      case 2 -> V2;
      default ->
          throw new IllegalArgumentException(
              "storage.api-version must be 1 or 2, but is " + number);
    };
  }

  public int number() {
    return number;
  }

  /** Converts a raw key to its stored form. */
  public byte[] stored(byte[] key) {
    return this == V1 ? key : Memcomparable.encode(Bytes.wrap(key));
  }

  /** Converts a raw range bound to its stored form. An empty bound stays empty. */
  public byte[] storedBound(byte[] bound) {
    return this == V1 ? bound : Memcomparable.encodeBound(Bytes.wrap(bound));
  }

  /** Converts a stored key back to the raw key. */
  public Bytes plain(Bytes stored) {
    return this == V1 ? stored : Memcomparable.decode(stored.unsafeArray(), stored.length());
  }
}

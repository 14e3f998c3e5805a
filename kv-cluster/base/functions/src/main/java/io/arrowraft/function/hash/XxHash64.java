package io.arrowraft.function.hash;

import io.arrowraft.function.Text;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** The XXH64 hash function, as specified by Yann Collet, with the seed that Spark uses. */
final class XxHash64 {
  private static final long SEED = 42;
  private static final long PRIME_1 = 0x9E3779B185EBCA87L;
  private static final long PRIME_2 = 0xC2B2AE3D27D4EB4FL;
  private static final long PRIME_3 = 0x165667B19E3779F9L;
  private static final long PRIME_4 = 0x85EBCA77C2B2AE63L;
  private static final long PRIME_5 = 0x27D4EB2F165667C5L;
  private static final int STRIPE_BYTES = 32;

  private XxHash64() {}

  static long ofInt(int value) {
    return avalanche(addInt(SEED + PRIME_5 + Integer.BYTES, value));
  }

  static long ofLong(long value) {
    return avalanche(addLong(SEED + PRIME_5 + Long.BYTES, value));
  }

  static long of(Text bytes) {
    int length = bytes.length();
    ByteBuffer in =
        ByteBuffer.wrap(bytes.array(), bytes.offset(), length).order(ByteOrder.LITTLE_ENDIAN);
    long hash = (length >= STRIPE_BYTES ? stripes(in) : SEED + PRIME_5) + length;
    while (in.remaining() >= Long.BYTES) {
      hash = addLong(hash, in.getLong());
    }
    if (in.remaining() >= Integer.BYTES) {
      hash = addInt(hash, in.getInt());
    }
    while (in.hasRemaining()) {
      hash = Long.rotateLeft(hash ^ (Byte.toUnsignedLong(in.get()) * PRIME_5), 11) * PRIME_1;
    }
    return avalanche(hash);
  }

  @SuppressWarnings("ConstantOverflow") // XXH64 arithmetic is modulo 2^64
  private static long stripes(ByteBuffer in) {
    long[] lanes = {SEED + PRIME_1 + PRIME_2, SEED + PRIME_2, SEED, SEED - PRIME_1};
    while (in.remaining() >= STRIPE_BYTES) {
      for (int i = 0; i < lanes.length; i++) {
        lanes[i] = round(lanes[i], in.getLong());
      }
    }
    long hash =
        Long.rotateLeft(lanes[0], 1)
            + Long.rotateLeft(lanes[1], 7)
            + Long.rotateLeft(lanes[2], 12)
            + Long.rotateLeft(lanes[3], 18);
    for (long lane : lanes) {
      hash = (hash ^ round(0, lane)) * PRIME_1 + PRIME_4;
    }
    return hash;
  }

  private static long round(long lane, long value) {
    return Long.rotateLeft(lane + value * PRIME_2, 31) * PRIME_1;
  }

  private static long addLong(long hash, long value) {
    return Long.rotateLeft(hash ^ round(0, value), 27) * PRIME_1 + PRIME_4;
  }

  private static long addInt(long hash, int value) {
    return Long.rotateLeft(hash ^ (Integer.toUnsignedLong(value) * PRIME_1), 23) * PRIME_2
        + PRIME_3;
  }

  private static long avalanche(long hash) {
    long mixed = (hash ^ (hash >>> 33)) * PRIME_2;
    mixed = (mixed ^ (mixed >>> 29)) * PRIME_3;
    return mixed ^ (mixed >>> 32);
  }
}

package io.arrowraft.table.collation;

import java.nio.ByteBuffer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Encodes weights so that the order of the bytes is the order of the strings.
 *
 * <p>A PAD SPACE collation compares strings as if both ended with infinitely many spaces, so {@code
 * 'a'} sorts after {@code 'a\t'}. As in MyRocks, each space is therefore followed by a byte that
 * says whether the next other weight is smaller or larger than a space, or whether there is none.
 */
final class SortKeyWriter {
  private static final int BEFORE_SMALLER = 0;
  private static final int AT_END = 1;
  private static final int BEFORE_LARGER = 2;

  private final IntConsumer bytes;
  private final boolean wide;
  private final int space;
  private int pendingSpaces;

  /**
   * @param wide whether each weight takes two bytes, instead of being encoded like a code point in
   *     UTF-8
   * @param space the weight of a space under PAD SPACE, and otherwise -1
   */
  SortKeyWriter(IntConsumer bytes, boolean wide, int space) {
    this.bytes = bytes;
    this.wide = wide;
    this.space = space;
  }

  void add(int weight) {
    if (weight == space) {
      pendingSpaces++;
      return;
    }
    for (; pendingSpaces > 0; pendingSpaces--) {
      write(space);
      bytes.accept(weight < space ? BEFORE_SMALLER : BEFORE_LARGER);
    }
    write(weight);
  }

  void finish() {
    if (space >= 0) {
      write(space);
      bytes.accept(AT_END);
    }
  }

  private void write(int weight) {
    if (wide) {
      bytes.accept(weight >> Byte.SIZE);
      bytes.accept(weight & 0xFF);
    } else {
      CodePoints.encode(weight, bytes);
    }
  }

  /** Returns the weights of the first level of a sort key. */
  static int[] weightsOf(byte[] key, boolean wide, int space) {
    IntStream.Builder weights = IntStream.builder();
    for (int at = 0; at < key.length; ) {
      int weight = wide ? ByteBuffer.wrap(key).getChar(at) : CodePoints.at(key, at, key.length);
      at += wide ? Character.BYTES : CodePoints.length(key, at, key.length);
      if ((wide && weight == 0) || (weight == space && key[at++] == AT_END)) {
        break;
      }
      weights.add(weight);
    }
    return weights.build().toArray();
  }
}

package io.arrowraft.coprocessor.engine.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Compares the word-wise operations with byte-wise ones, also at the end of a buffer. */
class ByteRangesTest {
  @Property(tries = 2_000)
  void matchesByteWiseOperations(@ForAll long seed) {
    Random random = new Random(seed);
    byte[] bytes = new byte[1 + random.nextInt(40)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (random.nextInt(6) == 0 ? random.nextInt(3) - 1 : 0);
    }
    ByteBuffer data = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    int a = random.nextInt(bytes.length);
    int b = random.nextInt(bytes.length);
    int length = random.nextInt(bytes.length - Math.max(a, b) + 1);
    boolean equal = Arrays.equals(bytes, a, a + length, bytes, b, b + length);
    int distance = bytes.length - a - length;

    assertThat(ByteRanges.same(data, a, data, b, length)).isEqualTo(equal);
    assertThat(ByteRanges.hash(data, a, length) == ByteRanges.hash(data, b, length))
        .isEqualTo(equal);
    assertThat(Integer.signum(ByteRanges.compare(data, a, length, data, b, bytes.length - b)))
        .isEqualTo(
            Integer.signum(Arrays.compareUnsigned(bytes, a, a + length, bytes, b, bytes.length)));
    assertThat(ByteRanges.indexOfPair(data, a, a + length, bytes[b], bytes[0], distance))
        .isEqualTo(
            IntStream.range(a, a + length)
                .filter(at -> bytes[at] == bytes[b] && bytes[at + distance] == bytes[0])
                .findFirst()
                .orElse(-1));
  }
}

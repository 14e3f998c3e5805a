package io.arrowraft.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;

class MemcomparableTest {
  @Example
  void matchesPublishedEncoding() {
    assertThat(encode(Bytes.EMPTY)).isEqualTo(hex("0000000000000000F7"));
    assertThat(encode(hex("010203"))).isEqualTo(hex("0102030000000000FA"));
    assertThat(encode(hex("0102030405060708")))
        .isEqualTo(hex("0102030405060708FF0000000000000000F7"));
  }

  @Property(tries = 300)
  void roundTripsAnyKey(@ForAll @Size(max = 40) byte[] key) {
    Bytes plain = Bytes.copyOf(key);
    byte[] encoded = Memcomparable.encode(plain);
    assertThat(Memcomparable.lowerBound(Bytes.wrap(encoded))).isEqualTo(plain);
    assertThat(Memcomparable.decode(encoded, encoded.length)).isEqualTo(plain);
    assertThat(Memcomparable.decode(ByteBuffer.wrap(encoded), 0, encoded.length)).isEqualTo(key);
    assertThat(Memcomparable.encodedLength(key.length)).isEqualTo(encoded.length);
  }

  @Property(tries = 300)
  void preservesOrder(@ForAll @Size(max = 20) byte[] a, @ForAll @Size(max = 20) byte[] b) {
    Bytes left = Bytes.copyOf(a);
    Bytes right = Bytes.copyOf(b);
    assertThat(Integer.signum(encode(left).compareTo(encode(right))))
        .isEqualTo(Integer.signum(left.compareTo(right)));
  }

  /**
   * Returns random bytes that are biased toward marker values and zeros, which look like padding.
   */
  private static Bytes mixed(Random random, int lengthMax) {
    byte[] bytes = new byte[random.nextInt(lengthMax + 1)];
    int[] likely = {0, 0, 0, 1, 0x61, 0xF6, 0xF7, 0xF9, 0xFE, 0xFF};
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) likely[random.nextInt(likely.length)];
    }
    return Bytes.wrap(bytes);
  }

  @Property(tries = 2000)
  void lowerBoundIsFirstKeyAtOrAfterArbitraryBytes(@ForAll long seed) {
    Random random = new Random(seed);
    Bytes bound = mixed(random, 22);
    if (random.nextBoolean()) {
      // Use a truncated encoding, or an encoding with trailing bytes.
      byte[] whole = encode(mixed(random, 12)).unsafeArray();
      bound = Bytes.wrap(Arrays.copyOf(whole, 1 + random.nextInt(whole.length + 2)));
    }
    Bytes first = Memcomparable.lowerBound(bound);
    assertThat(encode(first)).isGreaterThanOrEqualTo(bound);
    if (!first.isEmpty()) {
      // Check that two keys just below the result encode below the bound: the result without its
      // last byte, and the result with a smaller last byte and a long 0xFF suffix.
      byte[] shorter = Arrays.copyOf(first.unsafeArray(), first.length() - 1);
      assertThat(encode(Bytes.wrap(shorter))).isLessThan(bound);
      byte last = first.unsafeArray()[first.length() - 1];
      if (last != 0) {
        byte[] below = Arrays.copyOf(first.unsafeArray(), first.length() + 20);
        Arrays.fill(below, first.length(), below.length, (byte) 0xFF);
        below[first.length() - 1] = (byte) (last - 1);
        assertThat(encode(Bytes.wrap(below))).isLessThan(bound);
      }
    }
  }

  @Property(tries = 2000)
  void encodedBoundPartitionsEncodedKeysLikeTheOriginalBound(@ForAll long seed) {
    Random random = new Random(seed);
    Bytes bound = mixed(random, 22);
    Bytes encoded = Memcomparable.encodedBound(bound);
    assertThat(encoded.isEmpty()).isEqualTo(bound.isEmpty());
    assertThat(bound.isEmpty() || Memcomparable.isEncoded(encoded.toByteArray())).isTrue();
    assertThat(Memcomparable.encodedBound(encoded)).isEqualTo(encoded);
    Bytes key = encode(mixed(random, 12));
    assertThat(key.compareTo(encoded) >= 0).isEqualTo(key.compareTo(bound) >= 0);
  }

  @Property(tries = 2000)
  void boundBetweenSeparatesTwoKeys(@ForAll long seed) {
    Random random = new Random(seed);
    Bytes a = mixed(random, 12);
    Bytes b = mixed(random, 12);
    if (!a.equals(b)) {
      Bytes before = a.compareTo(b) < 0 ? a : b;
      Bytes key = a.compareTo(b) < 0 ? b : a;
      Bytes bound = Bytes.wrap(Memcomparable.boundBetween(before.toByteArray(), key.toByteArray()));
      assertThat(bound).isGreaterThan(before).isLessThanOrEqualTo(key);
    }
  }

  @Example
  void boundBetweenIsEncodedOnlyIfFirstEightBytesDiffer() {
    assertThat(boundBetween("user/1", "user/2")).isEqualTo(encode(Bytes.ofUtf8("user/1")));
    assertThat(boundBetween("customer/1", "customer/2")).isEqualTo(Bytes.ofUtf8("customer/2"));
  }

  private static Bytes boundBetween(String before, String key) {
    return Bytes.wrap(
        Memcomparable.boundBetween(
            Bytes.ofUtf8(before).toByteArray(), Bytes.ofUtf8(key).toByteArray()));
  }

  @Example
  void rejectsMalformedEncodings() {
    for (String malformed :
        List.of(
            "",
            "01",
            "0102030000000000FF",
            "0102030000000000F6",
            "0102030000000001FA",
            "0102030000000000FA0102030000000000FA")) {
      byte[] bytes = hex(malformed).toByteArray();
      assertThatIllegalArgumentException()
          .as(malformed)
          .isThrownBy(() -> Memcomparable.decode(bytes, bytes.length));
    }
  }

  @Example
  void stripsSuffixAfterEncoding() {
    byte[] key = encode(Bytes.ofUtf8("a key of three groups")).toByteArray();
    byte[] version = Arrays.copyOf(key, key.length + 8);
    assertThat(Memcomparable.withoutSuffix(version)).isEqualTo(key);
    assertThat(Memcomparable.withoutSuffix(key)).isEqualTo(key);
    byte[] plain = Bytes.ofUtf8("plain").toByteArray();
    assertThat(Memcomparable.withoutSuffix(plain)).isEqualTo(plain);
  }

  @Example
  void keepsUnboundedRangeUnbounded() {
    assertThat(Memcomparable.encode(KeyRange.ALL)).isEqualTo(KeyRange.ALL);
  }

  private static Bytes encode(Bytes key) {
    return Bytes.wrap(Memcomparable.encode(key));
  }

  private static Bytes hex(String hex) {
    return Bytes.ofHex(hex);
  }
}

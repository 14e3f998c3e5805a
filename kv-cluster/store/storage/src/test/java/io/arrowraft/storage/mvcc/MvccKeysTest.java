package io.arrowraft.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.storage.engine.EngineException;
import java.util.Arrays;
import java.util.HexFormat;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class MvccKeysTest {
  @Test
  void encodesKeysInEightByteGroupsWithMarkers() {
    assertThat(encoded("")).isEqualTo("0000000000000000f7");
    assertThat(encoded("01 02 03")).isEqualTo("0102030000000000fa");
    assertThat(encoded("01 02 03 04 05 06 07 08"))
        .isEqualTo("0102030405060708ff0000000000000000f7");
    assertThat(encoded("01 02 03 04 05 06 07 08 09"))
        .isEqualTo("0102030405060708ff0900000000000000f8");
  }

  @Test
  void appendsInvertedBigEndianTimestamp() {
    byte[] key =
        MvccKeys.withTimestamp(Memcomparable.encode(Bytes.ofUtf8("a")), 0x0102030405060708L);

    assertThat(hex(key)).isEqualTo("6100000000000000f8" + "fefdfcfbfaf9f8f7");
    assertThat(MvccKeys.timestamp(key)).isEqualTo(0x0102030405060708L);
    assertThat(hex(MvccKeys.withoutTimestamp(key))).isEqualTo("6100000000000000f8");
  }

  @Test
  void keepsEmptyBoundUnencoded() {
    assertThat(Memcomparable.encodeBound(Bytes.EMPTY)).isEmpty();
    assertThat(Memcomparable.encode(new KeyRange(Bytes.EMPTY, Bytes.EMPTY)))
        .isEqualTo(KeyRange.ALL);
  }

  @Test
  void reportsMalformedKeyAsCorruption() {
    for (String malformed :
        new String[] {
          "",
          "01",
          "0102030000000000ff",
          "0102030000000000f6",
          "0102030000000001fa",
          "0102030000000000fa0102030000000000fa"
        }) {
      assertThatThrownBy(() -> MvccKeys.decode(HexFormat.of().parseHex(malformed)))
          .as(malformed)
          .isInstanceOfSatisfying(
              EngineException.class,
              e -> assertThat(e.kind()).isEqualTo(EngineException.Kind.CORRUPTION));
    }
  }

  @Property
  void encodingPreservesOrderAndRoundTrips(
      @ForAll @Size(max = 20) byte[] left, @ForAll @Size(max = 20) byte[] right) {
    byte[] encodedLeft = Memcomparable.encode(Bytes.copyOf(left));
    byte[] encodedRight = Memcomparable.encode(Bytes.copyOf(right));

    assertThat(MvccKeys.decode(encodedLeft)).isEqualTo(Bytes.copyOf(left));
    assertThat(Integer.signum(Arrays.compareUnsigned(encodedLeft, encodedRight)))
        .isEqualTo(Integer.signum(Arrays.compareUnsigned(left, right)));
  }

  @Property
  void versionsSortNewestFirstAndBeforeNextKey(
      @ForAll @Size(max = 10) byte[] key, @ForAll long one, @ForAll long other) {
    Bytes userKey = Bytes.copyOf(key);
    byte[] encoded = Memcomparable.encode(userKey);
    byte[] first = MvccKeys.withTimestamp(encoded, one);
    byte[] second = MvccKeys.withTimestamp(encoded, other);

    assertThat(Integer.signum(Arrays.compareUnsigned(first, second)))
        .isEqualTo(Integer.signum(Long.compareUnsigned(other, one)));
    assertThat(Arrays.compareUnsigned(first, Memcomparable.encode(userKey.next()))).isNegative();
    assertThat(Memcomparable.encode(new KeyRange(userKey, userKey.next())).contains(first))
        .isTrue();
  }

  private static String encoded(String userKey) {
    return hex(Memcomparable.encode(Bytes.wrap(HexFormat.of().parseHex(userKey.replace(" ", "")))));
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }
}

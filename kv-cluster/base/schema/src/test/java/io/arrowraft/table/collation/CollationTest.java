package io.arrowraft.table.collation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class CollationTest {
  private static final int[] ALPHABET = "aAáb sß\t\u00a0\u0301%_\\％中한😀😁".codePoints().toArray();

  /**
   * Stored keys contain these bytes. If this test fails, change the code back: do not update a
   * digest.
   */
  @ParameterizedTest
  @CsvSource({
    "UTF8MB4_0900_AI_CI, b76a81db80c7f7d57b245290",
    "UTF8MB4_0900_AS_CI, 0ec936a37b68ae68af80be6c",
    "UTF8MB4_0900_AS_CS, 0a5796886d7a519173826cee",
    "UTF8MB4_UNICODE_CI, 7dd044df46da00c57a4d8244",
    "UTF8MB4_UNICODE_520_CI, edcffb0634c6c66f5451f550",
    "UTF8MB4_GENERAL_CI, a7b24945957069beffb1a42c",
    "UTF8MB4_SWEDISH_CI, 33c40669ba6622b17ded2cd3",
    "UTF8MB4_ESPERANTO_CI, 89a96ebbbd09bddb5ae40209",
    "UTF8MB4_BIN, d0263dfa31498f8e75c33f13",
    "UTF8_LCASE, 11d2c7ecee82b9bd1dbf0828",
    "LATIN1_SWEDISH_CI, 8dbabdb1fb2f60c7aeea2b29"
  })
  void sortKeysAndFoldsOfAllCodePointsNeverChange(Collation collation, String expected)
      throws NoSuchAlgorithmException {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    for (int codePoint = 0; codePoint <= Character.MAX_CODE_POINT; codePoint++) {
      if (codePoint < Character.MIN_SURROGATE || codePoint > Character.MAX_SURROGATE) {
        digest.update(collation.sortKey("a " + Character.toString(codePoint)));
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(collation.fold(codePoint)).array());
      }
    }
    assertThat(HexFormat.of().formatHex(digest.digest(), 0, 12)).isEqualTo(expected);
  }

  /** The expected results come from MySQL 8.4. */
  @ParameterizedTest
  @CsvSource({
    "UTF8MB4_0900_AI_CI, Straße, STRASSE, 0",
    "UTF8MB4_0900_AI_CI, 'a ', a, 1",
    "UTF8MB4_0900_AI_CI, 😀, 😁, -1",
    "UTF8MB4_0900_AS_CI, É, é, 0",
    "UTF8MB4_0900_AS_CI, é, e, 1",
    "UTF8MB4_0900_AS_CS, A, a, 1",
    "UTF8MB4_0900_AS_CS, A, b, -1",
    "UTF8MB4_UNICODE_CI, 'ß ', ss, 0",
    "UTF8MB4_UNICODE_CI, 😀, 😁, 0",
    "UTF8MB4_UNICODE_520_CI, 😀, 😁, -1",
    "UTF8MB4_SWEDISH_CI, ä, z, 1",
    "UTF8MB4_SWEDISH_CI, Ü, y, 0",
    "UTF8MB4_ESPERANTO_CI, Ĉa, cz, 1",
    "UTF8MB4_GENERAL_CI, ß, s, 0",
    "UTF8MB4_GENERAL_CI, 'a\t', a, -1",
    "UTF8MB4_BIN, 'a  ', a, 0",
    "UTF8MB4_BIN, a, B, 1",
    "LATIN1_SWEDISH_CI, å, z, 1",
    "LATIN1_SWEDISH_CI, 'Ü ', y, 0"
  })
  void comparesLikeMySql(Collation collation, String left, String right, int expected) {
    assertThat(compare(collation, left, right)).isEqualTo(expected);
  }

  @Test
  void comparesPaddedStringsAsIfTheyEndedWithSpaces() {
    Random random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      String left = text(random, "a \t".codePoints().toArray());
      String right = text(random, "a \t".codePoints().toArray());
      assertThat(compare(Collation.UTF8MB4_BIN, left, right))
          .as("[%s] [%s]", left, right)
          .isEqualTo(Integer.signum("%-9s".formatted(left).compareTo("%-9s".formatted(right))));
    }
  }

  @ParameterizedTest
  @EnumSource
  void foldingKeepsTheKeyAndAPrefixBoundsTheKeysOfLongerStrings(Collation collation) {
    Random random = new Random(2);
    for (int i = 0; i < 2_000; i++) {
      String start = text(random, ALPHABET);
      byte[] key = collation.sortKey(start + text(random, ALPHABET));
      byte[] prefix =
          collation.sortKeyPrefix(collation.fold(start).getBytes(StandardCharsets.UTF_8));

      assertThat(compare(collation, start, collation.fold(start))).as(start).isZero();
      assertThat(Arrays.copyOf(key, prefix.length)).as(start).isEqualTo(prefix);
    }
  }

  @ParameterizedTest
  @EnumSource
  void agreesWithTheOthersOnTheEqualityOfPrintableAscii(Collation collation) {
    for (char left = '!'; left <= '~'; left++) {
      for (char right = '!'; right <= '~'; right++) {
        boolean equal =
            collation.ignoresCase() ? ("" + left).equalsIgnoreCase("" + right) : left == right;
        assertThat(compare(collation, "" + left, "" + right) == 0).isEqualTo(equal);
      }
    }
    assertThat(IntStream.range(0, 0x80).map(collation::fold)).allMatch(folded -> folded < 0x80);
  }

  @ParameterizedTest
  @EnumSource
  void describesASortKeyAndAcceptsMalformedText(Collation collation) {
    assertThat(collation.describe(collation.sortKey("ann b@中.org"))).isEqualTo("ann b@中.org");
    assertThat(collation.sortKey(new byte[] {(byte) 0xE2, 'a'}))
        .isEqualTo(collation.sortKey("\uFFFDa"));
  }

  private static int compare(Collation collation, String left, String right) {
    return Integer.signum(
        Arrays.compareUnsigned(collation.sortKey(left), collation.sortKey(right)));
  }

  private static String text(Random random, int[] alphabet) {
    int[] chosen =
        random.ints(random.nextInt(6), 0, alphabet.length).map(i -> alphabet[i]).toArray();
    return new String(chosen, 0, chosen.length);
  }
}

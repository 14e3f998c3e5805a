package io.arrowraft.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.table.error.ValueException;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class VariantTest {
  private static final Variant ORDER =
      Variant.parseJson(
          """
          {"user": {"name": "Ada", "e.mail": null}, "items": [7, 1.50, 2e0, "\\u00e9\\n", [true]]}
          """);

  @Test
  void printsCompactJsonWithSortedFields() {
    assertThat(ORDER.toJson())
        .isEqualTo(
            "{\"items\":[7,1.5,2.0,\"é\\n\",[true]],\"user\":{\"e.mail\":null,\"name\":\"Ada\"}}");
  }

  @Test
  void encodesTheExampleOfTheReader() {
    Variant example = Variant.parseJson("{\"b\": 7, \"a\": \"x\"}");
    assertThat(HexFormat.of().formatHex(example.metadata())).isEqualTo("01020001026261");
    assertThat(HexFormat.of().formatHex(example.value())).isEqualTo("020201000200040c070578");
  }

  @Test
  void distinguishesMissingValuesFromJsonNull() {
    assertThat(ORDER.get("$.user['e.mail']")).contains(Variant.NULL);
    assertThat(ORDER.get("$.user['e.mail']", String.class)).isEmpty();
    for (String missing :
        List.of("$.User", "$.items[5]", "$.user[0]", "$.items.a", "$.user.name.a")) {
      assertThat(ORDER.get(missing)).as(missing).isEmpty();
    }
  }

  @Test
  void returnsJavaValuesWithoutConvertingThem() {
    assertThat(ORDER.get("$.user.name")).contains(Variant.parseJson("\"Ada\""));
    assertThat(ORDER.get("$.items", Object.class))
        .contains(List.of(7L, new BigDecimal("1.50"), 2.0, "é\n", List.of(true)));
    assertThat(ORDER.get("$.user", Map.class).orElseThrow().get("name")).isEqualTo("Ada");
    assertThatThrownBy(() -> ORDER.get("$.items[1]", Long.class))
        .isInstanceOf(ValueException.class)
        .hasMessageContaining("$.items[1] has the class BigDecimal, not Long");
  }

  @Test
  void rejectsInvalidPaths() {
    for (String path : List.of("user", "$.", "$[-1]", "$[*]", "$['a]", "$..a")) {
      assertThatThrownBy(() -> ORDER.get(path))
          .isInstanceOf(ValueException.class)
          .hasMessageContaining("Invalid variant path '" + path + "'");
    }
  }

  @Test
  void rejectsInvalidJsonWithItsPosition() {
    for (String json :
        List.of(
            "",
            "{",
            "[1,]",
            "{a:1}",
            "01",
            "1.",
            "nul",
            "1 2",
            "\"a",
            "\"\n\"",
            "\"\\x\"",
            "\"\\u12\"",
            "\"\\ud800\"",
            "{\"a\":1,\"a\":2}",
            "[".repeat(100_000))) {
      assertThatThrownBy(() -> Variant.parseJson(json))
          .isInstanceOf(ValueException.class)
          .hasMessageStartingWith("Invalid JSON at character ");
    }
    String deepest = "[".repeat(1000) + "]".repeat(1000);
    Variant deep = Variant.parseJson(deepest);
    assertThat(Variant.of(deep.metadata(), deep.value()).toJson()).isEqualTo(deepest);
  }

  @Test
  void rejectsTruncatedBytes() {
    byte[] metadata = ORDER.metadata();
    byte[] value = ORDER.value();
    for (int length = 0; length < value.length; length++) {
      assertMalformed(metadata, Arrays.copyOf(value, length));
    }
    for (int length = 0; length < metadata.length; length++) {
      assertMalformed(Arrays.copyOf(metadata, length), value);
    }
  }

  @Test
  void rejectsElementsThatShareTheirBytes() {
    // An array of two elements, both of which are the same string of 20 bytes.
    byte[] value = Arrays.copyOf(new byte[] {3, 2, 0, 0, 21, 20 << 2 | 1}, 26);
    assertMalformed(Variant.NULL.metadata(), value);
  }

  @Test
  void everyAcceptedCorruptionCanBeRead() {
    int rejected = 0;
    int length = ORDER.metadata().length;
    for (int at = 0; at < length + ORDER.value().length; at++) {
      for (int replacement = 0; replacement < 256; replacement++) {
        byte[] metadata = ORDER.metadata();
        byte[] value = ORDER.value();
        (at < length ? metadata : value)[at < length ? at : at - length] = (byte) replacement;
        Variant accepted;
        try {
          accepted = Variant.of(metadata, value);
        } catch (ValueException e) {
          rejected++;
          continue;
        }
        assertThat(accepted.toJson()).isNotEmpty();
        accepted.get("$", Object.class);
      }
    }
    assertThat(rejected).isGreaterThan(10_000);
  }

  private static void assertMalformed(byte[] metadata, byte[] value) {
    assertThatThrownBy(() -> Variant.of(metadata, value))
        .isInstanceOf(ValueException.class)
        .hasMessageStartingWith("The variant is malformed");
  }

  @Test
  void rejectsNamesThatShareBytes() {
    // The offsets 0, 2, 0, 1 make name 0 "ab" and name 2 "a". The object has these two members.
    byte[] metadata = {1, 3, 0, 2, 0, 1, 'a', 'b'};
    byte[] object = {2, 2, 2, 0, 0, 1, 2, 0, 0};

    assertThatThrownBy(() -> Variant.of(metadata, object)).hasMessageContaining("negative length");
    assertThatThrownBy(() -> Variant.wrap(metadata, object).reader().name(0, 0))
        .hasMessageContaining("negative length");
  }
}

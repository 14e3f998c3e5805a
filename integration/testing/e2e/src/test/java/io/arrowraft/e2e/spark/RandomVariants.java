package io.arrowraft.e2e.spark;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.UUID;
import org.apache.spark.types.variant.Variant;
import org.apache.spark.types.variant.VariantBuilder;

/** Generates JSON, variants and paths, with an emphasis on the limits of casts. */
final class RandomVariants {
  private static final List<String> NAMES =
      List.of("a", "b", "A", "", "a.b", "é", "\uE000", "\uD83D\uDE00", "it's");

  private static final List<String> NUMBERS =
      List.of(
          ("0 -0 1 -1 127 128 -128 -129 32767 32768 -32769 2147483647 2147483648 -2147483648"
                  + " -2147483649 9223372036854775807 9223372036854775808 -9223372036854775808"
                  + " -9223372036854775809 16777217 9007199254740993 0.0 -0.0 0.5 -0.5 1.50 100.000"
                  + " 127.9 -128.9 128.0 0.005 99.995 999.994 999.995 2147483647.5 -2147483648.5"
                  + " 0.99999999999999999999 0.0000001 1.00000005960464477539062501 1e0 1E2 -1.5e-7"
                  + " 2e23 1e19 9.223372036854775807e18 1e39 1e400 -1e400 1e-400 0e50 3.4028236e38"
                  + " 99999999999999999999999999999999999999 100000000000000000000000000000000000000"
                  + " 0.00000000000000000000000000000000000001 -0.12345678901234567890123456789012345678"
                  + " 0.000000000000000000000000000000000000001")
              .split(" "));

  private static final List<String> STRINGS =
      List.of(
          ("|x|t|TRUE|Yes|n|no|off|+|-|+5|-007|00000000000000000000000012|1.|.5|.|1..2|1d|2F|0x1p3"
                  + "|1_000|١٢|1e-99|inf|-Infinity|NaN|nan|+NaN|null|é\uD83D\uDE00|\\\\|\\\"|\\u001f\\/\\b"
                  + "|2024-02-29|2023-02-29|2024-2-3|2024|0000-01-01|0001-01-01|9999-12-31|2024-13-01"
                  + "|2024-05-17x|2024-05-17T|2024-05-17 junk|2024-05-17T09:30|2024-05-17T24:00:00"
                  + "|2024-05-17T09:30:60|2024-05-17T09:30:00|2024-03-10 02:30:00|2024-05-17T09:30:00."
                  + "|2024-05-17T09:30:00Z|1500-05-17 09:30:00.5Z|2024-05-17T09:30:00.123456789-08:30"
                  + "|1969-12-31T23:59:59.9999999|2024-05-17T09:30:00.1234567891Z|2024-05-17T09:30:00+19:00"
                  + "|2024-05-17T09:30:00+0200|2024-05-17T09:30:00 UTC|0001-01-01T00:00:00+01:00|epoch")
              .split("\\|"));

  private static final List<String> BLANKS = List.of(" ", "\\t", "\\u0000", "\\u007f", "\\u00a0");

  private final Random random;

  RandomVariants(long seed) {
    random = new Random(seed);
  }

  /** Returns each of the notable scalars, as JSON. Numbers also occur as strings. */
  static List<String> notableScalars() {
    List<String> all = new ArrayList<>(List.of("null", "true", "false"));
    all.addAll(NUMBERS);
    NUMBERS.forEach(number -> all.add('"' + number + '"'));
    STRINGS.forEach(text -> all.add('"' + text + '"'));
    return all;
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  String json(int depth) {
    return switch (random.nextInt(depth == 0 ? 6 : 12)) {
      case 0 -> pick(List.of("null", "true", "false"));
      case 1 -> pick(NUMBERS);
      case 2 -> number().toPlainString();
      case 3 -> number().toPlainString() + "e" + random.nextInt(-30, 30);
      case 4 -> '"' + blank() + pick(random.nextBoolean() ? STRINGS : NUMBERS) + blank() + '"';
      case 5 -> '"' + number().toString().repeat(random.nextInt(10) == 0 ? 30 : 1) + '"';
      case 6, 7 -> array(depth);
      default -> object(depth);
    };
  }

  /** Returns a text with repeated names, single quotes, an inserted token or a missing end. */
  String irregular(String json) {
    int at = random.nextInt(json.length() + 1);
    return switch (random.nextInt(4)) {
      case 0 -> json.replace("\"b\":", "\"a\":");
      case 1 -> json.replace('"', '\'');
      case 2 ->
          json.substring(0, at)
              + pick(List.of("\t", "\"", ",", "]", "}", "0", "\\ud83d"))
              + json.substring(at);
      default -> json.substring(0, at);
    };
  }

  private BigDecimal number() {
    BigInteger digits = new BigInteger(random.nextInt(1, random.nextBoolean() ? 64 : 135), random);
    return new BigDecimal(
        random.nextBoolean() ? digits : digits.negate(),
        random.nextBoolean() ? 0 : random.nextInt(20));
  }

  private String blank() {
    return random.nextInt(3) == 0 ? pick(BLANKS) : "";
  }

  private String array(int depth) {
    StringJoiner elements = new StringJoiner(", ", "[", "]");
    boolean large = random.nextInt(40) == 0;
    for (int i = large ? 300 : random.nextInt(4); i > 0; i--) {
      elements.add(json(large ? 0 : depth - 1));
    }
    return elements.toString();
  }

  private String object(int depth) {
    List<String> names = new ArrayList<>(NAMES);
    names.removeIf(name -> random.nextInt(4) == 0);
    for (int i = random.nextInt(10) == 0 ? pick(List.of(30, 300)) : 0; i > 0; i--) {
      names.add("k" + i);
    }
    Collections.shuffle(names, random);
    StringJoiner fields = new StringJoiner(",\n", "{", "}");
    names.forEach(
        name -> fields.add('"' + name + "\": " + json(name.startsWith("k") ? 0 : depth - 1)));
    return fields.toString();
  }

  /** Returns a value of a kind that JSON cannot express, alone or in an array. */
  Variant typed() {
    VariantBuilder builder = new VariantBuilder(false);
    long bits = random.nextLong() >> random.nextInt(1, 64);
    switch (random.nextInt(7)) {
      case 0 -> builder.appendDate((int) (bits % 5_000_000));
      case 1 -> builder.appendTimestamp(bits);
      case 2 -> builder.appendTimestampNtz(bits);
      case 3 -> builder.appendFloat(pick(List.of(bits / 7f, -0f, Float.NaN, 1 / 0f, 2147483648f)));
      case 4 -> builder.appendDouble(pick(List.of(Double.NaN, -1 / 0d, -0d, bits / 3d)));
      case 5 -> builder.appendBinary(BigInteger.valueOf(bits).toByteArray());
      default -> builder.appendUuid(new UUID(bits, random.nextLong()));
    }
    if (random.nextInt(4) == 0) {
      builder.finishWritingArray(0, new ArrayList<>(List.of(0)));
    }
    return builder.result();
  }

  String path() {
    StringBuilder path = new StringBuilder("$");
    for (int i = random.nextInt(3); i > 0; i--) {
      String name = random.nextInt(8) == 0 ? "k" + random.nextInt(40) : pick(NAMES);
      path.append(
          switch (random.nextInt(4)) {
            case 0 -> "[" + pick(List.of(0, 1, 2, 299)) + "]";
            case 1 -> name.contains("'") ? "[0]" : "['" + name + "']";
            case 2 -> name.isEmpty() ? ".a" : "." + name;
            default -> "[\"" + name + "\"]";
          });
    }
    return path.toString();
  }
}

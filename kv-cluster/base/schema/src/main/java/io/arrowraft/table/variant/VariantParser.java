package io.arrowraft.table.variant;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts JSON (RFC 8259) to the same variant bytes as Spark's {@code parse_json}. */
public final class VariantParser {
  private static final Pattern NUMBER =
      Pattern.compile("-?(?:0|[1-9][0-9]*)(\\.[0-9]+)?([eE][+-]?[0-9]+)?");
  private static final int DECIMAL_DIGITS_MAX = 38;
  private static final int SHOWN_CHARACTERS = 20;

  private final String json;
  private final boolean mysql;
  private final Matcher number;
  private final VariantWriter out = new VariantWriter();
  private int at;

  private VariantParser(String json, boolean mysql) {
    this.mysql = mysql;
    this.json = json;
    this.number = NUMBER.matcher(json);
  }

  /**
   * Parses one JSON value.
   *
   * @param result receives the metadata and the value
   * @throws VariantException if the text is not JSON, or an object has the same name twice
   */
  public static <T> T parse(String json, BiFunction<byte[], byte[], T> result) {
    return new VariantParser(json, /* mysql= */ false).document(result);
  }

  /**
   * Like {@link #parse}, but with MySQL's rules: the last of several fields with one name counts,
   * and a number such as 1e400 is invalid.
   */
  public static <T> T parseAsMySql(String json, BiFunction<byte[], byte[], T> result) {
    return new VariantParser(json, /* mysql= */ true).document(result);
  }

  private <T> T document(BiFunction<byte[], byte[], T> result) {
    value(1);
    skipSpace();
    if (at < json.length()) {
      throw expected("the end of the text");
    }
    return result.apply(out.metadata(), out.value());
  }

  private void value(int depth) {
    if (take("{")) {
      object(depth);
    } else if (take("[")) {
      array(depth);
    } else if (take("\"")) {
      out.string(string());
    } else if (take("true")) {
      out.bool(true);
    } else if (take("false")) {
      out.bool(false);
    } else if (take("null")) {
      out.nullValue();
    } else {
      number();
    }
  }

  private void object(int depth) {
    checkDepth(depth);
    int start = out.length();
    Map<String, VariantWriter.Child> fields = new TreeMap<>();
    if (!take("}")) {
      do {
        require("\"");
        String name = string();
        if (fields.put(name, new VariantWriter.Child(out.nameId(name), out.length())) != null
            && !mysql) {
          throw invalid("the object has two fields named '" + name + "'");
        }
        require(":");
        value(depth + 1);
      } while (take(","));
      require("}");
    }
    out.container(true, start, fields.values());
  }

  private void array(int depth) {
    checkDepth(depth);
    int start = out.length();
    List<VariantWriter.Child> elements = new ArrayList<>();
    if (!take("]")) {
      do {
        elements.add(new VariantWriter.Child(0, out.length()));
        value(depth + 1);
      } while (take(","));
      require("]");
    }
    out.container(false, start, elements);
  }

  private void checkDepth(int depth) {
    if (depth > VariantReader.DEPTH_MAX) {
      throw invalid("objects and arrays can have at most " + VariantReader.DEPTH_MAX + " levels");
    }
  }

  /** A number with an exponent or more than 38 digits becomes a double. All others stay exact. */
  private void number() {
    if (!number.region(at, json.length()).lookingAt()) {
      throw expected("a value");
    }
    at = number.end();
    String text = number.group();
    if (number.group(2) == null && text.length() <= "-0.".length() + DECIMAL_DIGITS_MAX) {
      BigDecimal exact = new BigDecimal(text);
      if (number.group(1) == null && exact.unscaledValue().bitLength() < Long.SIZE) {
        out.integer(exact.longValue());
        return;
      }
      if (Math.max(exact.precision(), exact.scale()) <= DECIMAL_DIGITS_MAX) {
        out.decimal(exact);
        return;
      }
    }
    double rounded = Double.parseDouble(text);
    if (mysql && Double.isInfinite(rounded)) {
      throw invalid("the number does not fit a DOUBLE");
    }
    out.floating(rounded);
  }

  /** Reads the rest of a string after its opening quote. */
  private String string() {
    StringBuilder text = new StringBuilder();
    boolean surrogates = false;
    while (at < json.length() && json.charAt(at) >= ' ' && json.charAt(at) != '"') {
      char next = json.charAt(at++);
      char decoded = next == '\\' ? escaped() : next;
      surrogates |= Character.isSurrogate(decoded);
      text.append(decoded);
    }
    if (!json.startsWith("\"", at)) {
      throw expected("the end of the string");
    }
    if (surrogates && !StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      throw invalid("the string contains an unpaired surrogate");
    }
    at++;
    return text.toString();
  }

  private char escaped() {
    int simple = at < json.length() ? "\"\\/bfnrt".indexOf(json.charAt(at)) : -1;
    if (simple >= 0) {
      at++;
      return "\"\\/\b\f\n\r\t".charAt(simple);
    }
    if (!json.startsWith("u", at)
        || at + 5 > json.length()
        || !json.substring(at + 1, at + 5).chars().allMatch(HexFormat::isHexDigit)) {
      throw expected("an escape sequence");
    }
    at += 5;
    return (char) HexFormat.fromHexDigits(json, at - 4, at);
  }

  private void skipSpace() {
    while (at < json.length() && " \t\r\n".indexOf(json.charAt(at)) >= 0) {
      at++;
    }
  }

  private boolean take(String token) {
    skipSpace();
    boolean found = json.startsWith(token, at);
    at += found ? token.length() : 0;
    return found;
  }

  private void require(String token) {
    if (!take(token)) {
      throw expected("'" + token + "'");
    }
  }

  private VariantException expected(String what) {
    String rest = json.substring(at, Math.min(json.length(), at + SHOWN_CHARACTERS));
    return invalid(
        "expected "
            + what
            + (rest.isEmpty() ? ", but the text ends" : ", but found '" + rest + "'"));
  }

  private VariantException invalid(String reason) {
    return new VariantException("Invalid JSON at character " + (at + 1) + ": " + reason + ".");
  }
}

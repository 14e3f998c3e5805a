package io.arrowraft.sql.recorded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.sql.expression.mysql.ComparedOutcome;
import io.arrowraft.sql.expression.mysql.ComparedOutcome.Temporal;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Converts an outcome to and from the lines of a recording: {@code error 1054}, or rows such as
 * {@code 1.50 | 'it''s' | x'00ff' | 2024-02-29 | NULL}. The notation shows the kind of each value,
 * so the number 1 does not equal the string '1'.
 */
final class OutcomeText {
  private static final String ERROR = "error ";
  private static final String NULL = "NULL";
  private static final String CURRENT_TIME = "<now>";
  private static final Pattern VALUE = Pattern.compile("(?:'[^']*')+|[^ |]+(?: [^ |]+)?");
  private static final Pattern NUMBER = Pattern.compile("-?[\\d.]+(E[-+]\\d+)?");

  private OutcomeText() {}

  static List<String> format(ComparedOutcome outcome) {
    return outcome.failed()
        ? List.of(ERROR + outcome.error())
        : outcome.rows().stream().map(OutcomeText::formatRow).toList();
  }

  static ComparedOutcome parse(List<String> lines) {
    if (lines.size() == 1 && lines.get(0).startsWith(ERROR)) {
      int number = Integer.parseInt(lines.get(0).substring(ERROR.length()));
      return new ComparedOutcome(List.of(), number, "");
    }
    return ComparedOutcome.ofRows(lines.stream().map(OutcomeText::parseRow).toList());
  }

  private static String formatRow(List<Object> row) {
    return row.stream().map(OutcomeText::formatValue).collect(Collectors.joining(" | "));
  }

  private static String formatValue(Object value) {
    if (value instanceof String bytes) {
      return formatString(bytes.getBytes(ISO_8859_1));
    } else if (value instanceof JsonNode document) {
      return formatString(document.toString().getBytes(UTF_8));
    } else if (value instanceof Temporal time) {
      return time.isCurrentTime() ? CURRENT_TIME : time.text();
    }
    return value == null ? NULL : value.toString();
  }

  private static String formatString(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    boolean printable =
        Arrays.equals(text.getBytes(UTF_8), bytes)
            && text.chars().noneMatch(Character::isISOControl);
    return printable
        ? "'" + text.replace("'", "''") + "'"
        : "x'" + HexFormat.of().formatHex(bytes) + "'";
  }

  private static List<Object> parseRow(String line) {
    return VALUE
        .matcher(line)
        .results()
        .map(MatchResult::group)
        .map(OutcomeText::parseValue)
        .toList();
  }

  private static Object parseValue(String text) {
    if (text.equals(NULL)) {
      return null;
    } else if (text.equals(CURRENT_TIME)) {
      return Temporal.currentTime();
    } else if (text.startsWith("'")) {
      return new String(unquote(text).getBytes(UTF_8), ISO_8859_1);
    } else if (text.startsWith("x'")) {
      return new String(HexFormat.of().parseHex(unquote(text)), ISO_8859_1);
    }
    return NUMBER.matcher(text).matches() ? new BigDecimal(text) : new Temporal(text);
  }

  private static String unquote(String literal) {
    return literal.substring(literal.indexOf('\'') + 1, literal.length() - 1).replace("''", "'");
  }
}

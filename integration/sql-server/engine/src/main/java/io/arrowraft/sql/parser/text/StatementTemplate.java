package io.arrowraft.sql.parser.text;

import io.arrowraft.sql.parser.text.Token.Kind;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.types.DataType;

/**
 * A statement whose values have been replaced by parameters, so that statements that differ only in
 * their values share a plan. For example, {@code WHERE id = 7 AND name = ?} becomes {@code WHERE id
 * = <0> AND name = <1>}.
 *
 * @param key equal for two templates only if their tokens, the types of their parameters and the
 *     text of their select lists are equal
 * @param tokens the tokens, with a {@code PARAMETER} token for each parameter
 * @param parameters by slot
 * @param dependsOnClock whether a string such as {@code 'today'} occurs, which Spark evaluates
 *     during planning
 */
public record StatementTemplate(
    String key, List<Token> tokens, List<Parameter> parameters, boolean dependsOnClock) {
  static final int RELATIVE_DATE_LENGTH_MAX = 64;

  /** Where a parameter occurs. */
  public enum Position {
    /** An operand of an operator, or an element of {@code IN}, in a condition or an assignment. */
    OPERAND,
    /** A whole value in a row of {@code INSERT}. Only these parameters keep a slot if NULL. */
    ROW_VALUE,
    /** Any other place, such as a function argument, where Catalyst may require a constant. */
    OTHER
  }

  /**
   * A value that was taken out of the statement.
   *
   * @param literal the tokens of the literal; empty for a placeholder or a variable
   * @param decimalOperand whether it is a placeholder or a variable that MySQL's arithmetic treats
   *     as a {@code DECIMAL(65,30)}
   */
  public record Parameter(
      SqlValue value, Position position, List<Token> literal, boolean decimalOperand) {}

  /**
   * Returns the template of a statement. An {@code INSERT} of several rows has one template for
   * each row, which is that of the same statement with only this row.
   *
   * @param arguments the values of the placeholders; null if they are unknown
   * @param variables returns the value of a variable
   */
  public static Iterator<StatementTemplate> of(
      SqlText text, List<SqlValue> arguments, Function<String, SqlValue> variables) {
    if (arguments != null) {
      text.requireArguments(arguments.size());
    }
    List<Token> tokens = text.tokens();
    Map<Integer, DataType> rowTypes = new HashMap<>();
    int first = firstRow(text);
    if (first < 0) {
      return List.of(new LiteralLifter(text, tokens, arguments, variables).lift(first, rowTypes))
          .iterator();
    }
    List<List<Token>> rows = new ArrayList<>();
    int end = first - 1;
    do {
      int open = end + 1;
      end = Math.min(tokens.size(), SqlText.closing(tokens, open) + 1);
      rows.add(tokens.subList(open, end));
    } while (text.token(end).is(",") && text.token(end + 1).is("("));
    List<Token> tail = tokens.subList(end, tokens.size());
    return rows.stream()
        .map(
            row -> {
              List<Token> single = new ArrayList<>(first + row.size() + tail.size());
              single.addAll(tokens.subList(0, first));
              single.addAll(row);
              single.addAll(tail);
              return new LiteralLifter(text, single, arguments, variables).lift(first, rowTypes);
            })
        .iterator();
  }

  /** Returns whether Spark reads a string, such as {@code 'today'}, as a date by its name. */
  public static boolean isRelativeDate(String string) {
    String word = string.length() < RELATIVE_DATE_LENGTH_MAX ? string.trim() : "";
    return word.length() >= "now".length()
        && "ntye".indexOf(Character.toLowerCase(word.charAt(0))) >= 0
        && DateTimeUtils.convertSpecialDate(word, ZoneOffset.UTC).isDefined();
  }

  /** Returns the position of the first row of {@code INSERT ... VALUES}, or -1. */
  private static int firstRow(SqlText text) {
    if (!text.token(0).is("INSERT") && !text.token(0).is("REPLACE")) {
      return -1;
    }
    for (int i = 2; i < text.tokens().size(); i++) {
      Token token = text.token(i);
      if (token.is("(")) {
        i = SqlText.closing(text.tokens(), i);
      } else if (token.is("SELECT") || token.is("SET") || token.is("ON")) {
        break;
      } else if ((token.is("VALUES") || token.is("VALUE"))
          && text.token(i + 1).is("(")
          && !text.token(i - 1).is("INTO")
          && !text.token(i - 1).is(".")) {
        return i + 1;
      }
    }
    return -1;
  }

  /** Returns the tokens, with the literals of some slots put back. */
  public List<Token> restore(BitSet slots) {
    List<Token> restored = new ArrayList<>(tokens.size());
    for (Token token : tokens) {
      int slot = token.kind() == Kind.PARAMETER ? Integer.parseInt(token.text()) : -1;
      if (slot >= 0 && slots.get(slot) && !parameters.get(slot).literal().isEmpty()) {
        restored.addAll(parameters.get(slot).literal());
      } else {
        restored.add(token);
      }
    }
    return restored;
  }
}

package io.arrowraft.sql.parser.text;

import io.arrowraft.sql.parser.text.Token.Kind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A statement whose values have been replaced by parameters. For example, {@code WHERE id = 7 AND
 * name = ?} becomes {@code WHERE id = <0> AND name = <1>}. Lifting builds no syntax tree, so a
 * statement with a cached plan is never parsed.
 */
public final class LiftedStatement {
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
   * A parameter.
   *
   * @param listIndex the number of commas before it within its parentheses, which is the column of
   *     a row value
   * @param arithmeticOperand whether it replaces a placeholder or a variable next to an arithmetic
   *     operator, as in {@code price * ?}
   */
  public record Slot(
      ValueSource source, Position position, int listIndex, boolean arithmeticOperand) {}

  /** Supplies the values that the grammar requires as literals, as in {@code LIMIT ?}. */
  public interface InlineValues {
    /** Returns the value if it is a character string. */
    Optional<String> string(ValueSource source);

    /** Returns the digits of the value if it is a number. */
    Optional<String> number(ValueSource source);
  }

  private final SqlText original;
  private final String key;
  private final List<Token> tokens;
  private final List<Slot> slots;

  /** For each slot, the tokens of its literal; none for a placeholder or a variable. */
  private final List<List<Token>> literals;

  LiftedStatement(
      SqlText original,
      String key,
      List<Token> tokens,
      List<Slot> slots,
      List<List<Token>> literals) {
    this.original = original;
    this.key = key;
    this.tokens = tokens;
    this.slots = slots;
    this.literals = literals;
  }

  /**
   * Lifts the values of a statement. An {@code INSERT} of several rows has one result for each row,
   * which is that of the same statement with only this row.
   */
  public static Iterator<LiftedStatement> of(SqlText text, InlineValues values) {
    List<Token> tokens = text.tokens();
    int first = firstRow(text);
    if (first < 0) {
      return List.of(new LiteralLifter(text, tokens, values).lift(first)).iterator();
    }
    List<List<Token>> rows = new ArrayList<>();
    int end = first - 1;
    do {
      int open = end + 1;
      end = Math.min(tokens.size(), SqlText.closing(tokens, open) + 1);
      rows.add(tokens.subList(open, end));
    } while (text.token(end).is(",") && text.token(end + 1).is("("));
    List<Token> tail = tokens.subList(end, tokens.size());
    if (isPartOfQuery(text, first, end)) {
      return List.of(new LiteralLifter(text, tokens, values).lift(/* row= */ -1)).iterator();
    }
    return rows.stream()
        .map(
            row -> {
              List<Token> single = new ArrayList<>(first + row.size() + tail.size());
              single.addAll(tokens.subList(0, first));
              single.addAll(row);
              single.addAll(tail);
              return new LiteralLifter(text, single, values).lift(first);
            })
        .iterator();
  }

  /** Returns the position of the first row of {@code INSERT ... VALUES}, or -1. */
  static int firstRow(SqlText text) {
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

  /**
   * Returns whether the rows from {@code first} to before {@code end} are not inserted as they are.
   * Spark's grammar allows that, as in {@code INSERT INTO t VALUES (1), (2) LIMIT 1}.
   */
  static boolean isPartOfQuery(SqlText text, int first, int end) {
    return text.dialect() == Dialect.SPARK
        && (end < text.tokens().size() || !followsTarget(text, first));
  }

  /** Returns whether only {@code INSERT INTO [TABLE] t [(a, b)] VALUES} precedes a row. */
  private static boolean followsTarget(SqlText text, int row) {
    int next = text.token(2).is("TABLE") ? 4 : 3;
    while (text.token(next).is(".")) {
      next += 2;
    }
    if (text.token(next).is("(")) {
      next = SqlText.closing(text.tokens(), next) + 1;
    }
    return next + 1 == row;
  }

  /** Returns a key that is equal only for the same tokens, options and text of the select lists. */
  public String key() {
    return key;
  }

  /** Returns the parameters in the order of their numbers. */
  public List<Slot> slots() {
    return slots;
  }

  /** Returns whether a string literal that was not lifted satisfies a condition. */
  public boolean keepsString(Predicate<String> condition) {
    for (Token token : tokens) {
      if (token.kind() == Kind.STRING && condition.test(token.text())) {
        return true;
      }
    }
    return false;
  }

  /** Returns the statement for the parser, with the literals of some slots put back. */
  public SqlText text(BitSet restoredSlots) {
    List<Token> restored = new ArrayList<>(tokens.size());
    for (Token token : tokens) {
      int slot = token.kind() == Kind.PARAMETER ? Integer.parseInt(token.text()) : -1;
      if (slot >= 0 && restoredSlots.get(slot) && !literals.get(slot).isEmpty()) {
        restored.addAll(literals.get(slot));
      } else {
        restored.add(token);
      }
    }
    return new SqlText(
        original.source(), original.dialect(), original.options(), restored, /* placeholders= */ 0);
  }
}

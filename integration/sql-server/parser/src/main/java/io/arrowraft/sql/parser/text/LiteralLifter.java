package io.arrowraft.sql.parser.text;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.LiftedStatement.InlineValues;
import io.arrowraft.sql.parser.text.LiftedStatement.Position;
import io.arrowraft.sql.parser.text.LiftedStatement.Slot;
import io.arrowraft.sql.parser.text.Token.Kind;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link LiftedStatement} in one pass over the tokens.
 *
 * <p>A literal becomes a parameter only in a condition, an assignment or a row of {@code INSERT},
 * and only next to an operator or in a list. Elsewhere its value can determine a type, a label or a
 * column ordinal. Placeholders and variables become parameters everywhere, except where the grammar
 * requires a literal, as after {@code LIMIT}. A variable that the statement assigns is kept.
 */
final class LiteralLifter {
  /** Longer {@code IN} lists are padded to a power of two, so that few lengths need a plan. */
  private static final int UNPADDED_LIST_MAX = 4;

  private static final Set<String> OPERATORS =
      Set.of(
          "=", "==", "<", ">", "<=", ">=", "<>", "!=", "<=>", "+", "-", "*", "/", "%", "BETWEEN",
          "AND", "THEN", "ELSE", "LIKE");

  /** Functions whose result type depends on the value of an argument after the first. */
  private static final Set<String> TYPED_BY_ARGUMENT =
      Set.of("ROUND", "TRUNCATE", "STR_TO_DATE", "FORMAT");

  private static final Set<String> ARITHMETIC = Set.of("+", "-", "*", "/", "%");

  private static final Set<String> BEFORE_CONSTANT =
      Set.of("LIMIT", "OFFSET", "INTERVAL", "ESCAPE", "SEPARATOR", "OF");

  private enum Clause {
    SELECT_LIST,
    CONDITION,
    ROW,
    LIMIT,
    OTHER
  }

  /** The state of one level of parentheses. */
  private static final class Level {
    @Nullable Level outer;
    Clause clause = Clause.OTHER;

    /** Whether the text at this level is part of the label of a result column. */
    boolean inLabel;

    /** Whether this is a list of values, as opposed to the arguments of a function. */
    boolean list;

    int open;
    int firstToken;
    int element;
  }

  private final SqlText text;
  private final List<Token> in;
  private final InlineValues inlineValues;
  private final StringBuilder key = new StringBuilder(128);
  private final List<Token> out;
  private final List<Slot> slots = new ArrayList<>();
  private final List<List<Token>> literals = new ArrayList<>();
  private Level level = new Level();

  /** The position of the latest variable in an {@code INTO} clause. */
  private int lastTarget = Integer.MIN_VALUE;

  LiteralLifter(SqlText text, List<Token> tokens, InlineValues inlineValues) {
    this.text = text;
    this.in = tokens;
    this.inlineValues = inlineValues;
    this.out = new ArrayList<>(tokens.size());
  }

  /**
   * Lifts the values.
   *
   * @param row the position of the row of an {@code INSERT}, or -1
   */
  LiftedStatement lift(int row) {
    for (int i = 0; i < in.size(); i++) {
      appendGap(i);
      int last = at(i).is("-") && at(i + 1).kind() == Kind.NUMBER ? i + 1 : i;
      Position position = position(i, last);
      ValueSource source = source(i, last, position);
      if (source == null) {
        copy(i, row);
      } else {
        replace(i, last, source, position);
        i = last;
      }
    }
    // The same text has another meaning with other options.
    text.options().forEach(option -> key.append('\0').append(option.ordinal()));
    return new LiftedStatement(text, key.toString(), out, slots, literals);
  }

  /** Replaces the tokens of a value with a parameter, or with a literal where one is required. */
  private void replace(int first, int last, ValueSource source, Position position) {
    Token token = in.get(first);
    if (token.kind() == Kind.VARIABLE) {
      key.append(text.source(), token.start(), token.end());
    }
    if (requiresLiteral(first) && inline(token, source)) {
      return;
    }
    boolean isLiteral = source instanceof LiteralValue;
    Slot slot = new Slot(source, position, level.element, !isLiteral && isArithmeticOperand(first));
    addParameter(token, slot, isLiteral ? in.subList(first, last + 1) : List.of());
  }

  private boolean isArithmeticOperand(int position) {
    return ARITHMETIC.contains(at(position - 1).keyword())
        || ARITHMETIC.contains(at(position + 1).keyword());
  }

  private Token at(int position) {
    return SqlText.at(in, position);
  }

  /** Separates two tokens in the key. Spaces and comments matter only where they are in a label. */
  private void appendGap(int position) {
    int start = at(position - 1).end();
    int end = in.get(position).start();
    if (isLabel() && start >= 0) {
      key.append(text.source(), start, end);
    } else {
      key.append(' ');
    }
  }

  private boolean isLabel() {
    return level.inLabel || level.clause == Clause.SELECT_LIST;
  }

  private Position position(int first, int last) {
    if (level.inLabel || (level.clause != Clause.CONDITION && level.clause != Clause.ROW)) {
      return Position.OTHER;
    }
    Token before = at(first - 1);
    Token after = at(last + 1);
    if (level.list && (before.is("(") || before.is(",")) && (after.is(",") || after.is(")"))) {
      return level.clause == Clause.ROW && level.outer != null && level.outer.outer == null
          ? Position.ROW_VALUE
          : Position.OPERAND;
    }
    return OPERATORS.contains(before.keyword()) && after.kind() != Kind.STRING
        ? Position.OPERAND
        : Position.OTHER;
  }

  /** Returns the value to take out of the text, or null to keep the token. */
  private @Nullable ValueSource source(int first, int last, Position position) {
    Token token = in.get(last);
    if (token.kind() == Kind.PLACEHOLDER) {
      return new ValueSource.Placeholder(Integer.parseInt(token.text()), exampleArgument(first));
    } else if (token.kind() == Kind.VARIABLE) {
      return variable(first);
    } else if (token.is("NULL")) {
      return position == Position.ROW_VALUE ? LiteralValue.NULL : null;
    } else if (position == Position.OTHER) {
      return null;
    }
    LiteralValue literal = text.literal(token, /* negated= */ last > first).orElse(null);
    return literal instanceof LiteralValue.WideDecimal ? null : literal;
  }

  private @Nullable ValueSource variable(int position) {
    String name = in.get(position).text();
    if (!isAssigned(position)) {
      return new ValueSource.Variable(name);
    } else if (text.dialect() != Dialect.MYSQL) {
      throw SqlError.UNSUPPORTED.exception(
          "A query cannot assign to %s. Use SET %<s = (SELECT ...).", name);
    }
    return null;
  }

  /** Returns whether a variable follows {@code INTO}, or changes while the statement runs. */
  private boolean isAssigned(int position) {
    if (at(position - 1).is("INTO") || (at(position - 1).is(",") && position - 2 == lastTarget)) {
      lastTarget = position;
    }
    return position == lastTarget
        || text.assignedVariables().contains(at(position).text().toLowerCase(Locale.ROOT));
  }

  private LiteralValue exampleArgument(int position) {
    Token before = at(position - 1);
    if (before.is("ESCAPE") || before.is("SEPARATOR")) {
      return new LiteralValue.Text("!");
    }
    return requiresLiteral(position) ? new LiteralValue.Int(1) : LiteralValue.NULL;
  }

  private boolean requiresLiteral(int position) {
    return level.clause == Clause.LIMIT
        || BEFORE_CONSTANT.contains(at(position - 1).keyword())
        || (level.element > 0 && TYPED_BY_ARGUMENT.contains(at(level.open - 1).keyword()))
        || at(position + 1).is("PRECEDING")
        || at(position + 1).is("FOLLOWING");
  }

  /** Writes a string or a number as a literal. Returns false for other values. */
  private boolean inline(Token token, ValueSource source) {
    Optional<String> string = inlineValues.string(source);
    Optional<String> digits = string.or(() -> inlineValues.number(source));
    if (string.isPresent() && level.clause != Clause.LIMIT) {
      out.add(token.with(Kind.STRING, string.get()));
    } else if (digits.isPresent()) {
      String number = plainNumber(digits.get());
      if (number.startsWith("-")) {
        out.add(token.with(Kind.SYMBOL, "-"));
        key.append('-');
      }
      out.add(token.with(Kind.NUMBER, number.substring(number.startsWith("-") ? 1 : 0)));
    } else {
      return false;
    }
    key.append("?=").append(out.get(out.size() - 1).sql()).append('?');
    return true;
  }

  private static String plainNumber(String number) {
    try {
      BigDecimal parsed = number.length() > 80 ? null : new BigDecimal(number);
      if (parsed != null && Math.abs((long) parsed.scale()) <= LiteralValue.Decimal.DIGITS_MAX) {
        return parsed.stripTrailingZeros().toPlainString();
      }
    } catch (NumberFormatException notANumber) {
      throw new SqlException(
          SqlError.INVALID_ARGUMENT, "The argument '" + number + "' must be a number.", notANumber);
    }
    throw SqlError.INVALID_ARGUMENT.exception("The argument '%.80s' has too many digits.", number);
  }

  private void addParameter(Token token, Slot slot, List<Token> literal) {
    key.append("??");
    out.add(token.with(Kind.PARAMETER, Integer.toString(slots.size())));
    slots.add(slot);
    literals.add(literal);
  }

  private void copy(int position, int row) {
    Token token = in.get(position);
    if (token.is(")") && level.outer != null) {
      if (at(level.open - 1).is("IN")) {
        padList();
      }
      level = level.outer;
    }
    key.append(text.source(), token.start(), token.end());
    out.add(token);
    if (token.is("(")) {
      open(position, row);
    } else if (token.is(",")) {
      level.element++;
    } else if (token.kind() == Kind.WORD && !at(position - 1).is(".")) {
      level.clause = clauseAfter(position);
      level.list &= !token.is("SELECT");
    }
  }

  private void open(int position, int row) {
    Token before = at(position - 1);
    Level inner = new Level();
    inner.outer = level;
    inner.open = position;
    inner.firstToken = out.size();
    inner.clause = position == row ? Clause.ROW : level.clause;
    inner.inLabel =
        level.inLabel
            || (level.clause == Clause.SELECT_LIST
                && !(at(position + 1).is("SELECT")
                    && at(SqlText.closing(in, position) + 1).is("AS")));
    inner.list =
        position == row
            || before.is("IN")
            || (before.kind() == Kind.SYMBOL && OPERATORS.contains(before.keyword()))
            || (level.list && (before.is("(") || before.is(",")));
    level = inner;
  }

  /** Returns the clause that a word starts. A word that may be a name never ends a select list. */
  private Clause clauseAfter(int position) {
    Token token = in.get(position);
    if (level.clause == Clause.SELECT_LIST) {
      boolean ends =
          (token.is("FROM") && !at(position - 1).is("DISTINCT"))
              || token.is("WHERE")
              || token.is("LIMIT");
      if (!ends) {
        return Clause.SELECT_LIST;
      }
    }
    return switch (token.keyword()) {
      case "SELECT" -> Clause.SELECT_LIST;
      case "WHERE", "ON", "HAVING" -> Clause.CONDITION;
      case "SET" -> text.isWrite() ? Clause.CONDITION : level.clause;
      case "LIMIT" -> Clause.LIMIT;
      case "FROM", "JOIN", "BY", "WINDOW", "VALUES", "UNION", "EXCEPT", "INTERSECT" ->
          token.is("VALUES") && level.clause == Clause.CONDITION ? level.clause : Clause.OTHER;
      default -> level.clause;
    };
  }

  /** Repeats the last element of a list that consists of parameters. */
  private void padList() {
    int length = level.element + 1;
    if (length <= UNPADDED_LIST_MAX
        || isLabel()
        || out.size() - level.firstToken != 2 * length - 1
        || out.get(out.size() - 1).kind() != Kind.PARAMETER) {
      return;
    }
    Token comma = out.get(out.size() - 2);
    Token last = out.get(out.size() - 1);
    int lastSlot = slots.size() - 1;
    for (int i = length; Integer.bitCount(i) > 1; i++) {
      key.append(", ");
      out.add(comma);
      addParameter(last, slots.get(lastSlot), literals.get(lastSlot));
      key.append(' ');
    }
  }
}

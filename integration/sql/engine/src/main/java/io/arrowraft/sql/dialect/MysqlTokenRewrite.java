package io.arrowraft.sql.dialect;

import static io.arrowraft.sql.dialect.Terms.INTERNAL_PREFIX;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.text.SqlText;
import io.arrowraft.sql.text.Token;
import io.arrowraft.sql.text.Token.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Replaces the syntax of MySQL's expressions that Spark's parser rejects or reads differently. */
final class MysqlTokenRewrite {
  /** Stands for {@code ESCAPE ''}, because Spark's parser requires a character. */
  static final char NO_ESCAPE = '\0';

  private static final Set<String> PREFIX_OPERATORS = Set.of("-", "+", "~", "!", "BINARY");
  private static final Set<String> ARITHMETIC = Set.of("+", "-", "*", "/", "%", "DIV", "MOD");
  private static final Set<String> PREDICATES = Set.of("IN", "LIKE", "REGEXP", "RLIKE", "BETWEEN");
  private static final Set<String> CHARACTER_SETS = Set.of("UTF8", "UTF8MB3", "UTF8MB4");

  private final List<Token> in;
  private final List<Token> out;

  private MysqlTokenRewrite(List<Token> in) {
    this.in = in;
    this.out = new ArrayList<>(in.size());
  }

  static List<Token> rewrite(List<Token> tokens) {
    MysqlTokenRewrite rewrite = new MysqlTokenRewrite(tokens);
    rewrite.copy(0, tokens.size());
    return rewrite.out;
  }

  private Token at(int position) {
    return SqlText.at(in, position);
  }

  private void copy(int from, int to) {
    for (int i = from; i < to; ) {
      int next = at(i - 1).is(".") ? i : replace(i);
      if (next == i) {
        out.add(at(next++));
      }
      i = next;
    }
  }

  /** Replaces the construct that starts at {@code i}. Returns its end, or {@code i} if none. */
  private int replace(int i) {
    boolean call = at(i + 1).is("(");
    return switch (at(i).keyword()) {
      case "CAST", "CONVERT" -> call ? castOrConvert(i) : i;
      case "CHAR" -> call ? charUsing(i) : i;
      case "GROUP_CONCAT" -> call ? groupConcat(i) : i;
      case "INTERVAL" -> interval(i);
      case "->", "->>" -> jsonArrow(i);
      case "BINARY" -> binaryOperator(i);
      case "=", "<>", "!=", "<", "<=", ">", ">=", "<=>" -> checkPrecedence(i);
      case "!" -> not(i);
      case "&&" -> emit(i + 1, "AND");
      case "XOR" -> emit(i + 1, "OR", INTERNAL_PREFIX + "xor", "(", ")", "OR");
      case "MOD" -> call && find(i + 1, ",") >= 0 ? i : emit(i + 1, "%");
      case "ESCAPE" -> emptyEscape(i);
      case "TIME", "TIMESTAMP" -> typedLiteral(i);
      case "CURRENT_TIMESTAMP", "CURRENT_TIME", "LOCALTIME", "LOCALTIMESTAMP" -> clock(i);
      case "UTC_TIMESTAMP", "UTC_DATE", "UTC_TIME" -> clock(i);
      default -> i;
    };
  }

  /** Appends words and symbols, and returns {@code next}. */
  private int emit(int next, String... texts) {
    emit(texts);
    return next;
  }

  private void emit(String... texts) {
    for (String text : texts) {
      out.add(Token.of(Character.isLetter(text.charAt(0)) ? Kind.WORD : Kind.SYMBOL, text));
    }
  }

  private void emitString(String text) {
    out.add(Token.of(Kind.STRING, text));
  }

  private int closing(int open) {
    int close = SqlText.closing(in, open);
    if (close == in.size()) {
      throw SqlError.SYNTAX.exception(
          "Syntax error: the parenthesis after '%s' is not closed.", at(open - 1).text());
    }
    return close;
  }

  /** Returns the position of a keyword directly inside a pair of parentheses, or -1. */
  private int find(int open, String keyword) {
    return find(open + 1, closing(open), keyword);
  }

  private int find(int from, int to, String keyword) {
    for (int i = from; i < to; i = at(i).is("(") ? closing(i) + 1 : i + 1) {
      if (at(i).is(keyword) && !at(i - 1).is(".")) {
        return i;
      }
    }
    return -1;
  }

  /** Returns the end of the literal, column, call, {@code CASE} or parenthesis at a position. */
  private int operandEnd(int start) {
    int i = start;
    while (PREFIX_OPERATORS.contains(at(i).keyword())) {
      if (++i - start > SqlText.NESTING_MAX) {
        throw SqlError.SYNTAX.exception("Syntax error: too many consecutive operators.");
      }
    }
    if (at(i).is("CASE")) {
      for (int depth = 0; i < in.size(); i++) {
        depth += at(i).is("CASE") ? 1 : at(i).is("END") && !at(i - 1).is(".") ? -1 : 0;
        if (depth == 0) {
          break;
        }
      }
      return Math.min(i + 1, in.size());
    }
    while (at(i).isName() && at(i + 1).is(".")) {
      i += 2;
    }
    if (at(i).isName() && at(i + 1).is("(")) {
      i++;
    }
    i = at(i).is("(") ? closing(i) + 1 : i + 1;
    return Math.min(at(i).is("->") || at(i).is("->>") ? i + 2 : i, in.size());
  }

  private int arithmeticEnd(int start) {
    int end = operandEnd(start);
    while (ARITHMETIC.contains(at(end).keyword())) {
      end = operandEnd(end + 1);
    }
    return end;
  }

  /** MySQL reads {@code a = b IN (1)} as {@code a = (b IN (1))}, and Spark the other way. */
  private int checkPrecedence(int comparison) {
    int end = arithmeticEnd(comparison + 1);
    Token next = at(at(end).is("NOT") ? end + 1 : end);
    if (PREDICATES.contains(next.keyword())) {
      throw SqlError.UNSUPPORTED.exception(
          "A comparison before %s needs parentheses, as in a = (b %<s ...).", next.keyword());
    }
    return comparison;
  }

  private int castOrConvert(int start) {
    int close = closing(start + 1);
    boolean convert = at(start).is("CONVERT");
    int using = convert ? find(start + 1, "USING") : -1;
    if (using >= 0) {
      emitCast(start + 2, using, typeOfCharacterSet(at(using + 1)), null);
      return close + 1;
    }
    int separator = find(start + 1, convert ? "," : "AS");
    if (separator < 0) {
      return start;
    }
    String type = at(separator + 1).keyword();
    if (!MysqlCasts.TYPES.contains(type)) {
      emit("CAST", "(");
      copy(start + 2, separator);
      emit("AS");
      if (type.equals("REAL")) {
        emit("DOUBLE", ")");
      } else {
        out.addAll(in.subList(separator + 1, close + 1));
      }
      return close + 1;
    }
    int rest = separator + 2;
    Token size = at(rest).is("(") ? at(rest + 1) : null;
    rest += size != null ? 3 : at(rest).is("INTEGER") || at(rest).is("INT") ? 1 : 0;
    if (at(rest).is("CHARSET") || (at(rest).is("CHARACTER") && at(++rest).is("SET"))) {
      type = typeOfCharacterSet(at(rest + 1));
      rest += 2;
    }
    if (rest != close) {
      throw SqlError.SYNTAX.exception("Syntax error near '%s' in a type.", at(rest).text());
    }
    emitCast(start + 2, separator, type, size);
    return close + 1;
  }

  private static String typeOfCharacterSet(Token name) {
    String upperCase = name.text().toUpperCase(Locale.ROOT);
    if (!upperCase.equals("BINARY") && !CHARACTER_SETS.contains(upperCase)) {
      throw SqlError.UNSUPPORTED.exception(
          "The character set %s is not supported. Use utf8mb4.", name.text());
    }
    return upperCase.equals("BINARY") ? "BINARY" : "CHAR";
  }

  private void emitCast(int from, int to, String type, Token size) {
    emit(INTERNAL_PREFIX + "cast", "(");
    copy(from, to);
    finishCast(type, size);
  }

  private void finishCast(String type, Token size) {
    emit(",");
    emitString(type);
    if (size != null) {
      emit(",");
      out.add(size);
    }
    emit(")");
  }

  /** Handles {@code CHAR(65, 66 USING utf8mb4)}. */
  private int charUsing(int start) {
    int using = find(start + 1, "USING");
    if (using < 0) {
      return start;
    }
    emit(INTERNAL_PREFIX + "cast", "(", "char");
    copy(start + 1, using);
    emit(")");
    finishCast(typeOfCharacterSet(at(using + 1)), null);
    return closing(start + 1) + 1;
  }

  private int typedLiteral(int start) {
    if (at(start + 1).kind() != Kind.STRING) {
      return start;
    }
    emitCast(
        start + 1,
        start + 2,
        at(start).is("TIME") ? "TIME" : "DATETIME",
        Token.of(Kind.NUMBER, "6"));
    return start + 2;
  }

  private int clock(int start) {
    if (at(start + 1).is("(") || at(start - 1).is("AS")) {
      return start;
    }
    out.add(at(start));
    return emit(start + 1, "(", ")");
  }

  private int emptyEscape(int start) {
    if (at(start + 1).kind() != Kind.STRING || !at(start + 1).text().isEmpty()) {
      return start;
    }
    emit("ESCAPE");
    emitString(String.valueOf(NO_ESCAPE));
    return start + 2;
  }

  /** Unlike {@code NOT}, the operator {@code !} binds more tightly than comparisons. */
  private int not(int start) {
    int end = operandEnd(start);
    emit("(", "NOT");
    copy(start + 1, end);
    return emit(end, ")");
  }

  private int binaryOperator(int start) {
    Token next = at(start + 1);
    boolean isType = at(start - 1).is("::") || next.is(")") || next.is(",") || next.is(">");
    if (isType || next.kind() == Kind.END) {
      return start;
    }
    Token previous = at(start - 1);
    if (previous.is("REGEXP") || previous.is("RLIKE")) {
      // Regular expressions are always case-sensitive.
      return start + 1;
    }
    int end = operandEnd(start);
    if (previous.is("LIKE")) {
      // Only a marker: after a cast, the pattern could no longer select a range of a key.
      emit(INTERNAL_PREFIX + "binary_pattern", "(");
      copy(start + 1, end);
      return emit(end, ")");
    }
    emitCast(start + 1, end, "BINARY", null);
    return end;
  }

  /** Handles {@code t.column->'$.path'}. Any other arrow belongs to a lambda function. */
  private int jsonArrow(int arrow) {
    Token path = at(arrow + 1);
    if (!at(arrow - 1).isName() || path.kind() != Kind.STRING || !path.text().startsWith("$")) {
      return arrow;
    }
    int first = out.size() - 1;
    while (first >= 2 && out.get(first - 1).is(".")) {
      first -= 2;
    }
    List<Token> column = List.copyOf(out.subList(first, out.size()));
    out.subList(first, out.size()).clear();
    emit(at(arrow).is("->>") ? new String[] {"json_unquote", "("} : new String[] {"("});
    emit("json_extract", "(");
    out.addAll(column);
    emit(",");
    out.add(path);
    return emit(arrow + 2, ")", ")");
  }

  /** Handles {@code INTERVAL value unit}, and leaves Spark's other forms of intervals unchanged. */
  private int interval(int start) {
    int unit = arithmeticEnd(start + 1);
    Token next = at(unit + 1);
    if (!MysqlDateFunctions.UNITS.contains(at(unit).keyword())
        || next.kind() == Kind.NUMBER
        || next.is("TO")
        || next.is("PRECEDING")
        || next.is("FOLLOWING")) {
      return start;
    }
    emit(INTERNAL_PREFIX + "interval", "(");
    copy(start + 1, unit);
    emit(",");
    emitString(at(unit).keyword());
    return emit(unit + 1, ")");
  }

  /** Handles {@code GROUP_CONCAT([DISTINCT] values [ORDER BY keys] [SEPARATOR string])}. */
  private int groupConcat(int start) {
    int close = closing(start + 1);
    int separator = find(start + 1, "SEPARATOR");
    int keysEnd = separator < 0 ? close : separator;
    int order = find(start + 1, "ORDER");
    int valuesEnd = order < 0 ? keysEnd : order;
    emit(INTERNAL_PREFIX + "group_concat", "(");
    copy(start + 2, valuesEnd);
    emit(",");
    if (separator < 0) {
      emitString(",");
    } else {
      copy(separator + 1, close);
    }
    emit(")");
    if (order >= 0) {
      for (int i = order + 2; i < keysEnd; i = at(i).is("(") ? closing(i) + 1 : i + 1) {
        if (at(i).kind() == Kind.NUMBER && (at(i - 1).is("BY") || at(i - 1).is(","))) {
          throw SqlError.UNSUPPORTED.exception(
              "GROUP_CONCAT cannot sort by the position %s. Repeat the expression.", at(i).text());
        }
      }
      emit("WITHIN", "GROUP", "(");
      copy(order, keysEnd);
      emit(")");
    }
    return close + 1;
  }
}

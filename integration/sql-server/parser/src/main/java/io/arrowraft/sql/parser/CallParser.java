package io.arrowraft.sql.parser;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.LiteralValue;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.Token.Kind;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Parses function calls, including those with keywords among their arguments. */
final class CallParser {
  /** The functions that may be called without parentheses. */
  private static final Set<String> NILADIC =
      Set.of(
          "CURRENT_DATE",
          "CURRENT_TIME",
          "CURRENT_TIMESTAMP",
          "CURRENT_USER",
          "LOCALTIME",
          "LOCALTIMESTAMP",
          "UTC_DATE",
          "UTC_TIME",
          "UTC_TIMESTAMP");

  /** The other functions whose names are reserved words. */
  private static final Set<String> RESERVED =
      Set.of(
          "CHAR",
          "CONVERT",
          "CUME_DIST",
          "DATABASE",
          "DEFAULT",
          "DENSE_RANK",
          "FIRST_VALUE",
          "GROUPING",
          "IF",
          "INSERT",
          "LAG",
          "LAST_VALUE",
          "LEAD",
          "LEFT",
          "MATCH",
          "MOD",
          "NTH_VALUE",
          "NTILE",
          "PERCENT_RANK",
          "RANK",
          "REPEAT",
          "REPLACE",
          "RIGHT",
          "ROW_NUMBER",
          "SCHEMA",
          "VALUES");

  private static final Set<String> UNITS =
      Set.of(
          "MICROSECOND",
          "SECOND",
          "MINUTE",
          "HOUR",
          "DAY",
          "WEEK",
          "MONTH",
          "QUARTER",
          "YEAR",
          "YEAR_MONTH",
          "DAY_HOUR",
          "DAY_MINUTE",
          "DAY_SECOND",
          "DAY_MICROSECOND",
          "HOUR_MINUTE",
          "HOUR_SECOND",
          "HOUR_MICROSECOND",
          "MINUTE_SECOND",
          "MINUTE_MICROSECOND",
          "SECOND_MICROSECOND");

  /** The targets of a cast that are Spark's types. MySQL itself has only the first four. */
  private static final Map<String, String> PLAIN_TYPES =
      Map.of(
          "DATE",
          "date",
          "DOUBLE",
          "double",
          "REAL",
          "double",
          "FLOAT",
          "float",
          "INT",
          "int",
          "INTEGER",
          "int",
          "BIGINT",
          "bigint",
          "STRING",
          "string",
          "TIMESTAMP",
          "timestamp");

  private static final Set<String> CHARACTER_SETS = Set.of("UTF8", "UTF8MB3", "UTF8MB4");

  private static final int DECIMAL_PRECISION = 10;

  private final TokenCursor in;
  private final ExpressionParser values;
  private final QueryParser queries;

  CallParser(TokenCursor in, ExpressionParser values, QueryParser queries) {
    this.in = in;
    this.values = values;
    this.queries = queries;
  }

  /** Parses a call, an interval or a literal of a date. Returns null if none is next. */
  Expr call() {
    Token word = in.peek();
    if (in.accept("INTERVAL")) {
      Expr amount = values.expression();
      return amount instanceof Expr.Row row
          ? new Expr.Call("interval", row.values())
          : Expr.operator("interval", amount, unit());
    } else if (in.peek(1).kind() == Kind.STRING
        && !in.acceptAny("DATE", "TIME", "TIMESTAMP").isEmpty()) {
      Expr text = Expr.of(in.string());
      return new Expr.Call(word.text().toLowerCase(Locale.ROOT), List.of(text));
    }
    String name = word.text().toLowerCase(Locale.ROOT);
    if (NILADIC.contains(word.keyword()) && !in.peek(1).is("(")) {
      in.next();
      return new Expr.Call(name, List.of());
    } else if (!in.peek(1).is("(")
        || !(Keywords.isName(word)
            || RESERVED.contains(word.keyword())
            || NILADIC.contains(word.keyword()))) {
      return null;
    } else if (name.startsWith(Expr.OPERATOR)) {
      throw SqlError.UNKNOWN_FUNCTION.exception("FUNCTION %s does not exist", name);
    }
    in.seek(in.position() + 2);
    Expr.Call call = arguments(name);
    in.expect(")");
    in.accept("FROM", "FIRST", "OVER");
    in.accept("RESPECT", "NULLS");
    return in.peek(-1).is("OVER") || in.accept("OVER")
        ? new Expr.Call(
            call.name(), call.arguments(), call.distinct(), call.order(), queries.window())
        : call;
  }

  private Expr.Call arguments(String name) {
    return switch (name) {
      case "cast" -> cast(before("AS"));
      case "convert" -> convert(values.expression());
      case "char" -> using(new Expr.Call(name, values.expressions()));
      case "extract" -> new Expr.Call(name, List.of(unit(), after("FROM")));
      case "timestampadd", "timestampdiff" -> Expr.operator(name, unit(), after(","), after(","));
      case "get_format" ->
          new Expr.Call(
              name,
              List.of(Expr.of(in.expectAny("DATE", "TIME", "DATETIME", "TIMESTAMP")), after(",")));
      case "json_value" -> jsonValue();
      case "position" -> new Expr.Call("locate", List.of(values.arithmetic(), after("IN")));
      case "substring", "substr" -> substring();
      case "trim" -> trim();
      case "group_concat" -> groupConcat();
      case "match" ->
          throw SqlError.UNSUPPORTED.exception(
              "Full-text search is not supported. Use LIKE or REGEXP instead of MATCH.");
      default -> ordinary(name);
    };
  }

  private Expr.Call ordinary(String name) {
    boolean distinct = in.acceptAny("DISTINCT", "ALL").equals("DISTINCT");
    if (name.equals("count") && !distinct && in.accept("*")) {
      return new Expr.Call(name, List.of(integer(1)));
    }
    return new Expr.Call(
        name, in.at(")") ? List.of() : values.expressions(), distinct, List.of(), null);
  }

  private Expr before(String keyword) {
    Expr value = values.expression();
    in.expect(keyword);
    return value;
  }

  private Expr after(String keyword) {
    in.expect(keyword);
    return values.expression();
  }

  private Expr unit() {
    String unit = in.peek().keyword().replace("SQL_TSI_", "");
    if (!UNITS.contains(unit)) {
      throw in.error("expected a unit of time, such as DAY");
    }
    in.next();
    return Expr.of(unit);
  }

  private static Expr integer(int value) {
    return new Expr.Constant(new LiteralValue.Int(value));
  }

  private Expr.Call substring() {
    List<Expr> arguments = new ArrayList<>(List.of(values.expression()));
    boolean keywords = in.expectAny("FROM", ",").equals("FROM");
    arguments.add(values.expression());
    if (in.accept(keywords ? "FOR" : ",")) {
      arguments.add(values.expression());
    }
    return new Expr.Call("substring", arguments);
  }

  private Expr.Call trim() {
    String side = in.acceptAny("BOTH", "LEADING", "TRAILING");
    Expr first = !side.isEmpty() && in.at("FROM") ? Expr.of(" ") : values.expression();
    return side.isEmpty() && !in.at("FROM")
        ? new Expr.Call("trim", List.of(first))
        : Expr.operator(
            "trim",
            after("FROM"),
            first,
            Expr.of(!side.equals("TRAILING")),
            Expr.of(!side.equals("LEADING")));
  }

  /** The separator becomes the last argument. A position in the order refers to an argument. */
  private Expr.Call groupConcat() {
    boolean distinct = in.accept("DISTINCT");
    List<Expr> arguments = values.expressions();
    List<Query.Order> order = new ArrayList<>();
    for (Query.Order key : queries.order()) {
      if (key.key() instanceof Expr.Constant constant
          && constant.value() instanceof LiteralValue.Int number) {
        int position = (int) number.value();
        if (position < 1 || position > arguments.size()) {
          throw SqlError.UNKNOWN_COLUMN.exception(
              "Unknown column '%d' in 'order clause'", position);
        }
        order.add(new Query.Order(arguments.get(position - 1), key.ascending()));
      } else {
        order.add(key);
      }
    }
    arguments.add(in.accept("SEPARATOR") ? new Expr.Constant(in.literal()) : Expr.of(","));
    return new Expr.Call(Expr.OPERATOR + "group_concat", arguments, distinct, order, null);
  }

  private Expr.Call jsonValue() {
    Expr.Call text = new Expr.Call("json_value", List.of(values.expression(), after(",")));
    return in.accept("RETURNING") ? cast(text) : text;
  }

  private Expr.Call convert(Expr value) {
    if (in.expectAny(",", "USING").equals(",")) {
      return cast(value);
    }
    return Expr.operator("cast", value, characterSet());
  }

  private Expr.Call using(Expr.Call value) {
    if (in.accept("USING", "UTF16")) {
      return Expr.operator("from_utf16", value);
    }
    return in.accept("USING") ? Expr.operator("cast", value, characterSet()) : value;
  }

  /** Consumes the name of a character set, and returns the type of its strings. */
  private Expr characterSet() {
    String name = in.identifierOrString();
    if (name.equalsIgnoreCase("binary")) {
      return Expr.of("BINARY");
    } else if (!CHARACTER_SETS.contains(name.toUpperCase(Locale.ROOT))) {
      throw SqlError.UNSUPPORTED.exception(
          "The character set %s is not supported. Use utf8mb4.", name);
    }
    return Expr.of("CHAR");
  }

  private Expr.Call cast(Expr value) {
    String plain = PLAIN_TYPES.get(in.peek().keyword());
    if (plain != null) {
      in.next();
      in.accept("PRECISION");
      return castAs(value, plain);
    } else if (!in.acceptAny("DECIMAL", "DEC").isEmpty()) {
      return castToDecimal(value);
    }
    Expr type =
        Expr.of(
            in.expectAny(
                    "CHAR",
                    "CHARACTER",
                    "NCHAR",
                    "BINARY",
                    "SIGNED",
                    "UNSIGNED",
                    "DATETIME",
                    "TIME",
                    "JSON")
                .replace("CHARACTER", "CHAR"));
    in.acceptAny("INTEGER", "INT");
    Expr size = null;
    if (in.accept("(")) {
      size = new Expr.Constant(new LiteralValue.Int(in.integer()));
      in.expect(")");
    }
    if (in.accept("CHARSET") || in.accept("CHARACTER", "SET")) {
      type = characterSet();
    }
    return size == null
        ? Expr.operator("cast", value, type)
        : Expr.operator("cast", value, type, size);
  }

  private static Expr.Call castAs(Expr value, String type) {
    return Expr.operator("cast_as", value, Expr.of(type));
  }

  private Expr.Call castToDecimal(Expr value) {
    if (!in.accept("(")) {
      return castAs(value, "decimal(%d,0)".formatted(DECIMAL_PRECISION));
    }
    long precision = in.integer();
    long scale = in.accept(",") ? in.integer() : 0;
    in.expect(")");
    boolean wide = precision > 38;
    if (precision < 1 || precision > 65 || scale < 0 || scale > (wide ? 30 : precision)) {
      throw SqlError.UNSUPPORTED.exception(
          "DECIMAL(%d, %d) is not supported. Use 1 to 65 digits, of which at most 30 are fractional.",
          precision, scale);
    }
    return wide
        ? Expr.operator(
            "cast_wide",
            value,
            new Expr.Constant(new LiteralValue.Int(precision)),
            new Expr.Constant(new LiteralValue.Int(scale)))
        : castAs(value, "decimal(%d,%d)".formatted(precision, scale));
  }
}

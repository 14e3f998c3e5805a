package io.arrowraft.sql.parser;

import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.QueryText;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.ddl.CreateMode;
import io.arrowraft.sql.parser.tree.ddl.DdlKeywords;
import io.arrowraft.sql.parser.tree.ddl.SchemaExpression;
import io.arrowraft.sql.parser.tree.ddl.UnrecognizedClause;
import io.arrowraft.sql.parser.tree.query.Expr;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reads the parts that many DDL statements have: names, keywords, constants and expressions. */
final class DdlReader {
  /** The origin of a statement, which determines how a clause outside the grammar is treated. */
  enum Origin {
    /** The clause is a syntax error. */
    CLIENT,
    /** MySQL or MariaDB has accepted the clause, so it becomes an {@link UnrecognizedClause}. */
    OTHER_SERVER
  }

  private final TokenCursor in;
  private final Origin origin;

  DdlReader(TokenCursor in, Origin origin) {
    this.in = in;
    this.origin = origin;
  }

  TokenCursor cursor() {
    return in;
  }

  boolean isFromOtherServer() {
    return origin == Origin.OTHER_SERVER;
  }

  /** Consumes keywords that only MariaDB has. A client cannot use them. */
  boolean acceptOfMariaDb(String... keywords) {
    return isFromOtherServer() && in.accept(keywords);
  }

  /** Consumes the name of an existing table, and MariaDB's {@code WAIT 5} or {@code NOWAIT}. */
  QualifiedName lockedTable() {
    QualifiedName table = name();
    skipLockTimeout();
    return table;
  }

  void skipLockTimeout() {
    if (!acceptOfMariaDb("NOWAIT") && acceptOfMariaDb("WAIT")) {
      in.next();
    }
  }

  /**
   * Skips hints such as {@code ALGORITHM = COPY LOCK = NONE}, and returns whether there were any.
   */
  boolean skipAlgorithmAndLock() {
    int start = in.position();
    while (in.accept("ALGORITHM") || in.accept("LOCK")) {
      in.accept("=");
      if (!acceptOfMariaDb("NOCOPY")) {
        in.expectAny("DEFAULT", "INSTANT", "INPLACE", "COPY", "NONE", "SHARED", "EXCLUSIVE");
      }
    }
    return in.position() > start;
  }

  /** Consumes keywords of MariaDB that have an effect which no node describes. */
  Optional<UnrecognizedClause> acceptUnrecognized(String... keywords) {
    if (!in.at(keywords)) {
      return Optional.empty();
    }
    int start = in.position();
    SqlException failure = in.error("MySQL does not allow " + String.join(" ", keywords) + " here");
    in.expect(keywords);
    return Optional.of(unrecognizedFrom(start, failure));
  }

  /**
   * Consumes {@code IF NOT EXISTS}, which cannot follow {@code OR REPLACE}, and returns the
   * resulting mode.
   */
  CreateMode ifNotExists(CreateMode ofVerb) {
    return ofVerb.replaces() ? ofVerb : CreateMode.creating(in.accept("IF", "NOT", "EXISTS"));
  }

  QualifiedName name() {
    return new QualifiedName(in.qualifiedName());
  }

  /** Consumes {@code (element, element, ...)}. */
  <T> List<T> list(Supplier<T> element) {
    in.expect("(");
    List<T> elements = in.commaSeparated(element);
    in.expect(")");
    return elements;
  }

  /** Consumes elements that follow each other without commas, until there is none. */
  <T> List<T> repeated(Supplier<Optional<T>> element) {
    List<T> elements = new ArrayList<>();
    for (Optional<T> next = element.get(); next.isPresent(); next = element.get()) {
      elements.add(next.get());
    }
    return elements;
  }

  /**
   * Consumes the keywords after which a constant is named, as {@code SET NULL} for {@code
   * SET_NULL}.
   */
  private boolean accept(Enum<?> constant) {
    return in.accept(DdlKeywords.of(constant).split(" ", -1));
  }

  /** Like {@link #accept(Enum)}, for the first constant of a type that is next. */
  <E extends Enum<E>> Optional<E> acceptOneOf(Class<E> type) {
    for (E constant : EnumSet.allOf(type)) {
      if (accept(constant)) {
        return Optional.of(constant);
      }
    }
    return Optional.empty();
  }

  /** Like {@link #acceptOneOf}, but fails if no constant is next. */
  <E extends Enum<E>> E expectOneOf(Class<E> type) {
    return acceptOneOf(type)
        .orElseThrow(
            () ->
                in.error(
                    "expected one of "
                        + EnumSet.allOf(type).stream()
                            .map(DdlKeywords::of)
                            .collect(Collectors.joining(", "))));
  }

  long unsignedInteger() {
    if (in.peek().kind() != Token.Kind.NUMBER) {
      throw in.error("expected a number");
    }
    return in.integer();
  }

  /** Consumes a string, a number, {@code TRUE} or {@code FALSE}, and returns it as a string. */
  Optional<String> acceptConstant() {
    if (in.at("TRUE") || in.at("FALSE")) {
      return Optional.of(in.next().text().toLowerCase(Locale.ROOT));
    }
    String sign = in.peek(1).kind() == Token.Kind.NUMBER ? in.acceptAny("-", "+") : "";
    return switch (in.peek().kind()) {
      case STRING -> Optional.of(in.string());
      case NUMBER -> Optional.of((sign.equals("-") ? sign : "") + in.next().text());
      default -> Optional.empty();
    };
  }

  String constant() {
    return acceptConstant().orElseThrow(() -> in.error("expected a literal"));
  }

  /** Consumes {@code (expression)}. */
  SchemaExpression parenthesizedExpression() {
    int start = in.position();
    in.parenthesized();
    return expressionFrom(start);
  }

  /** Parses the tokens from a position up to the cursor as one expression. */
  SchemaExpression expressionFrom(int start) {
    SqlText text = textFrom(start);
    List<Token> tokens = new TokenCursor(text).rest();
    String sql = new QueryText(text).standardForm();
    List<String> identifiers = tokens.stream().filter(Token::isName).map(Token::text).toList();
    try {
      TokenCursor expression = new TokenCursor(text);
      Expr tree = new QueryParser(expression).values().expression();
      expression.expectEnd();
      return new SchemaExpression.Parsed(sql, identifiers, tree);
    } catch (SqlException failure) {
      return new SchemaExpression.Unrecognized(sql, identifiers, tolerate(failure));
    }
  }

  /** Returns the text from a position up to the cursor. */
  SqlText textFrom(int start) {
    return in.textBetween(start, in.position());
  }

  /**
   * Skips the clause that starts at a position and extends to the next comma.
   *
   * @param failure the clause's syntax error, which is thrown if a client has sent the statement
   */
  UnrecognizedClause skipClause(int start, SqlException failure) {
    in.seek(start);
    in.until(",");
    return unrecognizedFrom(start, failure);
  }

  /** Like {@link #skipClause}, for a clause that ends at the cursor. */
  UnrecognizedClause unrecognizedFrom(int start, SqlException failure) {
    return new UnrecognizedClause(textFrom(start).source(), tolerate(failure));
  }

  /**
   * Returns whether an element of a table or an action of {@code ALTER TABLE} ends at the cursor.
   */
  boolean atEndOfClause() {
    return in.atEnd() || in.at(",") || in.at(")") || atPartitioning();
  }

  /** Returns whether one of the actions is next that follow the others without a comma. */
  boolean atPartitioning() {
    return in.at("PARTITION", "BY") || in.at("REMOVE", "PARTITIONING");
  }

  void expectEndOfClause() {
    if (!atEndOfClause()) {
      throw in.error("expected a comma or the end of the list");
    }
  }

  private String tolerate(SqlException failure) {
    if (origin == Origin.CLIENT) {
      throw failure;
    }
    return String.valueOf(failure.getMessage());
  }
}

package io.arrowraft.sql.plan;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.metadata.InformationSchema;
import io.arrowraft.sql.text.Dialect;
import io.arrowraft.sql.text.SqlText;
import io.arrowraft.sql.text.Token;
import io.arrowraft.sql.text.Token.Kind;
import io.arrowraft.sql.text.TokenCursor;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Rewrites the MySQL syntax of a query that Spark's parser rejects, in one pass over the tokens.
 */
final class SyntaxRewrites {
  private static final Set<String> SELECT_MODIFIERS =
      Set.of(
          "DISTINCTROW",
          "HIGH_PRIORITY",
          "STRAIGHT_JOIN",
          "SQL_SMALL_RESULT",
          "SQL_BIG_RESULT",
          "SQL_BUFFER_RESULT",
          "SQL_CACHE",
          "SQL_NO_CACHE",
          "SQL_CALC_FOUND_ROWS");
  private static final Set<String> COMPARISONS = Set.of("=", "<>", "!=", "<", "<=", ">", ">=");

  private final SqlText text;
  private final List<Token> tokens;
  private final TokenCursor in;
  private final boolean readsInformationSchema;
  private final List<Token> out = new ArrayList<>();

  private SyntaxRewrites(SqlText text, List<Token> tokens) {
    this.text = text;
    this.tokens = tokens;
    this.readsInformationSchema =
        tokens.stream()
            .anyMatch(token -> token.isName() && InformationSchema.isNamed(token.text()));
    this.in = new TokenCursor(text, tokens);
  }

  static List<Token> apply(SqlText text, List<Token> tokens) {
    SyntaxRewrites rewrites = new SyntaxRewrites(text, tokens);
    while (!rewrites.in.atEnd()) {
      if (rewrites.in.peek(-1).is(".") || !rewrites.rewrite()) {
        rewrites.out.add(rewrites.in.next());
      }
    }
    return rewrites.out;
  }

  static boolean isSelectModifier(Token token) {
    return SELECT_MODIFIERS.contains(token.keyword());
  }

  /** Consumes a construct at the cursor and writes its replacement, or returns false. */
  private boolean rewrite() {
    if (COMPARISONS.contains(in.peek().keyword())) {
      return quantifiedComparison();
    }
    if (SqlText.resemblesAlias(tokens, in.position())) {
      return doubledParentheses();
    }
    if (text.dialect() != Dialect.MYSQL) {
      return false;
    }
    return switch (in.peek().keyword()) {
      case "SELECT" -> selectModifiers();
      case "FROM" -> !in.peek(2).is(".") && in.accept("FROM", "DUAL");
      case "LIMIT" -> limit();
      case "USE", "FORCE", "IGNORE" -> indexHint();
      case "COLLATE" -> collation();
      case "STRAIGHT_JOIN" -> out.add(in.next().with(Kind.WORD, "JOIN"));
      case "AS" -> stringAlias();
      case "CURRENT_USER" -> currentUser();
      case "ROW" -> in.peek(1).is("(") && !in.peek(-1).is("CURRENT") && in.accept("ROW");
      default -> false;
    };
  }

  private boolean doubledParentheses() {
    out.add(in.next());
    out.addAll(SqlText.fragment("(("));
    out.addAll(apply(text, in.parenthesized()));
    return out.addAll(SqlText.fragment("))"));
  }

  private boolean selectModifiers() {
    out.add(in.next());
    while (isSelectModifier(in.peek()) || in.at("DISTINCT") || in.at("ALL")) {
      Token modifier = in.next();
      if (modifier.is("SQL_CALC_FOUND_ROWS")) {
        throw SqlError.UNSUPPORTED.exception(
            "SQL_CALC_FOUND_ROWS is not supported. Use count(*) OVER () or a second query.");
      } else if (modifier.keyword().startsWith("DISTINCT")) {
        out.add(modifier.with(Kind.WORD, "DISTINCT"));
      }
    }
    return true;
  }

  /** Rewrites {@code LIMIT offset, count}, and the huge counts with which clients mean "all". */
  private boolean limit() {
    if (in.peek(1).kind() != Kind.NUMBER) {
      return false;
    }
    Token limit = in.next();
    long count = rowCount();
    long offset = 0;
    if (in.accept(",")) {
      offset = count;
      count = rowCount();
    } else if (in.accept("OFFSET")) {
      offset = rowCount();
    }
    out.add(limit);
    out.addAll(SqlText.fragment(count + offset < Integer.MAX_VALUE ? "" + count : "ALL"));
    if (offset > 0) {
      out.addAll(SqlText.fragment("OFFSET " + offset));
    }
    return true;
  }

  private long rowCount() {
    String digits = in.peek().text();
    if (in.peek().kind() != Kind.NUMBER
        || digits.length() > 20
        || !digits.chars().allMatch(Character::isDigit)) {
      throw in.error("expected a number of rows");
    }
    in.next();
    return new BigInteger(digits).min(BigInteger.valueOf(Integer.MAX_VALUE)).longValue();
  }

  /** Drops {@code USE INDEX (...)} and its variants, which never change a result. */
  private boolean indexHint() {
    if (!in.peek(1).is("INDEX") && !in.peek(1).is("KEY")) {
      return false;
    }
    in.seek(in.position() + 2);
    if (in.accept("FOR") && !in.expectAny("JOIN", "ORDER", "GROUP").equals("JOIN")) {
      in.expect("BY");
    }
    in.parenthesized();
    return true;
  }

  /**
   * Drops a collation from a query of {@code information_schema}, where drivers use it only to
   * reconcile character sets.
   */
  private boolean collation() {
    if (readsInformationSchema) {
      in.seek(in.position() + 2);
      return true;
    }
    out.add(in.next());
    Token name = in.next();
    return out.add(name.with(Kind.QUOTED_NAME, name.text()));
  }

  private boolean stringAlias() {
    if (in.peek(1).kind() != Kind.STRING) {
      return false;
    }
    out.add(in.next());
    Token alias = in.next();
    return out.add(alias.with(Kind.QUOTED_NAME, alias.text()));
  }

  private boolean currentUser() {
    if (in.peek(1).is("(") || in.peek(-1).is("AS")) {
      return false;
    }
    out.add(in.next());
    return out.addAll(SqlText.fragment("()"));
  }

  /**
   * Rewrites {@code = ANY} to {@code IN}, {@code <> ALL} to {@code NOT IN}, and marks the subquery
   * of any other quantified comparison with a function call for {@link QueryRewrites}.
   */
  private boolean quantifiedComparison() {
    boolean all = in.peek(1).is("ALL");
    boolean query = in.peek(3).is("SELECT") || in.peek(3).is("WITH");
    if (!(all || in.peek(1).is("ANY") || in.peek(1).is("SOME")) || !in.peek(2).is("(") || !query) {
      return false;
    }
    Token operator = in.next();
    Token quantifier = in.next();
    if (!all && operator.is("=")) {
      return out.add(quantifier.with(Kind.WORD, "IN"));
    }
    if (all && (operator.is("<>") || operator.is("!="))) {
      out.add(operator.with(Kind.WORD, "NOT"));
      return out.add(quantifier.with(Kind.WORD, "IN"));
    }
    out.add(operator);
    out.add(quantifier.with(Kind.WORD, all ? QueryRewrites.ALL : QueryRewrites.ANY));
    out.addAll(SqlText.fragment("(("));
    out.addAll(apply(text, in.parenthesized()));
    return out.addAll(SqlText.fragment("))"));
  }
}

package io.arrowraft.sql.optimize;

import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.Token.Kind;
import io.arrowraft.sql.parser.text.TokenCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Rewrites the standard SQL in a query of Spark's dialect that Spark's parser rejects or misreads.
 */
final class SyntaxRewrites {
  private static final Set<String> COMPARISONS = Set.of("=", "<>", "!=", "<", "<=", ">", ">=");

  private final SqlText text;
  private final List<Token> tokens;
  private final TokenCursor in;
  private final List<Token> out = new ArrayList<>();

  private SyntaxRewrites(SqlText text, List<Token> tokens) {
    this.text = text;
    this.tokens = tokens;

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

  /** Consumes a construct at the cursor and writes its replacement, or returns false. */
  private boolean rewrite() {
    if (COMPARISONS.contains(in.peek().keyword())) {
      return quantifiedComparison();
    }
    return SqlText.resemblesAlias(tokens, in.position()) && doubledParentheses();
  }

  private boolean doubledParentheses() {
    out.add(in.next());
    out.addAll(SqlText.fragment("(("));
    out.addAll(apply(text, in.parenthesized()));
    return out.addAll(SqlText.fragment("))"));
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

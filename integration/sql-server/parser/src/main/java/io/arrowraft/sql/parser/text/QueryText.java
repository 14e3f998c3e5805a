package io.arrowraft.sql.parser.text;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Inspects and rewrites the text of a query or an expression that is stored, as that of a view is.
 * Unlike a printed syntax tree, the results keep the author's spelling, which determines the names
 * of columns such as {@code length(s)}. The text may be in either dialect.
 */
public final class QueryText {
  private static final Set<String> QUANTIFIERS = Set.of("ALL", "ANY", "SOME");

  private final SqlText text;

  /** New SQL for the characters from {@code start} to before {@code end}. */
  public record Replacement(int start, int end, String sql) {}

  /**
   * The text of a query that starts with {@code SELECT}, split at the clauses of its first block.
   *
   * @param head what precedes the select list, such as {@code SELECT DISTINCT}
   * @param from includes the keyword, and all that follows if there is no {@code WHERE} or {@code
   *     GROUP BY}
   * @param where the condition
   * @param groupBy the list of expressions
   * @param tail the remaining clauses
   */
  public record Clauses(
      String head, String from, Optional<String> where, Optional<String> groupBy, String tail) {}

  public QueryText(SqlText text) {
    this.text = text;
  }

  /** Returns whether the text has a variable, such as {@code @x} or {@code @@time_zone}. */
  public boolean hasVariable() {
    return text.tokens().stream().anyMatch(token -> token.kind() == Token.Kind.VARIABLE);
  }

  /**
   * Returns the first called function that has one of some names, which are given in upper case.
   */
  public Optional<String> findCall(Set<String> functions) {
    return find(at -> functions.contains(text.token(at).keyword()) && text.token(at + 1).is("("));
  }

  /** Returns the quantifier of the first comparison such as {@code a > ALL (SELECT ...)}. */
  public Optional<String> findQuantifier() {
    return find(
        at ->
            text.token(at - 1).kind() == Token.Kind.SYMBOL
                && QUANTIFIERS.contains(text.token(at).keyword())
                && text.token(at + 1).is("(")
                && text.token(at + 2).is("SELECT"));
  }

  /**
   * Returns the first operator whose meaning the text's {@code sql_mode} changes, such as {@code
   * ||}.
   */
  public Optional<String> findModeDependentOperator() {
    boolean concatenates = text.options().contains(SyntaxOption.PIPES_AS_CONCAT);
    boolean notBindsTightly = text.options().contains(SyntaxOption.HIGH_NOT_PRECEDENCE);
    return find(
        at ->
            (concatenates && text.token(at).is("||"))
                || (notBindsTightly && text.token(at).is("NOT")));
  }

  private Optional<String> find(IntPredicate matchesAt) {
    return IntStream.range(0, text.tokens().size())
        .filter(matchesAt)
        .mapToObj(at -> text.token(at).text())
        .findFirst();
  }

  /**
   * Returns the text with its own spacing, but without comments, and with literals and names that
   * need no {@code sql_mode}: {@code s <> "a"} becomes {@code s <> 'a'}.
   */
  public String standardForm() {
    return standardForm(List.of());
  }

  /** Like {@link #standardForm()}, and replaces some ranges, each of which starts at a token. */
  public String standardForm(List<Replacement> replacements) {
    Map<Integer, Replacement> byStart = new HashMap<>();
    replacements.forEach(replacement -> byStart.put(replacement.start(), replacement));
    StringBuilder sql = new StringBuilder();
    int end = 0;
    for (Token token : text.tokens()) {
      Replacement replacement = byStart.get(token.start());
      if (replacement != null) {
        end = replacement.end();
        sql.append(' ')
            .append(replacement.sql())
            .append(text.source().startsWith(" ", end) ? "" : " ");
      } else if (token.start() >= end) {
        sql.append(token.start() > end ? " " : "").append(token.sql());
        end = token.end();
      }
    }
    return sql.toString();
  }

  /**
   * Doubles the parentheses in {@code FROM t WHERE (active)}, which Spark's parser would otherwise
   * read as a table alias with one column.
   */
  public String withUnambiguousConditions() {
    StringBuilder sql = new StringBuilder(text.source());
    for (int at = text.tokens().size() - 1; at >= 0; at--) {
      Token keyword = text.token(at);
      Token open = text.token(at + 1);
      Token close = text.token(at + 3);
      if ((keyword.is("WHERE") || keyword.is("HAVING") || keyword.is("QUALIFY"))
          && open.is("(")
          && text.token(at + 2).isName()
          && close.is(")")) {
        sql.insert(close.start(), ')').insert(open.start(), '(');
      }
    }
    return sql.toString();
  }

  /**
   * Splits the query, or returns empty if it does not start with {@code SELECT} or {@code (SELECT}.
   */
  public Optional<Clauses> clauses() {
    TokenCursor in = new TokenCursor(text);
    String opening = in.acceptAny("(");
    if (!in.accept("SELECT")) {
      return Optional.empty();
    }
    String head = opening + (in.accept("DISTINCT") ? "SELECT DISTINCT" : "SELECT");
    in.until("FROM");
    String from = SqlText.join(in.until("WHERE", "GROUP"));
    Optional<String> where = clause(in, "WHERE");
    Optional<String> groupBy = clause(in, "GROUP", "BY");
    return Optional.of(new Clauses(head, from, where, groupBy, SqlText.join(in.rest())));
  }

  private static Optional<String> clause(TokenCursor in, String... keywords) {
    return in.accept(keywords)
        ? Optional.of(SqlText.join(in.until("GROUP", "HAVING", "WINDOW", "ORDER", "LIMIT")))
        : Optional.empty();
  }
}

package io.arrowraft.sql.parser.text;

import java.util.Locale;
import java.util.Set;

/** Properties of a statement that are known without a syntax tree, in both dialects. */
public final class StatementTraits {
  private static final Set<String> QUERY_AND_DML_WORDS =
      Set.of("SELECT", "INSERT", "UPDATE", "DELETE", "WITH", "(");
  private static final Set<String> DIAGNOSTICS = Set.of("WARNINGS", "ERRORS", "COUNT");
  private static final Set<String> REPORTING_WORDS = Set.of("SHOW", "DESCRIBE", "DESC");

  private StatementTraits() {}

  /**
   * Returns whether the first word proves that this is a query or DML. It is false for rare forms,
   * such as {@code DO 1}, and for {@code REPLACE}, which can also start DDL.
   */
  public static boolean startsQueryOrDml(SqlText text) {
    return QUERY_AND_DML_WORDS.contains(text.token(0).keyword());
  }

  /** Returns whether it reports on the previous statement, as {@code SHOW WARNINGS} does. */
  public static boolean readsDiagnostics(SqlText text) {
    return text.token(0).is("SHOW") && DIAGNOSTICS.contains(text.token(1).keyword());
  }

  /** Returns whether it calls {@code LAST_INSERT_ID} with an argument. */
  public static boolean setsLastInsertId(SqlText text) {
    for (TokenCursor in = new TokenCursor(text); !in.atEnd(); in.next()) {
      if (in.at("LAST_INSERT_ID", "(") && !in.peek(2).is(")")) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether one of its names has a suffix, which is given in lower case. */
  public static boolean hasNameEndingWith(SqlText text, String suffix) {
    return text.tokens().stream()
        .anyMatch(
            token -> token.isName() && token.text().toLowerCase(Locale.ROOT).endsWith(suffix));
  }

  /** Returns the first word in upper case, or "" if the statement does not start with a word. */
  public static String verb(SqlText text) {
    return text.keyword(0);
  }

  /** Returns whether it is {@code USE}. */
  public static boolean changesCurrentDatabase(SqlText text) {
    return text.token(0).is("USE");
  }

  /** Returns whether it is {@code SET}, or {@code EXECUTE}, which can run a {@code SET}. */
  public static boolean maySetSystemVariables(SqlText text) {
    return text.token(0).is("SET") || text.token(0).is("EXECUTE");
  }

  /** Returns whether it is {@code EXPLAIN} or {@code DESCRIBE ANALYZE}. */
  public static boolean returnsPlan(SqlText text) {
    return text.token(0).is("EXPLAIN") || text.token(1).is("ANALYZE");
  }

  /** Returns whether it is {@code SHOW} or {@code DESCRIBE}. */
  public static boolean isShowOrDescribe(SqlText text) {
    return REPORTING_WORDS.contains(text.token(0).keyword());
  }

  /** Returns whether it has a {@code LIMIT} outside all parentheses. */
  public static boolean hasOuterLimit(SqlText text) {
    return new TokenCursor(text).until("LIMIT").size() < text.tokenCount();
  }

  /** Returns whether an expression may refer to a table through a subquery or a qualified name. */
  public static boolean hasSubqueryOrQualifiedName(SqlText expression) {
    return expression.tokens().stream().anyMatch(token -> token.is("SELECT") || token.is("."));
  }
}

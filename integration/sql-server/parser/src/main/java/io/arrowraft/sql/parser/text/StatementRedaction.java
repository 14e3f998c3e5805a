package io.arrowraft.sql.parser.text;

import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;

/** Removes comments, values and passwords from a statement, for logs and for other users. */
public final class StatementRedaction {
  /** In a statement about accounts, a string after one of these tokens is a name. */
  private static final Set<String> BEFORE_USER =
      Set.of("USER", "EXISTS", "FOR", "TO", "FROM", ",", "@");

  private static final Set<String> BEFORE_PASSWORD = Set.of("BY", "=");
  private static final Pattern TABLE_NAME = Pattern.compile("[\\w`]+\\.[\\w`]+");

  private StatementRedaction() {}

  /**
   * Replaces the literals: {@code INSERT INTO t VALUES (?, ?)}. Literals that identify the object
   * of an action remain: the session of {@code KILL 7}, and the table of {@code CALL
   * p('shop.orders')}.
   */
  public static String withoutValues(SqlText text) {
    boolean isCall = text.token(0).is("CALL");
    boolean isKill = text.token(0).is("KILL");
    return redact(
        text,
        (previous, token) ->
            switch (token.kind()) {
              case STRING -> !(isCall && TABLE_NAME.matcher(token.text()).matches());
              case NUMBER -> !isKill;
              case BINARY -> true;
              default -> false;
            });
  }

  /**
   * Redacts a statement about accounts, whose names remain: {@code CREATE USER 'ann' IDENTIFIED BY
   * ?}.
   */
  public static String withoutPasswords(SqlText text) {
    return redact(
        text,
        (previous, token) ->
            switch (token.kind()) {
              case STRING -> !BEFORE_USER.contains(previous.keyword());
              case NUMBER, BINARY -> true;
              default -> BEFORE_PASSWORD.contains(previous.keyword());
            });
  }

  /** Returns only the first word: {@code PREPARE ...}. */
  public static String firstWordOnly(SqlText text) {
    return text.keyword(0) + " ...";
  }

  private static String redact(SqlText text, BiPredicate<Token, Token> isHidden) {
    StringBuilder redacted = new StringBuilder();
    Token previous = Token.END;
    for (Token token : text.tokens()) {
      if (!redacted.isEmpty() && token.start() != previous.end()) {
        redacted.append(' ');
      }
      redacted.append(isHidden.test(previous, token) ? "?" : token.sql());
      previous = token;
    }
    return redacted.toString();
  }
}

package io.arrowraft.sql.parser.tree.command;

/** The account that a statement refers to. */
public sealed interface AccountName {
  /** {@code CURRENT_USER} or {@code USER()}, or an omitted account, as in {@code SHOW GRANTS}. */
  record Current() implements AccountName {}

  /** {@code ann} or {@code 'ann'@'localhost'}. */
  record Named(String user, String host) implements AccountName {
    /** The host of an account that is written without one. */
    public static final String ANY_HOST = "%";
  }
}

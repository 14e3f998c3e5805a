package io.arrowraft.sql.parser.text;

/** The values of {@code sql_mode} that change how a statement in MySQL's dialect is parsed. */
public enum SyntaxOption {
  REAL_AS_FLOAT,
  PIPES_AS_CONCAT,
  ANSI_QUOTES,
  NO_BACKSLASH_ESCAPES,
  HIGH_NOT_PRECEDENCE
}

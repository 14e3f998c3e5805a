package io.arrowraft.cli.sql;

/**
 * The dialect of the shell's session, with the lexical rules that determine where a statement ends.
 */
enum ShellDialect {
  MYSQL,
  SPARK;

  /** The system variable, and the session option, that has the dialect's name. */
  static final String VARIABLE = "arrowraft_dialect";

  /** Returns whether the rest of a line is a comment. In MySQL, {@code 1--1} is a subtraction. */
  boolean startsLineComment(String line, int position) {
    if (line.startsWith("--", position)) {
      return this == SPARK || position + 2 == line.length() || line.charAt(position + 2) <= ' ';
    }
    return this == MYSQL && line.charAt(position) == '#';
  }

  /** Returns whether a comment starts whose content the server runs, as in a MySQL dump. */
  boolean startsVersionedComment(String line, int position) {
    return this == MYSQL && line.startsWith("/*!", position);
  }

  /** Returns whether a comment starts within another comment. */
  boolean startsNestedComment(String line, int position) {
    return this == SPARK && line.startsWith("/*", position) && !line.startsWith("/*+", position);
  }

  /** Returns whether a quote starts a string without escapes, as in {@code r'\d'}. */
  boolean startsRawString(String line, int quote) {
    return this == SPARK
        && quote > 0
        && Character.toLowerCase(line.charAt(quote - 1)) == 'r'
        && (quote == 1 || !Character.isUnicodeIdentifierPart(line.charAt(quote - 2)));
  }
}

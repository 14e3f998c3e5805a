package io.arrowraft.cli.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Splits a script into statements, one line at a time. It knows just enough of each dialect to
 * ignore the terminators in strings, quoted names and comments.
 */
final class StatementSplitter {
  /**
   * A statement without its terminator.
   *
   * @param line the line on which it starts, counted from 1
   * @param vertical whether it ended with {@code \G}
   */
  record Statement(String sql, int line, boolean vertical) {}

  /** The current statement so far. Comments before its first token are omitted. */
  private final StringBuilder text = new StringBuilder();

  private ShellDialect dialect = ShellDialect.MYSQL;
  private int line;
  private int startLine;
  private int commentDepth;

  /** The character that closes the current string or name, or 0. */
  private char quote;

  private boolean hasEscapes;

  /** Reads the next line, and returns the statements that end on it. */
  List<Statement> add(String input, ShellDialect sessionDialect) {
    dialect = sessionDialect;
    line++;
    List<Statement> statements = new ArrayList<>();
    int position = 0;
    while (position < input.length()) {
      boolean plain = quote == 0 && commentDepth == 0;
      boolean vertical = input.startsWith("\\G", position);
      if (plain && (vertical || input.charAt(position) == ';')) {
        take(vertical).ifPresent(statements::add);
        position += vertical ? 2 : 1;
        continue;
      }
      if (text.isEmpty() && plain && startsToken(input, position)) {
        startLine = line;
      }
      int end = quote != 0 ? inQuotes(input, position) : outsideQuotes(input, position);
      if (!text.isEmpty() || (plain && startsToken(input, position))) {
        text.append(input, position, end);
      }
      position = end;
    }
    if (!text.isEmpty()) {
      text.append('\n');
    }
    return statements;
  }

  private boolean startsToken(String input, int position) {
    return !Character.isWhitespace(input.charAt(position))
        && !dialect.startsLineComment(input, position)
        && !startsBlockComment(input, position);
  }

  private boolean startsBlockComment(String input, int position) {
    return commentDepth > 0
        ? dialect.startsNestedComment(input, position)
        : input.startsWith("/*", position) && !dialect.startsVersionedComment(input, position);
  }

  private int inQuotes(String input, int position) {
    if (hasEscapes && input.charAt(position) == '\\') {
      return Math.min(position + 2, input.length());
    }
    if (input.charAt(position) == quote) {
      quote = 0;
    }
    return position + 1;
  }

  private int outsideQuotes(String input, int position) {
    char next = input.charAt(position);
    if (startsBlockComment(input, position)) {
      commentDepth++;
      return position + 2;
    }
    if (commentDepth > 0) {
      boolean closes = input.startsWith("*/", position);
      commentDepth -= closes ? 1 : 0;
      return position + (closes ? 2 : 1);
    }
    if (dialect.startsLineComment(input, position)) {
      return input.length();
    }
    if (next == '\'' || next == '"' || next == '`') {
      quote = next;
      hasEscapes = next != '`' && !dialect.startsRawString(input, position);
    }
    return position + 1;
  }

  /** Returns whether the input so far ends within a statement or a comment. */
  boolean isIncomplete() {
    return !text.isEmpty() || commentDepth > 0;
  }

  /** Returns the last statement of a script if it has no terminator. */
  Optional<Statement> finish() {
    if (text.isEmpty() && commentDepth > 0) {
      // The server reports the comment that hides the rest of the script.
      return Optional.of(new Statement("/*", line, false));
    }
    return take(false);
  }

  private Optional<Statement> take(boolean vertical) {
    String sql = text.toString().stripTrailing();
    text.setLength(0);
    return sql.isEmpty() ? Optional.empty() : Optional.of(new Statement(sql, startLine, vertical));
  }
}

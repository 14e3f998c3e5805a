package io.arrowraft.sql.parser.text;

import java.util.Set;

/**
 * Reads the statements of a script one at a time, because each can change the rules by which the
 * next one is read. Empty statements are skipped.
 */
public final class SqlScript {
  private final Lexer lexer;

  public SqlScript(String script, Dialect dialect) {
    this.lexer = new Lexer(script, dialect);
  }

  /** Returns whether anything but comments and semicolons remains. */
  public boolean hasNext() {
    return lexer.hasStatement();
  }

  /** Reads the next statement. It is empty only if nothing else remains. */
  public SqlText next(Dialect dialect, Set<SyntaxOption> options) {
    SqlText statement;
    do {
      statement = lexer.next(dialect, options);
    } while (statement.tokens().isEmpty() && lexer.hasNext());
    return statement;
  }
}

package io.arrowraft.sql.parser.text;

import java.util.Optional;

/**
 * The row of {@code INSERT INTO t VALUES (?, ?)}, which a batch repeats to insert many rows at
 * once.
 */
public final class PlaceholderRow {
  private final SqlText insert;
  private final int start;
  private final int end;

  private PlaceholderRow(SqlText insert, int start, int end) {
    this.insert = insert;
    this.start = start;
    this.end = end;
  }

  /**
   * Returns the row of an {@code INSERT} if it consists only of the statement's placeholders. Other
   * expressions could depend on the earlier rows of the batch, as a subquery does.
   */
  public static Optional<PlaceholderRow> find(SqlText text) {
    int open = LiftedStatement.firstRow(text);
    if (open < 0
        || !text.token(0).is("INSERT")
        || text.tokens().stream().anyMatch(token -> token.is("SELECT"))) {
      return Optional.empty();
    }
    int close = open + 2 * text.placeholders();
    boolean matches =
        text.token(close).is(")")
            && !text.token(close + 1).is(",")
            && !LiftedStatement.isPartOfQuery(text, open, close + 1);
    for (int i = open + 1; matches && i < close; i += 2) {
      matches = text.token(i).kind() == Token.Kind.PLACEHOLDER;
    }
    return matches
        ? Optional.of(new PlaceholderRow(text, text.token(open).start(), text.token(close).end()))
        : Optional.empty();
  }

  /** Returns the statement with a number of such rows. */
  public SqlText repeat(int rows) {
    String source = insert.source();
    String more = ("," + source.substring(start, end)).repeat(rows - 1);
    return SqlText.parse(
        source.substring(0, end) + more + source.substring(end),
        insert.dialect(),
        insert.options());
  }
}

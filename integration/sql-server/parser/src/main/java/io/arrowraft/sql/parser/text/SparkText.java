package io.arrowraft.sql.parser.text;

import io.arrowraft.sql.error.SqlException;
import java.util.Arrays;
import java.util.function.Predicate;

/**
 * A statement of Spark's dialect as the input of Spark's parser, with the means to map that
 * parser's positions back to the client's text. A parameter is written as {@code ?} and identified
 * by its offset, so the client's text cannot refer to one. Offsets count code points, as that
 * parser does.
 */
public final class SparkText {
  private final SqlText statement;
  private final String sql;

  /** The offset of each token in {@link #sql}. */
  private final int[] offsets;

  private final int endOffset;

  public SparkText(SqlText statement) {
    this.statement = statement;
    this.offsets = new int[statement.tokens().size()];
    StringBuilder joined = new StringBuilder();
    int offset = 0;
    for (int i = 0; i < offsets.length; i++) {
      String written = statement.token(i).sql();
      offsets[i] = offset;
      offset += written.codePointCount(0, written.length()) + 1;
      joined.append(written).append(' ');
    }
    this.sql = joined.toString();
    this.endOffset = offset;
  }

  public String sql() {
    return sql;
  }

  public int tokenCount() {
    return offsets.length;
  }

  /** Returns the offset after the last character. */
  public int endOffset() {
    return endOffset;
  }

  /** Returns the offset of a line, counted from 1, and a column, counted from 0. */
  public int offsetOf(int line, int column) {
    int lineStart = 0;
    for (int skipped = 1; skipped < line; skipped++) {
      lineStart = sql.indexOf('\n', lineStart) + 1;
    }
    return sql.codePointCount(0, lineStart) + column;
  }

  /** Returns the slot of the {@code ?} at an offset, and fails if it is not a parameter. */
  public int slotAt(int offset) {
    Token token = tokenAt(offset);
    if (token.kind() != Token.Kind.PARAMETER) {
      throw statement.syntaxError(token, "a placeholder is not allowed here");
    }
    return Integer.parseInt(token.text());
  }

  /** Returns whether a string literal satisfies a condition. */
  public boolean hasString(Predicate<String> condition) {
    return statement.tokens().stream()
        .anyMatch(token -> token.kind() == Token.Kind.STRING && condition.test(token.text()));
  }

  /** Creates a syntax error that quotes the client's text from an offset on. */
  public SqlException syntaxError(int offset, String problem) {
    return statement.syntaxError(tokenAt(offset), problem);
  }

  private Token tokenAt(int offset) {
    if (offset >= endOffset) {
      return Token.END;
    }
    int found = Arrays.binarySearch(offsets, offset);
    return statement.token(found >= 0 ? found : -found - 2);
  }
}

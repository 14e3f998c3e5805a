package io.arrowraft.sql.parser.tree.query;

import java.util.OptionalInt;

/**
 * {@code LIMIT count OFFSET offset}.
 *
 * @param count empty for all rows, which is also what clients mean by a huge count, as in {@code
 *     LIMIT 5, 18446744073709551615}
 */
public record LimitClause(int offset, OptionalInt count) {
  public static final LimitClause NONE = new LimitClause(0, OptionalInt.empty());

  /** Returns {@code LIMIT count}. */
  public static LimitClause of(int count) {
    return new LimitClause(0, OptionalInt.of(count));
  }

  public boolean keepsAllRows() {
    return equals(NONE);
  }
}

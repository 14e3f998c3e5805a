package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/**
 * {@code value LIKE [BINARY] pattern [ESCAPE escape]}.
 *
 * @param escape by default a backslash, or an empty string with {@code NO_BACKSLASH_ESCAPES}
 * @param binary whether {@code BINARY} precedes the pattern. It is not a cast, because that would
 *     keep the pattern from selecting a range of a key
 */
public record LikePredicate(Expr value, Expr pattern, Expr escape, boolean binary) implements Expr {
  public static final Expr BACKSLASH = Expr.of("\\");

  public boolean escapesWithBackslash() {
    return escape.equals(BACKSLASH);
  }

  @Override
  public List<Expr> children() {
    return List.of(value, pattern, escape);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitLike(this);
  }
}

package io.arrowraft.sql.execute.local.join;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.EqualNullSafe;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.IsNull;
import org.apache.spark.sql.catalyst.expressions.Or;

/**
 * A join condition, split into keys that must be equal and the rest.
 *
 * @param nullAware whether the only key comes from {@code NOT IN}, so that NULL matches every value
 */
public record JoinCondition(List<Key> keys, List<Expression> residual, boolean nullAware) {
  /**
   * A pair of equal expressions.
   *
   * @param nullSafe whether NULL equals NULL
   */
  public record Key(Expression outer, Expression inner, boolean nullSafe) {}

  public static JoinCondition of(
      List<Expression> conjuncts, AttributeSet outer, AttributeSet inner) {
    List<Key> keys = new ArrayList<>();
    List<Expression> residual = new ArrayList<>();
    for (Expression conjunct : conjuncts) {
      key(conjunct, outer, inner).ifPresentOrElse(keys::add, () -> residual.add(conjunct));
    }
    if (keys.isEmpty()) {
      for (Expression conjunct : residual) {
        Optional<Key> key = notIn(conjunct).flatMap(equal -> key(equal, outer, inner));
        if (key.isPresent()) {
          return new JoinCondition(List.of(key.get()), residual, true);
        }
      }
    }
    return new JoinCondition(keys, residual, false);
  }

  /** Recognizes {@code a = b OR (a = b) IS NULL}, which is what Catalyst turns NOT IN into. */
  private static Optional<Expression> notIn(Expression conjunct) {
    return conjunct instanceof Or or
            && or.left() instanceof EqualTo
            && or.right() instanceof IsNull test
            && test.child().semanticEquals(or.left())
        ? Optional.of(or.left())
        : Optional.empty();
  }

  private static Optional<Key> key(Expression conjunct, AttributeSet outer, AttributeSet inner) {
    if ((conjunct instanceof EqualTo || conjunct instanceof EqualNullSafe)
        && conjunct.deterministic()) {
      for (int side = 0; side < 2; side++) {
        Expression first = conjunct.children().apply(side);
        Expression second = conjunct.children().apply(1 - side);
        if (isFrom(first, outer) && isFrom(second, inner)) {
          return Optional.of(new Key(first, second, conjunct instanceof EqualNullSafe));
        }
      }
    }
    return Optional.empty();
  }

  private static boolean isFrom(Expression expression, AttributeSet columns) {
    return !expression.references().isEmpty() && expression.references().subsetOf(columns);
  }

  public List<Expression> outerKeys() {
    return keys.stream().map(Key::outer).toList();
  }

  public List<Expression> innerKeys() {
    return keys.stream().map(Key::inner).toList();
  }

  /** Returns the conjuncts of the whole condition. */
  public List<Expression> conjuncts() {
    List<Expression> all = new ArrayList<>();
    for (Key key : nullAware ? List.<Key>of() : keys) {
      all.add(
          key.nullSafe()
              ? new EqualNullSafe(key.outer(), key.inner())
              : new EqualTo(key.outer(), key.inner()));
    }
    all.addAll(residual);
    return all;
  }
}

package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Specifies how writers produce the values of a column. */
public sealed interface ColumnGenerator {

  /** Returns the expression that produces the values, or empty for an identity column. */
  default Optional<RowExpression> formula() {
    if (this instanceof Default given) {
      return Optional.of(given.expression());
    }
    return this instanceof Computed computed
        ? Optional.of(computed.expression())
        : Optional.empty();
  }

  /** Returns a copy with the expression replaced. */
  default ColumnGenerator map(UnaryOperator<RowExpression> change) {
    if (this instanceof Default given) {
      return new Default(change.apply(given.expression()));
    }
    return this instanceof Computed computed
        ? new Computed(change.apply(computed.expression()))
        : this;
  }

  /**
   * A default such as {@code current_timestamp()}, which is evaluated for each row that omits the
   * column. It takes precedence over {@link Column#defaultValue} and may refer to columns that are
   * not generated.
   */
  record Default(RowExpression expression) implements ColumnGenerator {}

  /**
   * A generated column: a stored value that is computed from the other columns whenever the row is
   * written. The expression may refer to generated columns that were declared earlier.
   */
  record Computed(RowExpression expression) implements ColumnGenerator {}

  /**
   * An identity column, whose generated values are distinct members of the sequence {@code start},
   * {@code start + step}, and so on. They may have gaps. All identity columns of a table and its
   * hidden row ID share one counter.
   *
   * @param always whether new rows are forbidden to provide a value
   */
  record Identity(long start, long step, boolean always) implements ColumnGenerator {
    public Identity {
      if (step == 0) {
        throw new SchemaException("The increment of an identity column must not be 0.");
      }
    }
  }
}

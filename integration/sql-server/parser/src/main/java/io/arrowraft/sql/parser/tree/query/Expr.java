package io.arrowraft.sql.parser.tree.query;

import io.arrowraft.sql.parser.text.LiteralValue;
import java.util.List;

/** An expression. Two trees are equal if the SQL differs only in spaces and parentheses. */
public sealed interface Expr {
  /** Starts the names of the calls that stand for operators and special syntax. */
  String OPERATOR = "mysql$";

  /** A literal. */
  record Constant(LiteralValue value) implements Expr {}

  /** A {@code ?}, with its position among the placeholders, starting at 0. */
  record Placeholder(int index) implements Expr {}

  /** A system variable as it is written, such as {@code @@session.autocommit}. */
  record SystemVariable(String name) implements Expr {}

  /** A value that was taken out of the text. */
  record Parameter(int slot) implements Expr {}

  /**
   * A user variable that the statement assigns. Other variables are parameters.
   *
   * @param name in lower case, with the {@code @}
   * @param value the right side of {@code :=}, or null if the variable is read
   */
  record Variable(String name, Expr value) implements Expr {}

  /** A column or an alias, after any qualifiers. */
  record Name(List<String> parts) implements Expr {
    public String last() {
      return parts.get(parts.size() - 1);
    }

    @Override
    public String toString() {
      return String.join(".", parts);
    }
  }

  /** The keyword {@code DEFAULT} as the value of a column. */
  record Default() implements Expr {}

  /** {@code (a, b)} or {@code ROW(a, b)}. */
  record Row(List<Expr> values) implements Expr {}

  /** A chain of {@code AND} or of {@code OR}. */
  record Junction(boolean isAnd, List<Expr> operands) implements Expr {}

  /**
   * A call of a scalar, aggregate or window function, or an operator.
   *
   * @param name in lower case
   * @param order the order of an aggregate's input
   * @param over null unless it is a window function
   */
  record Call(
      String name, List<Expr> arguments, boolean distinct, List<Query.Order> order, Window over)
      implements Expr {
    public Call(String name, List<Expr> arguments) {
      this(name, arguments, false, List.of(), null);
    }
  }

  /** A query that returns one value or one row. */
  record Subquery(Query query) implements Expr {}

  record Exists(Query query) implements Expr {}

  /** {@code left comparison ANY (query)} or {@code ALL}. {@code IN} is {@code = ANY}. */
  record Quantified(Expr left, String comparison, boolean all, Query query) implements Expr {}

  /**
   * A window.
   *
   * @param base the name of the window that it extends, or null
   * @param frame null for the default frame
   */
  record Window(String base, List<Expr> partition, List<Query.Order> order, Frame frame) {}

  record Frame(boolean rows, Bound start, Bound end) {}

  /**
   * An end of a frame.
   *
   * @param direction -1 for {@code PRECEDING}, 0 for {@code CURRENT ROW}, 1 for {@code FOLLOWING}
   * @param distance null for {@code UNBOUNDED} and for the current row
   */
  record Bound(int direction, Expr distance) {}

  /** Returns the call that stands for an operator. */
  static Call operator(String name, Expr... operands) {
    return new Call(OPERATOR + name, List.of(operands));
  }

  static Constant of(String text) {
    return new Constant(new LiteralValue.Text(text));
  }

  static Constant of(boolean truth) {
    return new Constant(new LiteralValue.Bool(truth));
  }
}

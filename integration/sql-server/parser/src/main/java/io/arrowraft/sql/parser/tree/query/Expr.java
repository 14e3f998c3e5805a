package io.arrowraft.sql.parser.tree.query;

import io.arrowraft.sql.parser.text.LiteralValue;
import java.util.List;

/**
 * An expression. Two trees are equal if the SQL differs only in spaces and parentheses.
 *
 * <p>The leaves and the ordinary call are declared here. {@link ExprVisitor} lists all nodes.
 */
public sealed interface Expr
    permits ArithmeticExpression,
        BetweenPredicate,
        CastExpression,
        CollateExpression,
        ComparisonPredicate,
        DefaultOfColumn,
        ExistsPredicate,
        Expr.Constant,
        Expr.Default,
        Expr.Name,
        Expr.Parameter,
        Expr.Placeholder,
        Expr.SystemVariable,
        Expr.Variable,
        ExtractExpression,
        FullTextMatch,
        FunctionCall,
        InListPredicate,
        IntervalExpression,
        IsNullPredicate,
        LikePredicate,
        LogicalExpression,
        NotExpression,
        ProposedValue,
        QuantifiedComparison,
        RowConstructor,
        SearchedCaseExpression,
        SimpleCaseExpression,
        SubqueryValue,
        TimestampAddExpression,
        TimestampDiffExpression,
        TrimExpression,
        TruthPredicate,
        UnaryExpression,
        VariableAssignment,
        WindowCall,
        XorExpression {
  <R> R accept(ExprVisitor<R> visitor);

  /** Returns the operands, without the expressions within a subquery or a window specification. */
  default List<Expr> children() {
    return List.of();
  }

  /** Returns a string literal. */
  static Constant of(String text) {
    return new Constant(new LiteralValue.Text(text));
  }

  /** A literal. A minus sign before a number is part of it. */
  record Constant(LiteralValue value) implements Expr {
    @Override
    public <R> R accept(ExprVisitor<R> visitor) {
      return visitor.visitConstant(this);
    }
  }

  /** A {@code ?}, with its position among the placeholders, starting at 0. */
  record Placeholder(int index) implements Expr {
    @Override
    public <R> R accept(ExprVisitor<R> visitor) {
      return visitor.visitPlaceholder(this);
    }
  }

  /** A value that a {@code LiftedStatement} has taken out of the text. */
  record Parameter(int slot) implements Expr {
    @Override
    public <R> R accept(ExprVisitor<R> visitor) {
      return visitor.visitParameter(this);
    }
  }

  /** A system variable as it is written, such as {@code @@session.autocommit}. */
  record SystemVariable(String name) implements Expr {
    @Override
    public <R> R accept(ExprVisitor<R> visitor) {
      return visitor.visitSystemVariable(this);
    }
  }

  /** A user variable, in lower case and with its prefix, such as {@code @total}. */
  record Variable(String name) implements Expr {
    @Override
    public <R> R accept(ExprVisitor<R> visitor) {
      return visitor.visitVariable(this);
    }
  }

  /** A column or an alias with its qualifiers, such as {@code o.price}. */
  record Name(List<String> parts) implements Expr {
    public Name {
      parts = List.copyOf(parts);
    }

    public String last() {
      return parts.get(parts.size() - 1);
    }

    @Override
    public String toString() {
      return String.join(".", parts);
    }

    @Override
    public <R> R accept(ExprVisitor<R> visitor) {
      return visitor.visitName(this);
    }
  }

  /** The keyword in {@code SET price = DEFAULT} or {@code VALUES (DEFAULT)}. */
  record Default() implements Expr {
    @Override
    public <R> R accept(ExprVisitor<R> visitor) {
      return visitor.visitDefault(this);
    }
  }

  /**
   * A call with an ordinary argument list, such as {@code ROUND(price, 2)} or {@code COUNT(DISTINCT
   * city)}.
   */
  record Call(String name, List<Expr> arguments, boolean distinct) implements FunctionCall {
    public Call {
      arguments = List.copyOf(arguments);
    }

    public Call(String name, List<Expr> arguments) {
      this(name, arguments, /* distinct= */ false);
    }

    @Override
    public List<Expr> children() {
      return arguments;
    }

    @Override
    public <R> R accept(ExprVisitor<R> visitor) {
      return visitor.visitCall(this);
    }
  }
}

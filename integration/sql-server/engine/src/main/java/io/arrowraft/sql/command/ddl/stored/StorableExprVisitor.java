package io.arrowraft.sql.command.ddl.stored;

import io.arrowraft.sql.command.ddl.apply.UnsupportedDdl;
import io.arrowraft.sql.parser.tree.query.DefaultOfColumn;
import io.arrowraft.sql.parser.tree.query.ExistsPredicate;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.ExprVisitor;
import io.arrowraft.sql.parser.tree.query.FullTextMatch;
import io.arrowraft.sql.parser.tree.query.GroupConcat;
import io.arrowraft.sql.parser.tree.query.ProposedValue;
import io.arrowraft.sql.parser.tree.query.QuantifiedComparison;
import io.arrowraft.sql.parser.tree.query.SubqueryValue;
import io.arrowraft.sql.parser.tree.query.VariableAssignment;
import io.arrowraft.sql.parser.tree.query.WindowCall;

/** Rejects the syntax that no default, generated column or check may contain. */
abstract class StorableExprVisitor<R> implements ExprVisitor<R> {
  @Override
  public R visitPlaceholder(Expr.Placeholder node) {
    throw UnsupportedDdl.expression("a placeholder");
  }

  @Override
  public R visitParameter(Expr.Parameter node) {
    throw UnsupportedDdl.expression("a placeholder");
  }

  @Override
  public R visitSystemVariable(Expr.SystemVariable node) {
    throw UnsupportedDdl.expression("a variable");
  }

  @Override
  public R visitVariable(Expr.Variable node) {
    throw UnsupportedDdl.expression("a variable");
  }

  @Override
  public R visitVariableAssignment(VariableAssignment node) {
    throw UnsupportedDdl.expression("a variable");
  }

  @Override
  public R visitDefault(Expr.Default node) {
    throw UnsupportedDdl.expression("DEFAULT");
  }

  @Override
  public R visitDefaultOfColumn(DefaultOfColumn node) {
    throw UnsupportedDdl.expression("DEFAULT");
  }

  @Override
  public R visitProposedValue(ProposedValue node) {
    throw UnsupportedDdl.expression("VALUES");
  }

  @Override
  public R visitGroupConcat(GroupConcat node) {
    throw UnsupportedDdl.expression("an aggregate");
  }

  @Override
  public R visitWindowCall(WindowCall node) {
    throw UnsupportedDdl.expression("a window function");
  }

  @Override
  public R visitSubquery(SubqueryValue node) {
    throw UnsupportedDdl.expression("a subquery");
  }

  @Override
  public R visitExists(ExistsPredicate node) {
    throw UnsupportedDdl.expression("a subquery");
  }

  @Override
  public R visitQuantifiedComparison(QuantifiedComparison node) {
    throw UnsupportedDdl.expression("a subquery");
  }

  @Override
  public R visitFullTextMatch(FullTextMatch node) {
    throw UnsupportedDdl.expression("MATCH");
  }
}

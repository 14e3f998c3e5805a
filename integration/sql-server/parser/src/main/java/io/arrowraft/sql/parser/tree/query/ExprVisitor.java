package io.arrowraft.sql.parser.tree.query;

/**
 * An operation on every kind of {@link Expr}.
 *
 * @param <R> the result for one node
 */
public interface ExprVisitor<R> {
  R visitConstant(Expr.Constant node);

  R visitPlaceholder(Expr.Placeholder node);

  R visitParameter(Expr.Parameter node);

  R visitSystemVariable(Expr.SystemVariable node);

  R visitVariable(Expr.Variable node);

  R visitName(Expr.Name node);

  R visitDefault(Expr.Default node);

  R visitCall(Expr.Call node);

  R visitGroupConcat(GroupConcat node);

  R visitWindowCall(WindowCall node);

  R visitVariableAssignment(VariableAssignment node);

  R visitDefaultOfColumn(DefaultOfColumn node);

  R visitProposedValue(ProposedValue node);

  R visitRow(RowConstructor node);

  R visitSubquery(SubqueryValue node);

  R visitLogical(LogicalExpression node);

  R visitXor(XorExpression node);

  R visitNot(NotExpression node);

  R visitComparison(ComparisonPredicate node);

  R visitQuantifiedComparison(QuantifiedComparison node);

  R visitExists(ExistsPredicate node);

  R visitIsNull(IsNullPredicate node);

  R visitTruth(TruthPredicate node);

  R visitBetween(BetweenPredicate node);

  R visitInList(InListPredicate node);

  R visitLike(LikePredicate node);

  R visitFullTextMatch(FullTextMatch node);

  R visitArithmetic(ArithmeticExpression node);

  R visitUnary(UnaryExpression node);

  R visitSimpleCase(SimpleCaseExpression node);

  R visitSearchedCase(SearchedCaseExpression node);

  R visitCast(CastExpression node);

  R visitCollate(CollateExpression node);

  R visitInterval(IntervalExpression node);

  R visitExtract(ExtractExpression node);

  R visitTimestampAdd(TimestampAddExpression node);

  R visitTimestampDiff(TimestampDiffExpression node);

  R visitTrim(TrimExpression node);
}

package io.arrowraft.sql.bind.mysql;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.bind.Planning;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.mysql.AggregateCalls;
import io.arrowraft.sql.expression.mysql.CaseBranch;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.expression.mysql.OperatorCalls;
import io.arrowraft.sql.parser.tree.query.ArithmeticExpression;
import io.arrowraft.sql.parser.tree.query.BetweenPredicate;
import io.arrowraft.sql.parser.tree.query.CastExpression;
import io.arrowraft.sql.parser.tree.query.CastType;
import io.arrowraft.sql.parser.tree.query.CollateExpression;
import io.arrowraft.sql.parser.tree.query.ComparisonOperator;
import io.arrowraft.sql.parser.tree.query.ComparisonPredicate;
import io.arrowraft.sql.parser.tree.query.DefaultOfColumn;
import io.arrowraft.sql.parser.tree.query.ExistsPredicate;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.ExprVisitor;
import io.arrowraft.sql.parser.tree.query.ExtractExpression;
import io.arrowraft.sql.parser.tree.query.FullTextMatch;
import io.arrowraft.sql.parser.tree.query.GroupConcat;
import io.arrowraft.sql.parser.tree.query.InListPredicate;
import io.arrowraft.sql.parser.tree.query.IntervalExpression;
import io.arrowraft.sql.parser.tree.query.IsNullPredicate;
import io.arrowraft.sql.parser.tree.query.LikePredicate;
import io.arrowraft.sql.parser.tree.query.LogicalExpression;
import io.arrowraft.sql.parser.tree.query.NotExpression;
import io.arrowraft.sql.parser.tree.query.ProposedValue;
import io.arrowraft.sql.parser.tree.query.QuantifiedComparison;
import io.arrowraft.sql.parser.tree.query.RowConstructor;
import io.arrowraft.sql.parser.tree.query.SearchedCaseExpression;
import io.arrowraft.sql.parser.tree.query.SimpleCaseExpression;
import io.arrowraft.sql.parser.tree.query.SubqueryValue;
import io.arrowraft.sql.parser.tree.query.TimestampAddExpression;
import io.arrowraft.sql.parser.tree.query.TimestampDiffExpression;
import io.arrowraft.sql.parser.tree.query.TrimExpression;
import io.arrowraft.sql.parser.tree.query.TruthPredicate;
import io.arrowraft.sql.parser.tree.query.UnaryExpression;
import io.arrowraft.sql.parser.tree.query.VariableAssignment;
import io.arrowraft.sql.parser.tree.query.WhenClause;
import io.arrowraft.sql.parser.tree.query.WindowCall;
import io.arrowraft.sql.parser.tree.query.XorExpression;
import io.arrowraft.sql.plan.PlanTrees;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.CommonExpressionDef;
import org.apache.spark.sql.catalyst.expressions.CommonExpressionId;
import org.apache.spark.sql.catalyst.expressions.CommonExpressionRef;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.expressions.WindowFunction;
import org.apache.spark.sql.catalyst.expressions.With;

/** Binds one node that has a single value. The {@link ExpressionBinder} binds its operands. */
final class ScalarBinder implements ExprVisitor<Expression> {
  private final Planning planning;
  private final QueryBlock block;
  private final ExpressionBinder binder;
  private final ColumnResolver columns;
  private final DefaultValues defaults;
  private final AggregateBinder aggregates;
  private final SubqueryBinder subqueries;

  ScalarBinder(QueryBinder queries, QueryBlock block, ExpressionBinder binder) {
    this.planning = queries.planning();
    this.block = block;
    this.binder = binder;
    this.columns = new ColumnResolver(block);
    this.defaults = queries.defaults();
    this.aggregates = new AggregateBinder(binder, block, planning);
    this.subqueries = new SubqueryBinder(queries, block);
  }

  @Override
  public Expression visitConstant(Expr.Constant node) {
    return OperatorCalls.literal(node.value());
  }

  @Override
  public Expression visitParameter(Expr.Parameter node) {
    return planning.parameter(node.slot());
  }

  /** Placeholders and system variables have become parameters, except in a definition. */
  @Override
  public Expression visitPlaceholder(Expr.Placeholder node) {
    throw SqlError.SYNTAX.exception("A placeholder is not allowed here. Use a literal.");
  }

  @Override
  public Expression visitSystemVariable(Expr.SystemVariable node) {
    throw SqlError.SYNTAX.exception("The system variable %s is not allowed here.", node.name());
  }

  @Override
  public Expression visitVariable(Expr.Variable node) {
    return SessionCalls.variable(node.name(), planning);
  }

  @Override
  public Expression visitVariableAssignment(VariableAssignment node) {
    return SessionCalls.assignment(node.variable().name(), binder.value(node.value()));
  }

  @Override
  public Expression visitName(Expr.Name node) {
    return columns.resolve(node);
  }

  @Override
  public Expression visitDefault(Expr.Default node) {
    throw SqlError.SYNTAX.exception("DEFAULT must be the whole value of a column.");
  }

  @Override
  public Expression visitDefaultOfColumn(DefaultOfColumn node) {
    return defaults.of(node.column(), block);
  }

  @Override
  public Expression visitProposedValue(ProposedValue node) {
    return columns.resolveProposed(node.column());
  }

  @Override
  public Expression visitCall(Expr.Call node) {
    if (node.name().equals("any_value") && node.arguments().size() == 1) {
      Expression value = binder.value(node.arguments().get(0));
      block.allowAnyValue(value);
      return value;
    } else if (AggregateCalls.isAggregate(node.name())) {
      return aggregates.bind(node);
    } else if (node.distinct()) {
      throw SqlError.SYNTAX.exception(
          "DISTINCT requires an aggregate function, and %s is none.", node.name());
    } else if (node.name().equals("grouping")) {
      return aggregates.grouping(node.arguments());
    }
    return scalarFunction(node.name(), binder.values(node.arguments()));
  }

  private Expression scalarFunction(String name, List<Expression> arguments) {
    if (SessionCalls.isFunction(name, arguments.size(), planning.text())) {
      return SessionCalls.function(name, arguments, planning);
    }
    Expression sessionValue = planning.sessionValue(name, arguments.size());
    if (sessionValue != null) {
      return sessionValue;
    }
    Expression result = MySqlFunctions.call(name, arguments);
    if (result instanceof WindowFunction) {
      throw SqlError.SYNTAX.exception("The window function %s needs an OVER clause.", name);
    }
    SessionCalls.requireSingleEffects(name, arguments, result);
    return result;
  }

  @Override
  public Expression visitGroupConcat(GroupConcat node) {
    return aggregates.bind(node);
  }

  @Override
  public Expression visitWindowCall(WindowCall node) {
    return new WindowBinder(binder, aggregates, block).bind(node);
  }

  @Override
  public Expression visitRow(RowConstructor node) {
    return binder.value(node);
  }

  @Override
  public Expression visitSubquery(SubqueryValue node) {
    return binder.value(node);
  }

  @Override
  public Expression visitExists(ExistsPredicate node) {
    return subqueries.exists(node.query());
  }

  @Override
  public Expression visitQuantifiedComparison(QuantifiedComparison node) {
    return subqueries.value(node, binder.row(node.value()));
  }

  @Override
  public Expression visitLogical(LogicalExpression node) {
    return ExpressionBinder.balanced(
        node.operator() == LogicalExpression.Operator.AND ? And::new : Or::new,
        binder.values(node.operands()).stream().map(OperatorCalls::truth).toList());
  }

  @Override
  public Expression visitXor(XorExpression node) {
    Expression left = binder.value(node.left());
    Expression right = binder.value(node.right());
    return evaluatingOnce("XOR", OperatorCalls.xor(left, right), left, right);
  }

  @Override
  public Expression visitNot(NotExpression node) {
    Expression operand = binder.value(node.operand());
    return evaluatingOnce("NOT", OperatorCalls.not(operand), operand);
  }

  @Override
  public Expression visitComparison(ComparisonPredicate node) {
    List<Expression> left = binder.row(node.left());
    return OperatorCalls.compare(
        node.operator(),
        ExpressionBinder.asOperand(left),
        operandOfWidth(left.size(), node.right()));
  }

  @Override
  public Expression visitInList(InListPredicate node) {
    List<Expression> value = binder.row(node.value());
    List<Expression> candidates = new ArrayList<>();
    for (Expr candidate : node.candidates()) {
      candidates.add(operandOfWidth(value.size(), candidate));
    }
    return OperatorCalls.in(ExpressionBinder.asOperand(value), candidates);
  }

  /** Binds the other side of a comparison, and fails for {@code (a, b) = (1, 2, 3)}. */
  private Expression operandOfWidth(int width, Expr written) {
    List<Expression> row = binder.row(written);
    SubqueryBinder.requireColumns(width, row.size());
    return ExpressionBinder.asOperand(row);
  }

  @Override
  public Expression visitIsNull(IsNullPredicate node) {
    return MySqlFunctions.call("isnull", List.of(binder.value(node.value())));
  }

  @Override
  public Expression visitTruth(TruthPredicate node) {
    return OperatorCalls.compare(
        ComparisonOperator.NULL_SAFE_EQUAL,
        OperatorCalls.truth(binder.value(node.value())),
        PlanTrees.literal(node.expected()));
  }

  @Override
  public Expression visitBetween(BetweenPredicate node) {
    Expression value = binder.value(node.value());
    Expression min = binder.value(node.min());
    Expression max = binder.value(node.max());
    return evaluatingOnce("BETWEEN", OperatorCalls.between(value, min, max), value, min, max);
  }

  @Override
  public Expression visitLike(LikePredicate node) {
    Expression value = binder.value(node.value());
    Expression pattern = binder.value(node.pattern());
    Expression escape = binder.value(node.escape());
    return evaluatingOnce(
        "LIKE", OperatorCalls.like(value, pattern, escape, node.binary()), value, pattern, escape);
  }

  @Override
  public Expression visitFullTextMatch(FullTextMatch node) {
    throw SqlError.UNSUPPORTED.exception(
        "Full-text search is not supported. Use LIKE or REGEXP instead of MATCH.");
  }

  @Override
  public Expression visitArithmetic(ArithmeticExpression node) {
    Expression left = binder.value(node.left());
    Expression right = binder.value(node.right());
    return evaluatingOnce(
        node.operator().symbol(),
        new DecimalArguments(planning).apply(node, left, right),
        left,
        right);
  }

  @Override
  public Expression visitUnary(UnaryExpression node) {
    Expression operand = binder.value(node.operand());
    return evaluatingOnce(
        node.operator().symbol(), OperatorCalls.unary(node.operator(), operand), operand);
  }

  @Override
  public Expression visitSearchedCase(SearchedCaseExpression node) {
    List<CaseBranch> branches = branches(node.whenClauses(), UnaryOperator.identity());
    Expression otherwise = binder.value(node.otherwise());
    Expression choice = OperatorCalls.searchedCase(branches, otherwise);
    SessionCalls.requireSingleEffects("CASE", CaseBranch.operands(branches, otherwise), choice);
    return choice;
  }

  /**
   * {@code CASE FLOOR(RAND() * 2) WHEN 0 ... WHEN 1 ...} evaluates its operand once. Catalyst
   * computes such a shared value before the select list. A variable is therefore not shared: an
   * earlier entry of the list can assign it.
   */
  @Override
  public Expression visitSimpleCase(SimpleCaseExpression node) {
    Expression operand = binder.value(node.operand());
    if (operand.deterministic() || SessionCalls.isVariable(operand)) {
      return simpleCase(node, operand);
    }
    CommonExpressionDef shared =
        new CommonExpressionDef(operand, new CommonExpressionId(CommonExpressionId.newId(), false));
    return new With(simpleCase(node, new CommonExpressionRef(shared)), Trees.seq(List.of(shared)));
  }

  private Expression simpleCase(SimpleCaseExpression node, Expression operand) {
    return OperatorCalls.searchedCase(
        branches(node.whenClauses(), candidate -> OperatorCalls.matchesCase(operand, candidate)),
        binder.value(node.otherwise()));
  }

  private List<CaseBranch> branches(
      List<WhenClause> whenClauses, UnaryOperator<Expression> toCondition) {
    List<CaseBranch> branches = new ArrayList<>();
    for (WhenClause when : whenClauses) {
      branches.add(
          new CaseBranch(
              toCondition.apply(binder.value(when.operand())), binder.value(when.result())));
    }
    return branches;
  }

  @Override
  public Expression visitCast(CastExpression node) {
    Expression value = binder.value(node.value());
    return evaluatingOnce(
        "CAST",
        decodesUtf16(node)
            ? OperatorCalls.fromUtf16(value)
            : OperatorCalls.cast(value, node.type()),
        value);
  }

  /**
   * {@code CHAR(8364 USING utf16)} is the only supported use of a character set other than UTF-8.
   */
  private static boolean decodesUtf16(CastExpression cast) {
    return cast.value() instanceof Expr.Call call
        && call.name().equals("char")
        && cast.type() instanceof CastType.Char type
        && type.length().isEmpty()
        && type.characterSet().filter("utf16"::equalsIgnoreCase).isPresent();
  }

  @Override
  public Expression visitCollate(CollateExpression node) {
    Expression value = binder.value(node.value());
    return evaluatingOnce("COLLATE", OperatorCalls.collate(value, node.collation()), value);
  }

  @Override
  public Expression visitInterval(IntervalExpression node) {
    Expression amount = binder.value(node.amount());
    return evaluatingOnce("INTERVAL", OperatorCalls.interval(amount, node.unit()), amount);
  }

  @Override
  public Expression visitExtract(ExtractExpression node) {
    Expression value = binder.value(node.value());
    return evaluatingOnce("EXTRACT", OperatorCalls.extract(node.unit(), value), value);
  }

  @Override
  public Expression visitTimestampAdd(TimestampAddExpression node) {
    Expression amount = binder.value(node.amount());
    Expression start = binder.value(node.start());
    return evaluatingOnce(
        "TIMESTAMPADD", OperatorCalls.timestampAdd(node.unit(), amount, start), amount, start);
  }

  @Override
  public Expression visitTimestampDiff(TimestampDiffExpression node) {
    Expression start = binder.value(node.start());
    Expression end = binder.value(node.end());
    return evaluatingOnce(
        "TIMESTAMPDIFF", OperatorCalls.timestampDiff(node.unit(), start, end), start, end);
  }

  @Override
  public Expression visitTrim(TrimExpression node) {
    Expression removed = binder.value(node.removed());
    Expression value = binder.value(node.value());
    return evaluatingOnce("TRIM", OperatorCalls.trim(node.side(), removed, value), removed, value);
  }

  /**
   * Returns the result, unless it repeats an operand with an effect, such as {@code @n := @n + 1}.
   */
  private static Expression evaluatingOnce(
      String operator, Expression result, Expression... operands) {
    SessionCalls.requireSingleEffects(operator, List.of(operands), result);
    return result;
  }
}

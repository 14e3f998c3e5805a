package io.arrowraft.sql.command.ddl.stored;

import static io.arrowraft.sql.command.ddl.stored.StoredConversions.type;
import static io.arrowraft.table.RowExpression.call;

import io.arrowraft.function.time.MySqlDates;
import io.arrowraft.sql.command.ddl.apply.UnsupportedDdl;
import io.arrowraft.sql.expression.mysql.MySqlCasts;
import io.arrowraft.sql.parser.tree.query.ArithmeticExpression;
import io.arrowraft.sql.parser.tree.query.BetweenPredicate;
import io.arrowraft.sql.parser.tree.query.CastExpression;
import io.arrowraft.sql.parser.tree.query.CastType;
import io.arrowraft.sql.parser.tree.query.ComparisonPredicate;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.ExtractExpression;
import io.arrowraft.sql.parser.tree.query.InListPredicate;
import io.arrowraft.sql.parser.tree.query.IntervalExpression;
import io.arrowraft.sql.parser.tree.query.IsNullPredicate;
import io.arrowraft.sql.parser.tree.query.LikePredicate;
import io.arrowraft.sql.parser.tree.query.LogicalExpression;
import io.arrowraft.sql.parser.tree.query.NotExpression;
import io.arrowraft.sql.parser.tree.query.SearchedCaseExpression;
import io.arrowraft.sql.parser.tree.query.SimpleCaseExpression;
import io.arrowraft.sql.parser.tree.query.TruthPredicate;
import io.arrowraft.sql.parser.tree.query.UnaryExpression;
import io.arrowraft.sql.parser.tree.query.WhenClause;
import io.arrowraft.sql.parser.tree.query.XorExpression;
import io.arrowraft.table.DataType;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowOperator;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Translates one node of an expression for {@link MySqlExpressions}, which translates its operands.
 */
final class StoredOperators extends StorableExprVisitor<RowExpression> {
  private final MySqlExpressions expressions;
  private final StoredConversions to;

  StoredOperators(MySqlExpressions expressions, StoredConversions to) {
    this.expressions = expressions;
    this.to = to;
  }

  @Override
  public RowExpression visitConstant(Expr.Constant node) {
    return to.constant(node);
  }

  @Override
  public RowExpression visitName(Expr.Name node) {
    return expressions.column(node);
  }

  @Override
  public RowExpression visitCall(Expr.Call node) {
    if (node.distinct()) {
      throw UnsupportedDdl.expression("an aggregate");
    }
    return new StoredFunctions(expressions, to, node.name(), node.arguments()).translate();
  }

  @Override
  public RowExpression visitLogical(LogicalExpression node) {
    RowOperator operator =
        node.operator() == LogicalExpression.Operator.AND ? RowOperator.AND : RowOperator.OR;
    return MySqlExpressions.combine(operator, expressions.values(node.operands(), to::truth));
  }

  @Override
  public RowExpression visitXor(XorExpression node) {
    return call(RowOperator.EQUAL, truth(node.left()), truth(node.right())).not();
  }

  @Override
  public RowExpression visitNot(NotExpression node) {
    return truth(node.operand()).not();
  }

  @Override
  public RowExpression visitComparison(ComparisonPredicate node) {
    List<Expr> operands = List.of(node.left(), node.right());
    return switch (node.operator()) {
      case EQUAL -> compare(RowOperator.EQUAL, operands);
      case NULL_SAFE_EQUAL -> compare(RowOperator.NULL_SAFE_EQUAL, operands);
      case LESS -> compare(RowOperator.LESS, operands);
      case LESS_OR_EQUAL -> compare(RowOperator.LESS_OR_EQUAL, operands);
      case GREATER -> compare(RowOperator.GREATER, operands);
      case GREATER_OR_EQUAL -> compare(RowOperator.GREATER_OR_EQUAL, operands);
      case NOT_EQUAL -> compare(RowOperator.EQUAL, operands).not();
    };
  }

  @Override
  public RowExpression visitIsNull(IsNullPredicate node) {
    return expressions.value(node.value()).isNull();
  }

  @Override
  public RowExpression visitTruth(TruthPredicate node) {
    return call(RowOperator.NULL_SAFE_EQUAL, truth(node.value()), node.expected());
  }

  @Override
  public RowExpression visitBetween(BetweenPredicate node) {
    return compare(RowOperator.GREATER_OR_EQUAL, List.of(node.value(), node.min()))
        .and(compare(RowOperator.LESS_OR_EQUAL, List.of(node.value(), node.max())));
  }

  @Override
  public RowExpression visitInList(InListPredicate node) {
    return compare(
        RowOperator.IN,
        Stream.concat(Stream.of(node.value()), node.candidates().stream()).toList());
  }

  @Override
  public RowExpression visitLike(LikePredicate node) {
    if (!node.escapesWithBackslash()) {
      throw UnsupportedDdl.expression("LIKE with ESCAPE", "Escape with a backslash.");
    }
    RowExpression value = expressions.value(node.value());
    return call(
        RowOperator.LIKE,
        node.binary() ? withoutCollation(value) : to.text(value),
        expressions.value(node.pattern()));
  }

  @Override
  public RowExpression visitArithmetic(ArithmeticExpression node) {
    return new StoredArithmetic(expressions, to).translate(node);
  }

  @Override
  public RowExpression visitUnary(UnaryExpression node) {
    return switch (node.operator()) {
      case NEGATE -> call(RowOperator.NEGATE, to.widenedNumber(expressions.value(node.operand())));
      case BIT_NOT -> throw UnsupportedDdl.expression("the operator ~");
    };
  }

  @Override
  public RowExpression visitSimpleCase(SimpleCaseExpression node) {
    return choice(
        node.whenClauses(),
        node.otherwise(),
        candidate -> compare(RowOperator.EQUAL, List.of(node.operand(), candidate)));
  }

  @Override
  public RowExpression visitSearchedCase(SearchedCaseExpression node) {
    return choice(node.whenClauses(), node.otherwise(), this::truth);
  }

  @Override
  public RowExpression visitCast(CastExpression node) {
    MySqlCasts.requireSupported(node.type());
    RowExpression value = expressions.value(node.value());
    if (node.type() instanceof CastType.Char string) {
      return castToChar(to.text(value), string.length());
    } else if (node.type() instanceof CastType.Decimal decimal) {
      return castToDecimal(value, decimal);
    } else if (node.type() instanceof CastType.Plain plain) {
      return castToPlain(value, plain);
    }
    throw UnsupportedDdl.expression("a cast to BINARY, DATETIME or TIME");
  }

  @Override
  public RowExpression visitInterval(IntervalExpression node) {
    throw UnsupportedDdl.expression(
        "this interval", "Add it to a date, as in day + INTERVAL 1 MONTH.");
  }

  /** {@code EXTRACT(YEAR FROM day)} is {@code YEAR(day)}. */
  @Override
  public RowExpression visitExtract(ExtractExpression node) {
    return visitCall(
        new Expr.Call(node.unit().name().toLowerCase(Locale.ROOT), List.of(node.value())));
  }

  private RowExpression truth(Expr condition) {
    return to.truth(expressions.value(condition));
  }

  /**
   * Compares values in their common type, with two exceptions. In {@code BINARY a = b}, no operand
   * keeps its collation. In {@code y > 24} for a {@code YEAR} column, the constant means 2024.
   */
  private RowExpression compare(RowOperator operator, List<Expr> operands) {
    if (operands.stream().anyMatch(operand -> operandOfBinary(operand).isPresent())) {
      List<Expr> strings =
          operands.stream().map(operand -> operandOfBinary(operand).orElse(operand)).toList();
      return new RowExpression.Call(operator, expressions.values(strings, this::withoutCollation));
    }
    List<RowExpression> values = expressions.values(operands, UnaryOperator.identity());
    if (operator != RowOperator.IN && values.stream().anyMatch(this::isYear)) {
      values = values.stream().map(StoredOperators::asYear).toList();
    }
    return new RowExpression.Call(operator, to.unify(values, /* compared= */ true));
  }

  /** Returns the {@code a} of {@code BINARY a}. */
  private static Optional<Expr> operandOfBinary(Expr value) {
    return value instanceof CastExpression cast && cast.type().equals(CastType.BINARY)
        ? Optional.of(cast.value())
        : Optional.empty();
  }

  private RowExpression withoutCollation(RowExpression value) {
    return to.text(value).cast(DataType.STRING);
  }

  private boolean isYear(RowExpression value) {
    return to.isDeclared(value, type -> type.name().equals("year"));
  }

  private static RowExpression asYear(RowExpression value) {
    return value instanceof RowExpression.Constant constant
            && String.valueOf(constant.value().orElse(null)).matches("0?[1-9]\\d?")
        ? RowExpression.value(
            MySqlDates.fullYear(Integer.parseInt(constant.value().get().toString())))
        : value;
  }

  /**
   * Translates a {@code CASE}, given the condition that the operand of a {@code WHEN} stands for.
   */
  private RowExpression choice(
      List<WhenClause> whenClauses, Expr otherwise, Function<Expr, RowExpression> condition) {
    List<RowExpression> results =
        Stream.concat(whenClauses.stream().map(WhenClause::result), Stream.of(otherwise))
            .map(expressions::value)
            .toList();
    Iterator<RowExpression> unified = to.unify(results, /* compared= */ false).iterator();
    List<RowExpression> operands = new ArrayList<>();
    for (WhenClause when : whenClauses) {
      operands.add(condition.apply(when.operand()));
      operands.add(unified.next());
    }
    operands.add(unified.next());
    return new RowExpression.Call(RowOperator.CASE, operands);
  }

  private static RowExpression castToChar(RowExpression text, OptionalLong length) {
    return length.isPresent()
        ? call(
            RowOperator.SUBSTRING, text, 1, (int) Math.min(length.getAsLong(), Integer.MAX_VALUE))
        : text;
  }

  private RowExpression castToDecimal(RowExpression value, CastType.Decimal type) {
    int scale = (int) type.scale();
    return MySqlCasts.isWide(type)
        ? call(RowOperator.DECIMAL_OF, to.rounded(to.exactOperand(value), scale), scale)
        : convert(value, DataType.decimal((int) type.precision(), scale));
  }

  private RowExpression castToPlain(RowExpression value, CastType.Plain type) {
    return switch (type) {
      case SIGNED -> to.as(to.rounded(value, 0), DataType.BIGINT);
      case UNSIGNED -> call(RowOperator.BIT_OR, to.rounded(value, 0), 0);
      case JSON -> to.json(value);
      case INT -> convert(value, DataType.INTEGER);
      case BIGINT -> convert(value, DataType.BIGINT);
      case FLOAT -> convert(value, DataType.FLOAT);
      case DOUBLE -> convert(value, DataType.DOUBLE);
      case STRING -> convert(value, DataType.STRING);
      case DATE -> convert(value, DataType.DATE);
      case TIMESTAMP -> convert(value, DataType.TIMESTAMP);
    };
  }

  private RowExpression convert(RowExpression value, DataType type) {
    return to.as(to.assign(value, type), type);
  }
}

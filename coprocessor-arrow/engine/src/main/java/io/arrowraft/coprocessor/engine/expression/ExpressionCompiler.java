package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Expression.Literal;
import io.arrowraft.coprocessor.plan.KeySet;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.function.WarningLog;
import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;

/**
 * Compiles validated expressions to evaluators. Kernels are selected by type at compile time, not
 * per row.
 */
public final class ExpressionCompiler {
  private final boolean ansi;
  private final HeapAllocator memory;
  private final WorkMeter meter;
  private final WarningLog warnings;

  private final Optional<CommonSubexpressions> common;

  /** False within the body of a {@link UnaryFunction}, whose results are cached as a whole. */
  private final boolean memoizes;

  /** Creates a compiler for expressions whose warnings are not reported. */
  public ExpressionCompiler(boolean ansi, HeapAllocator memory, WorkMeter meter) {
    this(ansi, memory, meter, new WarningLog());
  }

  public ExpressionCompiler(
      boolean ansi, HeapAllocator memory, WorkMeter meter, WarningLog warnings) {
    this.warnings = warnings;
    this.ansi = ansi;
    this.memory = memory;
    this.meter = meter;
    common = Optional.empty();
    memoizes = true;
  }

  private ExpressionCompiler(
      ExpressionCompiler parent, Optional<CommonSubexpressions> common, boolean memoizes) {
    ansi = parent.ansi;
    memory = parent.memory;
    meter = parent.meter;
    warnings = parent.warnings;
    this.common = common;
    this.memoizes = memoizes;
  }

  /** Returns the allocator for the execution's working memory. */
  public HeapAllocator memory() {
    return memory;
  }

  public WorkMeter meter() {
    return meter;
  }

  public WarningLog warnings() {
    return warnings;
  }

  /**
   * Returns a compiler for one step's expressions that evaluates identical calls only once per
   * batch.
   */
  public ExpressionCompiler sharing(CommonSubexpressions calls) {
    return new ExpressionCompiler(this, Optional.of(calls), memoizes);
  }

  /** Like {@link #compile}, but the result may be dictionary codes that are not resolved. */
  public Evaluator compileUnresolved(Expression expression) {
    return expression instanceof Expression.ColumnReference column
        ? batch -> batch.columns[column.index()]
        : compile(expression);
  }

  /** Returns an evaluator whose results are resolved. A string result may also be encoded. */
  public Evaluator compile(Expression expression) {
    if (expression instanceof Expression.ColumnReference column) {
      int index = column.index();
      return batch -> batch.resolved(index);
    }
    if (expression instanceof Literal literal) {
      return new Constant(literal, memory);
    }
    meter.check();
    Expression.Call call = (Expression.Call) expression;
    return common.isPresent() ? common.get().share(call, this::compileCall) : compileCall(call);
  }

  public List<Evaluator> compileAll(List<Expression> expressions) {
    return expressions.stream().map(this::compile).toList();
  }

  private Evaluator compileCall(Expression.Call call) {
    Optional<UnaryFunction> function = memoizes ? UnaryFunction.of(call) : Optional.empty();
    return function.isPresent() ? compileMemoized(function.get()) : compileKernel(call);
  }

  private Evaluator compileMemoized(UnaryFunction function) {
    Optional<CommonSubexpressions> ofOperand = common.map(calls -> calls.over(function.operand()));
    return new MemoizingEvaluator(
        compileUnresolved(function.operand()),
        new ExpressionCompiler(this, ofOperand, /* memoizes= */ false).compile(function.body()),
        () -> new ResultCache(function, compileForCache(function.body()), memory, meter),
        memory);
  }

  /** A cache evaluates other rows than the step does, so it cannot share the step's results. */
  private Evaluator compileForCache(Expression body) {
    CommonSubexpressions calls = new CommonSubexpressions();
    Evaluator evaluator =
        new ExpressionCompiler(this, Optional.of(calls), /* memoizes= */ false).compile(body);
    return batch -> {
      calls.nextBatch();
      return evaluator.evaluate(batch);
    };
  }

  private Evaluator compileKernel(Expression.Call call) {
    List<Expression> arguments = call.arguments();
    if (!call.isOperator()) {
      return new RowFunctionEvaluator(call, compileAll(arguments), this);
    }
    return switch (call.operator()) {
      case EQUAL, NOT_EQUAL, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL, NULL_SAFE_EQUAL ->
          compileComparison(call);
      case AND -> new Logic(compileAll(arguments), true, memory);
      case OR -> new Logic(compileAll(arguments), false, memory);
      case NOT -> Logic.not(compile(arguments.get(0)), memory);
      case IS_NULL -> Logic.isNull(compile(arguments.get(0)), true, memory);
      case IS_NOT_NULL -> Logic.isNull(compile(arguments.get(0)), false, memory);
      case IN -> InList.of(compile(arguments.get(0)), arguments, memory, meter);
      case IN_KEY_SET -> new InKeySet(compile(arguments.get(0)), KeySet.of(call), memory, meter);
      case SAMPLE -> new Sample(compileAll(arguments), memory, meter);
      case ADD, SUBTRACT, MULTIPLY, DIVIDE, REMAINDER -> compileArithmetic(call);
      case STRICT_CAST ->
          new StrictCast(compile(arguments.get(0)), compile(arguments.get(1)), call.type(), memory);
      case NEGATE -> new Negation(compile(arguments.get(0)), call.type(), ansi, memory);
      case CAST -> compileCast(arguments.get(0), call.type());
      case STARTS_WITH, ENDS_WITH, CONTAINS ->
          new StringMatch(
              call.operator(), compile(arguments.get(0)), compile(arguments.get(1)), memory, meter);
      case IF, CASE_WHEN -> new CaseWhen(call, this);
    };
  }

  private Evaluator compileComparison(Expression.Call call) {
    Expression left = call.arguments().get(0);
    Expression right = call.arguments().get(1);
    return new Comparison(
        call.operator(),
        compile(left),
        compile(right),
        scaleOf(left.type()),
        scaleOf(right.type()),
        memory,
        meter);
  }

  private Evaluator compileArithmetic(Expression.Call call) {
    Expression left = call.arguments().get(0);
    Expression right = call.arguments().get(1);
    if (call.operator() == ScalarFunction.ADD || call.operator() == ScalarFunction.SUBTRACT) {
      left = scaledUp(left, scaleOf(right.type()));
      right = scaledUp(right, scaleOf(left.type()));
    }
    Evaluator a = compile(left);
    Evaluator b = compile(right);
    if (call.type().isFloating()) {
      return new DoubleArithmetic(call.operator(), a, b, call.type(), ansi, memory);
    }
    if (call.type().isInteger()) {
      return new IntegerArithmetic(call.operator(), a, b, call.type(), ansi, memory);
    }
    return new DecimalArithmetic(
        call.operator(),
        a,
        b,
        scaleOf(left.type()),
        scaleOf(right.type()),
        (DataType.Decimal) call.type(),
        ansi,
        memory);
  }

  /**
   * Rescales a literal at compile time instead of per row. For example, the 1 in {@code 1 -
   * discount} becomes 1.00.
   */
  private static Expression scaledUp(Expression operand, int scale) {
    if (operand instanceof Literal literal
        && literal.value().orElse(null) instanceof BigDecimal number
        && number.scale() < scale
        && number.setScale(scale).precision() <= DataType.DECIMAL_PRECISION_MAX) {
      return Literal.of(number, DataType.DECIMAL_PRECISION_MAX, scale);
    }
    return operand;
  }

  private Evaluator compileCast(Expression argument, DataType to) {
    Evaluator evaluator = compile(argument);
    if (argument.type().equals(to)) {
      return evaluator;
    }
    return new Cast(evaluator, argument.type(), to, ansi, memory);
  }

  public static int scaleOf(DataType type) {
    return type.kind() == Kind.DECIMAL ? ((DataType.Decimal) type).scale() : 0;
  }
}

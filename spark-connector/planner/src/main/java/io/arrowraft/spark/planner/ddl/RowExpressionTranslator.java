package io.arrowraft.spark.planner.ddl;

import io.arrowraft.spark.planner.catalyst.TransparentWrapper;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionTypes;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowOperator;
import io.arrowraft.table.error.ValueException;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Add;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.BinaryArithmetic;
import org.apache.spark.sql.catalyst.expressions.CaseWhen;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Coalesce;
import org.apache.spark.sql.catalyst.expressions.CommonExpressionDef;
import org.apache.spark.sql.catalyst.expressions.CommonExpressionRef;
import org.apache.spark.sql.catalyst.expressions.CurrentDate;
import org.apache.spark.sql.catalyst.expressions.CurrentTimestamp;
import org.apache.spark.sql.catalyst.expressions.Divide;
import org.apache.spark.sql.catalyst.expressions.EqualNullSafe;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.EvalMode;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GetStructField;
import org.apache.spark.sql.catalyst.expressions.GreaterThan;
import org.apache.spark.sql.catalyst.expressions.GreaterThanOrEqual;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.In;
import org.apache.spark.sql.catalyst.expressions.IsNotNull;
import org.apache.spark.sql.catalyst.expressions.IsNull;
import org.apache.spark.sql.catalyst.expressions.LessThan;
import org.apache.spark.sql.catalyst.expressions.LessThanOrEqual;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.LocalTimestamp;
import org.apache.spark.sql.catalyst.expressions.Multiply;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.Now;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.expressions.Remainder;
import org.apache.spark.sql.catalyst.expressions.RuntimeReplaceable;
import org.apache.spark.sql.catalyst.expressions.Size;
import org.apache.spark.sql.catalyst.expressions.Subtract;
import org.apache.spark.sql.catalyst.expressions.TaggingExpression;
import org.apache.spark.sql.catalyst.expressions.UnaryMinus;
import org.apache.spark.sql.catalyst.expressions.UnaryPositive;
import org.apache.spark.sql.catalyst.expressions.Uuid;
import org.apache.spark.sql.catalyst.expressions.With;
import org.apache.spark.sql.catalyst.trees.TreePattern;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.TimestampType;
import scala.runtime.BoxedUnit;

/**
 * Translates a resolved Catalyst expression of either dialect to the form that a schema stores. It
 * handles columns, constants and operators, and leaves the functions to {@link PushedFunctions}.
 *
 * <p>Confined to one thread, whose {@link SQLConf} must have ANSI mode and the time zone of the
 * declaration.
 */
public final class RowExpressionTranslator {
  /** A function's definition can repeat an operand, so a short text can expand to a large tree. */
  private static final int NODES_MAX = 20_000;

  private static final Map<Class<?>, RowOperator> OPERATORS =
      Map.ofEntries(
          Map.entry(And.class, RowOperator.AND),
          Map.entry(Or.class, RowOperator.OR),
          Map.entry(Not.class, RowOperator.NOT),
          Map.entry(EqualTo.class, RowOperator.EQUAL),
          Map.entry(EqualNullSafe.class, RowOperator.NULL_SAFE_EQUAL),
          Map.entry(LessThan.class, RowOperator.LESS),
          Map.entry(LessThanOrEqual.class, RowOperator.LESS_OR_EQUAL),
          Map.entry(GreaterThan.class, RowOperator.GREATER),
          Map.entry(GreaterThanOrEqual.class, RowOperator.GREATER_OR_EQUAL),
          Map.entry(IsNull.class, RowOperator.IS_NULL),
          Map.entry(IsNotNull.class, RowOperator.IS_NOT_NULL),
          Map.entry(In.class, RowOperator.IN),
          Map.entry(If.class, RowOperator.CASE),
          Map.entry(CaseWhen.class, RowOperator.CASE),
          Map.entry(Coalesce.class, RowOperator.COALESCE),
          Map.entry(Add.class, RowOperator.ADD),
          Map.entry(Subtract.class, RowOperator.SUBTRACT),
          Map.entry(Multiply.class, RowOperator.MULTIPLY),
          Map.entry(Divide.class, RowOperator.DIVIDE),
          Map.entry(Remainder.class, RowOperator.REMAINDER),
          Map.entry(UnaryMinus.class, RowOperator.NEGATE),
          Map.entry(Size.class, RowOperator.SIZE),
          Map.entry(CurrentTimestamp.class, RowOperator.CURRENT_TIMESTAMP),
          Map.entry(Now.class, RowOperator.CURRENT_TIMESTAMP),
          Map.entry(CurrentDate.class, RowOperator.CURRENT_DATE),
          Map.entry(LocalTimestamp.class, RowOperator.LOCAL_TIMESTAMP),
          Map.entry(Uuid.class, RowOperator.UUID));

  private final UnaryOperator<Expression> limits;
  private int nodes;

  /**
   * Creates a translator that applies {@code limits} to a constant subexpression before evaluating
   * it.
   */
  public RowExpressionTranslator(UnaryOperator<Expression> limits) {
    this.limits = limits;
  }

  /**
   * Returns the expression with columns referenced by name.
   *
   * @param text see {@link RowExpression.Declared#text}
   * @throws NotPushableException if it has a part that not all writers can evaluate
   */
  public RowExpression.Declared translate(
      Expression resolved, RowExpression.Declared.Dialect dialect, List<RowExpression> text) {
    Expression expanded = expanded(resolved);
    RowExpression value = node(expanded);
    return new RowExpression.Declared(
        value, dialect, text, expanded.exists(part -> part.dataType() instanceof TimestampType));
  }

  /** Replaces the shorthands, such as BETWEEN or {@code nvl}, with their definitions. */
  static Expression expanded(Expression root) {
    return root.transformDown(Trees.everywhere(RowExpressionTranslator::definition));
  }

  private static Expression definition(Expression node) {
    if (node instanceof RuntimeReplaceable shorthand) {
      Expression replacement = definition(shorthand.replacement());
      if (replacement instanceof Cast cast) {
        cast.setTagValue(Cast.USER_SPECIFIED_CAST(), BoxedUnit.UNIT);
      }
      return replacement;
    } else if (node instanceof With with) {
      return definition(inlined(with));
    } else if (node instanceof TransparentWrapper wrapper) {
      return definition(wrapper.inner());
    }
    return node instanceof Alias
            || node instanceof UnaryPositive
            || node instanceof TaggingExpression
        ? definition(node.children().head())
        : node;
  }

  private static Expression inlined(With with) {
    Expression inlined = with.child();
    for (CommonExpressionDef common : Trees.list(with.defs())) {
      inlined =
          inlined.transformUp(
              Trees.everywhere(
                  part ->
                      part instanceof CommonExpressionRef use && use.id().equals(common.id())
                          ? common.child()
                          : part));
    }
    return inlined;
  }

  /** Returns whether a node has the same value whenever and wherever it is evaluated. */
  static boolean isConstant(Expression node) {
    return node.foldable() && !node.containsPattern(TreePattern.CURRENT_LIKE());
  }

  Literal folded(Expression constant) {
    return new Literal(limits.apply(constant).eval(InternalRow.empty()), constant.dataType());
  }

  RowExpression node(Expression node) {
    NotPushableException.unless(++nodes <= NODES_MAX, "an expression of this size");
    if (isConstant(node) && !isWidenedLiteral(node)) {
      return constant(folded(node));
    } else if (node instanceof Attribute column) {
      return RowExpression.column(column.name());
    } else if (node instanceof GetStructField field
        && node(field.child()) instanceof RowExpression.Name parent) {
      String name = field.childSchema().fieldNames()[field.ordinal()];
      return new RowExpression.Name(
          Stream.concat(parent.path().stream(), Stream.of(name)).toList());
    } else if (node instanceof Cast cast && isConversion(cast)) {
      return new RowExpression.Conversion(node(cast.child()), typeOf(cast), isImplicit(cast));
    }
    RowOperator operator = OPERATORS.get(node.getClass());
    if (operator == null
        || (node instanceof BinaryArithmetic arithmetic
            && !arithmetic.evalMode().equals(EvalMode.ANSI()))) {
      return new PushedFunctions(this, node).translate();
    }
    // MySQL's dialect has its own rules for the precision.
    boolean hasOwnType =
        node instanceof BinaryArithmetic arithmetic
            && !arithmetic.evalContext().allowDecimalPrecisionLoss();
    return new RowExpression.Call(
        operator, children(node), hasOwnType ? Optional.of(typeOf(node)) : Optional.empty());
  }

  private static RowExpression constant(Literal literal) {
    DataType type = typeOf(literal);
    try {
      return new RowExpression.Constant(
          type, Optional.ofNullable(ColumnDefaults.evaluate("constant", literal)));
    } catch (ValueException outOfRange) {
      // A constant has the range of a column, but a comparison may have a bound outside it.
      return switch (type.kind()) {
        case DATE ->
            RowExpression.function("spark.date_add", type, LocalDate.EPOCH, literal.value());
        case TIMESTAMP_NTZ ->
            RowExpression.function(
                "add_micros", type, LocalDate.EPOCH.atStartOfDay(), literal.value());
        case TIMESTAMP -> RowExpression.function("spark.timestamp_micros", type, literal.value());
        default -> throw outOfRange;
      };
    }
  }

  List<RowExpression> children(Expression parent) {
    // A stream would triple the stack that each level of nesting takes.
    List<RowExpression> children = new ArrayList<>();
    for (Expression child : Trees.list(parent.children())) {
      children.add(node(child));
    }
    return children;
  }

  private static boolean isConversion(Cast cast) {
    return !cast.isTryCast()
        && ExpressionTypes.canCast(typeOf(cast.child()), typeOf(cast))
        && (!cast.needsTimeZone() || cast.zoneId().equals(sessionZone()));
  }

  static ZoneId sessionZone() {
    return DateTimeUtils.getZoneId(SQLConf.get().sessionLocalTimeZone());
  }

  /** Returns whether a node widens a number. It is not folded, so that it is shown as written. */
  private static boolean isWidenedLiteral(Expression node) {
    return node instanceof Cast cast
        && isImplicit(cast)
        && cast.dataType() instanceof NumericType
        && cast.child().dataType() instanceof NumericType
        && (cast.child() instanceof Literal || isWidenedLiteral(cast.child()));
  }

  private static boolean isImplicit(Cast cast) {
    return cast.getTagValue(Cast.USER_SPECIFIED_CAST()).isEmpty();
  }

  static DataType typeOf(Expression node) {
    return SparkTypes.fromSpark(node.dataType())
        .orElseThrow(() -> new NotPushableException("a value of type " + node.dataType().sql()));
  }
}

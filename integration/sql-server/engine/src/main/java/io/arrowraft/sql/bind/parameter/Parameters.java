package io.arrowraft.sql.bind.parameter;

import static io.arrowraft.spark.planner.catalyst.Trees.list;

import io.arrowraft.sql.bind.parameter.StatementTemplate.Parameter;
import io.arrowraft.sql.catalog.metadata.SessionlessSpark;
import io.arrowraft.sql.expression.value.ConstantOrigin;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.LiftedStatement.Position;
import io.arrowraft.sql.plan.ParameterSlot;
import io.arrowraft.sql.session.StatementContext;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.BinaryArithmetic;
import org.apache.spark.sql.catalyst.expressions.BinaryComparison;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.CurrentCatalog;
import org.apache.spark.sql.catalyst.expressions.CurrentDatabase;
import org.apache.spark.sql.catalyst.expressions.CurrentDate;
import org.apache.spark.sql.catalyst.expressions.CurrentTimestampLike;
import org.apache.spark.sql.catalyst.expressions.CurrentUser;
import org.apache.spark.sql.catalyst.expressions.Divide;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.LocalTimestamp;
import org.apache.spark.sql.catalyst.expressions.TimeZoneAwareExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateFunction;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.IntegralType;
import scala.Option;

/**
 * The parameters of a statement while it is planned. The slots of its template come first, and then
 * those of the session values that it uses.
 */
public final class Parameters {
  /** A comparison with a decimal of a larger scale can round, depending on the other type. */
  private static final int EXACT_SCALE_MAX = 18;

  private final List<Parameter> lifted;
  private final BitSet pinned;
  private final StatementContext context;
  private final List<SessionValue> sessionValues = new ArrayList<>();
  private final BitSet valueDependent = new BitSet();

  /**
   * Creates the parameters.
   *
   * @param pinned the slots that are planned as constants. The bit after the template's slots
   *     stands for all session values
   */
  public Parameters(List<Parameter> lifted, BitSet pinned, StatementContext context) {
    this.lifted = lifted;
    this.pinned = pinned;
    this.context = context;
  }

  public Expression slot(int slot) {
    Parameter parameter = lifted.get(slot);
    SqlValue value = parameter.value();
    boolean nullable = parameter.position() == Position.ROW_VALUE;
    return pinned.get(slot) || (value.value() == null && !nullable)
        ? new Literal(value.value(), value.type())
        : new ParameterSlot(slot, value.type(), nullable);
  }

  public Optional<String> collation(int slot) {
    return lifted.get(slot).value().collation();
  }

  public ConstantOrigin origin(int slot) {
    return lifted.get(slot).origin();
  }

  public boolean isDecimalOperand(int slot) {
    return lifted.get(slot).decimalOperand();
  }

  public Expression of(SessionValue value) {
    if (!sessionValues.contains(value)) {
      sessionValues.add(value);
    }
    return pinned.get(lifted.size())
        ? new Literal(value.in(context), value.type())
        : new ParameterSlot(
            lifted.size() + sessionValues.indexOf(value),
            value.type(),
            value == SessionValue.DATABASE);
  }

  /** Returns the values of all slots for one execution. */
  public static Object[] values(
      List<Parameter> lifted, List<SessionValue> sessionValues, StatementContext context) {
    Object[] values = new Object[lifted.size() + sessionValues.size()];
    int slot = 0;
    for (Parameter parameter : lifted) {
      values[slot++] = parameter.value().value();
    }
    for (SessionValue value : sessionValues) {
      values[slot++] = value.in(context);
    }
    return values;
  }

  /** Replaces the slots with their current values, in a plan that is not cached. */
  public LogicalPlan bind(LogicalPlan plan) {
    return ParameterSlot.bind(plan, values(lifted, sessionValues, context));
  }

  public int slotCount() {
    return lifted.size() + SessionValue.values().length;
  }

  public List<SessionValue> sessionValues() {
    return List.copyOf(sessionValues);
  }

  /**
   * Returns whether a session value was planned as a constant, so that no other may use the plan.
   */
  public boolean containsSessionConstant() {
    return pinned.get(lifted.size()) && !sessionValues.isEmpty();
  }

  /** Replaces a resolved expression that the optimizer would evaluate during planning. */
  public Expression replaceSessionValue(Expression expression) {
    if (expression instanceof CurrentTimestampLike) {
      return of(SessionValue.TIME);
    } else if (expression instanceof CurrentDate || expression instanceof LocalTimestamp) {
      Option<String> zone = Option.apply(SQLConf.get().sessionLocalTimeZone());
      Option<String> own = ((TimeZoneAwareExpression) expression).timeZoneId();
      return new Cast(of(SessionValue.TIME), expression.dataType(), own.orElse(() -> zone));
    } else if (expression instanceof CurrentUser) {
      return of(SessionValue.USER);
    } else if (expression instanceof CurrentDatabase) {
      return of(SessionValue.DATABASE);
    } else if (expression instanceof CurrentCatalog) {
      return Literal.create(SessionlessSpark.CATALOG, DataTypes.StringType);
    }
    return expression;
  }

  /**
   * Finds the parameters that would give another result than their literal. In decimal arithmetic,
   * an integer literal has only as many digits as it needs, and a parameter has those of its type.
   * That affects the scale of a quotient, and of any result that reaches the maximum precision.
   */
  public void findValueDependent(List<Expression> expressions) {
    boolean precisionMatters =
        expressions.stream()
            .anyMatch(
                each ->
                    (each instanceof BinaryArithmetic || each instanceof AggregateFunction)
                        && each.dataType() instanceof DecimalType type
                        && (each instanceof Divide
                            || type.precision() == DecimalType.MAX_PRECISION()));
    for (Expression parent : expressions) {
      for (Expression child : list(parent.children())) {
        if (child instanceof Cast cast
            && withoutCasts(cast) instanceof ParameterSlot parameter
            && parameter.slot() < lifted.size()
            && parameter.dataType() instanceof IntegralType
            && cast.dataType() instanceof DecimalType type
            && (parent instanceof BinaryArithmetic
                ? precisionMatters || lifted.get(parameter.slot()).position() == Position.OTHER
                : parent instanceof BinaryComparison && type.scale() > EXACT_SCALE_MAX)) {
          valueDependent.set(parameter.slot());
        }
      }
    }
  }

  private static Expression withoutCasts(Expression expression) {
    return expression instanceof Cast cast ? withoutCasts(cast.child()) : expression;
  }

  /** Returns the slots that must be pinned in another attempt. */
  public BitSet valueDependent() {
    return valueDependent;
  }
}

package io.arrowraft.sql.expression.limit;

import io.arrowraft.function.CallEnvironment;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.Warning;
import io.arrowraft.spark.planner.catalyst.LibraryCall;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.session.SqlErrors;
import java.util.List;
import java.util.function.Supplier;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.unsafe.types.VariantVal;
import scala.collection.immutable.Seq;

/**
 * A call of a library function in the SQL server. It is charged to the statement's {@link
 * ValueBudget}, can be cancelled, and raises MySQL's errors and warnings.
 */
public final class LimitedCall extends LibraryCall {
  private static final long serialVersionUID = 1;

  /** The prepared state that an idle plan may retain for one call. */
  private static final long IDLE_BYTES_MAX = 16 << 10;

  private static final long STEPS_PER_CHECK = 1 << 16;

  /** Null if the call uses the budget of its thread. */
  private transient Supplier<ValueBudget> budgets;

  /** The latest environment. A thread uses it only if it belongs to that thread's budget. */
  private transient Environment latest;

  /** Creates a call. Catalyst also calls this constructor, to copy a node. */
  public LimitedCall(String name, DataType type, Seq<Expression> arguments) {
    super(name, type, arguments);
  }

  public static LimitedCall of(String name, DataType type, List<Expression> arguments) {
    return new LimitedCall(name, type, Trees.seq(arguments));
  }

  /** Makes this instance and its later copies use the budgets of an executor. */
  public void bindTo(Supplier<ValueBudget> source) {
    budgets = source;
  }

  @Override
  public LimitedCall withArguments(List<Expression> arguments) {
    LimitedCall copy = of(name(), dataType(), arguments);
    copy.budgets = budgets;
    return copy;
  }

  @Override
  public Object call(Object[] values) {
    Environment environment = environment();
    ValueBudget.Share share = environment.share;
    share.begin();
    share.set(workingBytes(values));
    try {
      Object result = callIn(environment, values);
      share.set((double) (ValueSizes.of(result) + preparedBytes()));
      return result;
    } catch (EvaluationException failure) {
      throw SqlErrors.translate(failure);
    }
  }

  private double workingBytes(Object[] values) {
    double bytes = 0;
    for (Object value : values) {
      double growth = value instanceof VariantVal ? variantGrowth() : CallEnvironment.STRING_GROWTH;
      bytes += growth * ValueSizes.of(value);
    }
    return bytes;
  }

  private Environment environment() {
    ValueBudget budget = budgets == null ? ValueBudget.current() : budgets.get();
    Environment environment = latest;
    if (environment == null || environment.share.budget() != budget) {
      environment = new Environment(budget.newShare(name()));
      budget.onClose(this::discardLargeState);
      latest = environment;
    }
    return environment;
  }

  private void discardLargeState() {
    if (preparedBytes() > IDLE_BYTES_MAX) {
      discardPrepared();
    }
  }

  /** Makes Spark give each task a copy, so that tasks do not replace each other's environment. */
  @Override
  public boolean stateful() {
    return true;
  }

  private static final class Environment implements CallEnvironment {
    final ValueBudget.Share share;
    private long uncheckedSteps;

    Environment(ValueBudget.Share share) {
      this.share = share;
    }

    @Override
    public void warn(EvaluationError condition, String message) {
      share.budget().warn(new Warning(condition, message));
    }

    @Override
    public void charge(long steps) {
      uncheckedSteps += steps;
      if (uncheckedSteps > STEPS_PER_CHECK) {
        uncheckedSteps = 0;
        share.budget().checkCancelled();
      }
    }

    @Override
    public void reserve(long bytes) {
      share.add((double) Math.max(0, bytes));
    }
  }
}

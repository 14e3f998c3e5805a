package io.arrowraft.sql.execute.local.runtime;

import io.arrowraft.spark.planner.catalyst.LibraryCall;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.correlation.FirstOccurrence;
import io.arrowraft.sql.expression.correlation.OuterValue;
import io.arrowraft.sql.expression.correlation.PerRowValue;
import io.arrowraft.sql.expression.limit.BoundedCall;
import io.arrowraft.sql.expression.limit.LimitedCall;
import io.arrowraft.sql.expression.limit.LimitedExpression;
import io.arrowraft.sql.expression.runtime.MySqlSleep;
import io.arrowraft.sql.plan.ParameterSlot;
import io.arrowraft.sql.plan.SessionCall;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeReference;
import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.CaseWhen;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.ExpressionWithRandomSeed;
import org.apache.spark.sql.catalyst.expressions.In;
import org.apache.spark.sql.catalyst.expressions.Like;
import org.apache.spark.sql.catalyst.expressions.NamedLambdaVariable;
import org.apache.spark.sql.catalyst.expressions.Nondeterministic;
import org.apache.spark.sql.catalyst.expressions.PlanExpression;
import org.apache.spark.sql.catalyst.expressions.ScalarSubquery;
import org.apache.spark.sql.catalyst.expressions.objects.StaticInvoke;
import org.apache.spark.sql.catalyst.trees.CurrentOrigin;
import org.apache.spark.sql.types.DataTypes;

/**
 * Prepares the expressions of a shared plan for evaluation in one operator tree. It replaces
 * columns, parameters and subqueries, and copies every expression that has state.
 */
public final class CatalystBinder {
  private static final SecureRandom SEEDS = new SecureRandom();

  /** Shorter {@code IN} lists are searched linearly. */
  private static final int HASHED_LIST_MIN = 8;

  private final QueryRun run;

  /** A key range and a filter share a conversion, so that it adds its warning once. */
  private final Map<Expression, Expression> constants = new HashMap<>();

  private final Map<Long, SeenRows> recursions = new HashMap<>();

  private final Function<ScalarSubquery, Expression> subqueries;
  private final Function<PerRowValue, Function<Object[], Object>> perRow;

  /**
   * @param subqueries compiles a subquery into an expression that returns its value
   * @param perRow compiles the body of an expression into a function of its arguments
   */
  public CatalystBinder(
      QueryRun run,
      Function<ScalarSubquery, Expression> subqueries,
      Function<PerRowValue, Function<Object[], Object>> perRow) {
    this.perRow = perRow;
    this.run = run;
    this.subqueries = subqueries;
  }

  public QueryRun run() {
    return run;
  }

  /** Returns whether an expression has the same value for all rows of an execution. */
  public static boolean isConstant(Expression expression) {
    return expression.deterministic()
        && expression.references().isEmpty()
        && !expression.exists(
            part ->
                part instanceof NamedLambdaVariable
                    || part instanceof BoundReference
                    || part instanceof CallbackExpression);
  }

  public Expression[] bind(List<? extends Expression> expressions, List<Attribute> input) {
    Map<ExprId, Integer> positions = positions(input);
    return expressions.stream().map(each -> bind(each, positions)).toArray(Expression[]::new);
  }

  public Expression bind(Expression expression, List<Attribute> input) {
    return bind(expression, positions(input));
  }

  private static Map<ExprId, Integer> positions(List<Attribute> input) {
    Map<ExprId, Integer> positions = new HashMap<>();
    for (int i = 0; i < input.size(); i++) {
      positions.putIfAbsent(input.get(i).exprId(), i);
    }
    return positions;
  }

  private Expression bind(Expression expression, Map<ExprId, Integer> positions) {
    return new Binding(positions).bind(expression);
  }

  private final class Binding {
    private final Map<ExprId, Integer> positions;
    private final Map<ExprId, Expression> variables = new HashMap<>();

    Binding(Map<ExprId, Integer> positions) {
      this.positions = positions;
    }

    Expression bind(Expression node) {
      if (node instanceof AttributeReference column) {
        Integer position = positions.get(column.exprId());
        if (position == null) {
          throw new IllegalStateException("The input has no column " + column);
        }
        return new BoundReference(position, column.dataType(), true);
      } else if (node instanceof ParameterSlot parameter) {
        int slot = parameter.slot();
        return new CallbackExpression(node.dataType(), row -> run.parameter(slot));
      } else if (node instanceof OuterValue outer) {
        return new CallbackExpression(node.dataType(), row -> run.outerValue(outer.id()));
      } else if (node instanceof PerRowValue subquery) {
        Expression[] arguments =
            subquery.arguments().stream().map(this::bind).toArray(Expression[]::new);
        Function<Object[], Object> body = perRow.apply(subquery);
        return new CallbackExpression(
            node.dataType(), row -> body.apply(LocalRow.evaluate(arguments, row)));
      } else if (node instanceof SessionCall call) {
        Expression[] arguments =
            Trees.list(call.children()).stream().map(this::bind).toArray(Expression[]::new);
        return new CallbackExpression(
            node.dataType(),
            row -> call.body().apply(run.context(), LocalRow.evaluate(arguments, row)));
      } else if (node instanceof Alias alias) {
        return bind(alias.child());
      } else if (node instanceof ScalarSubquery subquery) {
        return subqueries.apply(subquery);
      } else if (node instanceof NamedLambdaVariable variable) {
        return variables.computeIfAbsent(variable.exprId(), id -> unshared(variable));
      } else if (node instanceof In in && isHashable(in)) {
        return hashed(in);
      } else if (node instanceof Like like) {
        // The coprocessor route leaves here the patterns that the stores did not accept.
        return bind(new BoundedCall(like));
      } else if (node instanceof StaticInvoke call && call.staticObject() == MySqlSleep.class) {
        Expression duration = bind(call.arguments().head());
        return new CallbackExpression(
            call.dataType(),
            row ->
                duration.eval(row) instanceof Double seconds
                    ? MySqlSleep.sleep(seconds, run.context())
                    : null);
      } else if ((node instanceof LibraryCall
              || node instanceof StaticInvoke
              || node instanceof BoundedCall)
          && isConstant(node)) {
        // Typically the conversion of a parameter, such as a string to a date.
        if (!constants.containsKey(node)) {
          Expression call = copy(node);
          Supplier<Object> value = oncePerRun(() -> call.eval(LocalRow.EMPTY));
          constants.put(node, new CallbackExpression(node.dataType(), row -> value.get()));
        }
        return constants.get(node);
      } else if (node instanceof FirstOccurrence test) {
        return firstOccurrence(test);
      } else if (node instanceof PlanExpression) {
        throw SqlError.UNSUPPORTED.exception(
            "The subquery in %s is not supported in this position. Rewrite it as a join.",
            node.prettyName());
      }
      return copy(node);
    }

    private Expression copy(Expression node) {
      if (node.children().isEmpty() && !node.stateful() && !(node instanceof Nondeterministic)) {
        return node;
      }
      List<Expression> children = Trees.list(node.children()).stream().map(this::bind).toList();
      Expression copy =
          CurrentOrigin.withOrigin(
              node.origin(),
              () -> node.withNewChildrenInternal(Trees.seq(children).toIndexedSeq()));
      if (copy instanceof CaseWhen choice) {
        // It accesses its branches by position, which takes quadratic time in a linked list.
        copy = new CaseWhen(choice.branches().toIndexedSeq(), choice.elseValue());
      }
      copy.copyTagsFrom(node);
      if (copy instanceof LimitedExpression limited) {
        limited.bindTo(run::values);
        return limited;
      } else if (copy instanceof LimitedCall call) {
        call.bindTo(run::values);
        return call;
      }
      boolean seeded = Trees.field(node, "hideSeed").filter(Boolean.FALSE::equals).isPresent();
      if (copy instanceof ExpressionWithRandomSeed random && !seeded) {
        // The seed in the plan would give all sessions the same values.
        copy = random.withNewSeed(SEEDS.nextLong());
      }
      if (copy instanceof Nondeterministic stateful) {
        stateful.initialize(0);
        if (seeded || !(copy instanceof ExpressionWithRandomSeed)) {
          run.onReset(() -> stateful.initialize(0));
        }
      }
      return copy;
    }

    private Expression firstOccurrence(FirstOccurrence test) {
      Expression[] values = test.keys().stream().map(this::bind).toArray(Expression[]::new);
      Function<Object[], Object> key = HashKeys.of(test.keys());
      SeenRows seen = seenRows(test.loopId());
      return new CallbackExpression(
          DataTypes.BooleanType,
          row -> {
            Object[] evaluated = LocalRow.evaluate(values, row);
            boolean first = seen.keys().add(key.apply(evaluated));
            seen.memory()
                .add(first ? BufferMemory.sizeOf(evaluated) + BufferMemory.ENTRY_BYTES : 0);
            return first;
          });
    }

    /** Catalyst hashes only lists of literals, but a cached plan has parameters in their place. */
    private Expression hashed(In in) {
      Expression value = bind(in.value());
      List<Expression> list = Trees.list(in.list()).stream().map(this::bind).toList();
      UnaryOperator<Object> key = HashKeys.of(value.dataType());
      Supplier<Set<Object>> keys =
          oncePerRun(
              () -> {
                Set<Object> all = new HashSet<>();
                list.forEach(each -> all.add(key.apply(each.eval(LocalRow.EMPTY))));
                return all;
              });
      return new CallbackExpression(
          DataTypes.BooleanType,
          row -> {
            Object wanted = value.eval(row);
            if (wanted != null && keys.get().contains(key.apply(wanted))) {
              return true;
            }
            return (wanted == null || keys.get().contains(null)) ? null : Boolean.FALSE;
          });
    }
  }

  /** The rows that a recursive {@code UNION} has returned. */
  public record SeenRows(Set<Object> keys, BufferMemory memory) {
    public void clear() {
      keys.clear();
      memory.clear();
    }
  }

  public SeenRows seenRows(long loopId) {
    return recursions.computeIfAbsent(
        loopId,
        absent -> {
          SeenRows seen = new SeenRows(new HashSet<>(), new BufferMemory(run));
          run.onReset(seen::clear);
          return seen;
        });
  }

  private static boolean isHashable(In in) {
    return in.list().size() >= HASHED_LIST_MIN
        && Trees.list(in.list()).stream().allMatch(CatalystBinder::isConstant);
  }

  private static Expression unshared(NamedLambdaVariable variable) {
    return new NamedLambdaVariable(
        variable.name(),
        variable.dataType(),
        variable.nullable(),
        variable.exprId(),
        new java.util.concurrent.atomic.AtomicReference<>());
  }

  /** Returns a supplier that computes its value, which may be null, once in each execution. */
  public <T> Supplier<T> oncePerRun(Supplier<T> computation) {
    List<T> known = new ArrayList<>(1);
    run.onReset(known::clear);
    return () -> {
      if (known.isEmpty()) {
        known.add(computation.get());
      }
      return known.get(0);
    };
  }
}

package io.arrowraft.coprocessor.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.AggregateFunction;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanPrinter;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.SortKey;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Compares the executor with a naive row-at-a-time evaluation of the same plan on random rows. */
class OperatorsAgainstOracleTest {
  private final TestRows table = new TestRows(RandomPlans.schema());
  private final List<List<Object>> rows = new ArrayList<>();

  private RandomPlans fill(long seed, int count) {
    RandomPlans plans = new RandomPlans(seed);
    for (int i = 0; i < count; i++) {
      List<Object> row = plans.row(i * 3L);
      rows.add(row);
      table.add(RandomPlans.canonical(row));
    }
    return plans;
  }

  private List<List<Object>> run(Plan plan, boolean ansi, int batchRows) {
    PlanRequest request = PlanRequest.of(plan).withAnsi(ansi).withBatchRowsMax(batchRows);
    return table.run(PlanCodec.decode(PlanCodec.encode(request)));
  }

  /** Asserts that the executor and the oracle either return the same rows or both fail. */
  private void check(Plan plan, boolean ansi, int batchRows, Supplier<List<?>> oracle) {
    List<?> expected;
    try {
      expected = oracle.get();
    } catch (EvaluationException e) {
      expected = null;
    }
    List<List<Object>> actual;
    try {
      actual = run(plan, ansi, batchRows);
    } catch (EvaluationException e) {
      actual = null;
    }
    assertThat(text(actual)).as(PlanPrinter.print(plan)).isEqualTo(text(expected));
  }

  private static List<String> text(List<?> rows) {
    return rows == null ? List.of("error") : rows.stream().map(Object::toString).toList();
  }

  private static boolean passes(Oracle oracle, List<Expression> conditions, List<Object> row) {
    for (Expression condition : conditions) {
      if (!Boolean.TRUE.equals(oracle.evaluate(condition, row))) {
        return false;
      }
    }
    return true;
  }

  @Property(tries = 400)
  void selectionsAndProjectionsMatchOracle(@ForAll long seed, @ForAll boolean ansi) {
    RandomPlans plans = fill(seed, 60);
    List<Expression> conditions = new ArrayList<>();
    for (int i = plans.random().nextInt(3); i > 0; i--) {
      conditions.add(plans.condition(3));
    }
    List<Expression> expressions = new ArrayList<>();
    for (int i = plans.random().nextInt(4); i >= 0; i--) {
      expressions.add(plans.expression(plans.type(), 3));
    }
    Plan scan = table.scan();
    Plan filtered =
        plans.random().nextBoolean()
            ? scan.then(new PlanStep.Selection(conditions))
            : scan.then(new PlanStep.Limit(1000)).then(new PlanStep.Selection(conditions));
    Oracle oracle = new Oracle(ansi);
    check(
        filtered.then(new PlanStep.Projection(expressions)),
        ansi,
        1 + plans.random().nextInt(30),
        () -> {
          List<List<Object>> result = new ArrayList<>();
          for (List<Object> row : rows) {
            if (passes(oracle, conditions, row)) {
              List<Object> values = new ArrayList<>();
              expressions.forEach(each -> values.add(oracle.evaluate(each, row)));
              result.add(values);
            }
          }
          return result;
        });
    clear();
  }

  private void clear() {
    rows.clear();
    table.keys.clear();
    table.values.clear();
  }

  @Property(tries = 60)
  void scanReturnsRowsAsStored(@ForAll long seed) {
    RandomPlans plans = fill(seed, 2500);
    check(table.scan(), true, 1 + plans.random().nextInt(4000), () -> rows);
    clear();
  }

  @Property(tries = 100)
  void topNMatchesOracle(@ForAll long seed) {
    RandomPlans plans = fill(seed, 1500);
    List<SortKey> keys = new ArrayList<>();
    for (int i = plans.random().nextInt(3); i >= 0; i--) {
      int column = 1 + plans.random().nextInt(RandomPlans.TYPES.size() - 1);
      keys.add(
          new SortKey(
              Expression.column(column, RandomPlans.TYPES.get(column)),
              plans.random().nextBoolean(),
              plans.random().nextBoolean()));
    }
    // Sort by the handle last to break all ties.
    keys.add(
        new SortKey(Expression.column(0, DataType.BIGINT), plans.random().nextBoolean(), true));
    int count = plans.random().nextInt(1600);
    check(
        table.scan().then(new PlanStep.TopN(keys, count)),
        true,
        100,
        () -> rows.stream().sorted(WindowOracle.comparator(keys)).limit(count).toList());
    clear();
  }

  @Property(tries = 200)
  void aggregatesMatchOracleAndPartialSumsFitTheirType(@ForAll long seed) {
    RandomPlans plans = fill(seed, 300);
    List<Integer> groupColumns = new ArrayList<>();
    for (int i = plans.random().nextInt(4); i > 0; i--) {
      groupColumns.add(1 + plans.random().nextInt(RandomPlans.TYPES.size() - 1));
    }
    List<AggregateCall> aggregates = new ArrayList<>();
    aggregates.add(AggregateCall.countAll());
    for (int column = 0; column < RandomPlans.TYPES.size(); column++) {
      Expression argument = Expression.column(column, RandomPlans.TYPES.get(column));
      aggregates.add(AggregateCall.count(argument));
      aggregates.add(AggregateCall.min(argument));
      aggregates.add(AggregateCall.max(argument));
      if (argument.type().isInteger() || argument.type().kind() == DataType.Kind.DECIMAL) {
        aggregates.add(AggregateCall.sum(argument));
      }
    }
    List<Expression> groupBy = new ArrayList<>();
    groupColumns.forEach(
        column -> groupBy.add(Expression.column(column, RandomPlans.TYPES.get(column))));
    Plan plan = table.scan().then(new PlanStep.PartialAggregation(groupBy, aggregates));
    List<List<Object>> parts = run(plan, true, 50);
    Map<String, List<Object>> actual = new TreeMap<>();
    for (List<Object> part : parts) {
      String key = key(part.subList(0, groupBy.size()));
      List<Object> values = part.subList(groupBy.size(), part.size());
      actual.merge(key, widened(values, aggregates), (a, b) -> merged(a, b, aggregates));
    }
    assertThat(text(actual)).isEqualTo(text(expected(groupColumns, aggregates)));
    clear();
  }

  private static String text(Map<String, List<Object>> groups) {
    StringBuilder text = new StringBuilder();
    groups.forEach((key, values) -> text.append(key).append(" -> ").append(values).append('\n'));
    return text.toString().replace("-0.0,", "0.0,");
  }

  private static String key(List<Object> values) {
    return values.toString().replace("-0.0", "0.0");
  }

  private static List<Object> widened(List<Object> values, List<AggregateCall> aggregates) {
    List<Object> wide = new ArrayList<>(values);
    for (int i = 0; i < wide.size(); i++) {
      if (aggregates.get(i).function() == AggregateFunction.SUM && wide.get(i) != null) {
        BigDecimal sum = Oracle.exact(wide.get(i));
        if (aggregates.get(i).type() instanceof DataType.Decimal type) {
          assertThat(sum.precision()).isLessThanOrEqualTo(type.precision());
        }
        wide.set(i, sum);
      }
    }
    return wide;
  }

  private static List<Object> merged(
      List<Object> a, List<Object> b, List<AggregateCall> aggregates) {
    List<Object> result = new ArrayList<>();
    for (int i = 0; i < a.size(); i++) {
      Object x = a.get(i);
      Object y = b.get(i);
      result.add(x == null ? y : y == null ? x : combine(aggregates.get(i).function(), x, y));
    }
    return result;
  }

  private static Object combine(AggregateFunction function, Object x, Object y) {
    return switch (function) {
      case COUNT_ALL, COUNT -> (Long) x + (Long) y;
      case SUM -> Oracle.exact(x).add(Oracle.exact(y));
      case MIN -> Oracle.compare(y, x) < 0 ? y : x;
      case MAX -> Oracle.compare(y, x) > 0 ? y : x;
      default -> throw new IllegalArgumentException("The oracle does not support " + function);
    };
  }

  private Map<String, List<Object>> expected(
      List<Integer> groupColumns, List<AggregateCall> aggregates) {
    Map<String, List<Object>> groups = new TreeMap<>();
    for (List<Object> row : rows) {
      List<Object> keys = new ArrayList<>();
      groupColumns.forEach(column -> keys.add(row.get(column)));
      String key = key(keys);
      List<Object> values = new ArrayList<>();
      for (AggregateCall aggregate : aggregates) {
        Object argument =
            aggregate
                .argument()
                .map(each -> row.get(((Expression.ColumnReference) each).index()))
                .orElse(null);
        values.add(
            switch (aggregate.function()) {
              case COUNT_ALL -> 1L;
              case COUNT -> argument == null ? 0L : 1L;
              case SUM -> argument == null ? null : Oracle.exact(argument);
              default -> argument;
            });
      }
      groups.merge(key, values, (a, b) -> merged(a, b, aggregates));
    }
    return groups;
  }
}

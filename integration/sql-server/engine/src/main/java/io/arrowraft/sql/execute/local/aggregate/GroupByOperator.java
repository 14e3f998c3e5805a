package io.arrowraft.sql.execute.local.aggregate;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.execute.local.runtime.BufferMemory;
import io.arrowraft.sql.execute.local.runtime.CatalystBinder;
import io.arrowraft.sql.execute.local.runtime.HashKeys;
import io.arrowraft.sql.execute.local.runtime.LocalCursor;
import io.arrowraft.sql.execute.local.runtime.LocalOperator;
import io.arrowraft.sql.execute.local.runtime.LocalRow;
import io.arrowraft.sql.execute.local.runtime.RowOrigin;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;

/** Hash aggregation. Without aggregate functions it streams: it returns each new group at once. */
public final class GroupByOperator extends LocalOperator {
  private final LocalOperator input;
  private final List<Expression> grouping;
  private final List<Expression> calls = new ArrayList<>();
  private final Expression[] keys;
  private final Function<Object[], Object> hashKey;
  private final List<Accumulator> accumulators;
  private final BufferMemory memory;
  private final boolean streams;

  /** Evaluated on the keys of a group, followed by the results of its functions. */
  private final Expression[] results;

  /**
   * @param locking whether a result row must refer to all stored rows of its group
   */
  public GroupByOperator(
      Aggregate plan, LocalOperator input, CatalystBinder binder, boolean locking) {
    super(binder.run(), Trees.list(plan.output()), List.of(input));
    this.input = input;
    this.memory = new BufferMemory(run);
    this.grouping =
        Trees.list(plan.groupingExpressions()).stream()
            .map(key -> key instanceof Alias alias ? alias.child() : key)
            .toList();
    this.keys = binder.bind(grouping, input.output());
    this.hashKey = HashKeys.of(grouping);
    this.results =
        binder.bind(
            Trees.list(plan.aggregateExpressions()).stream()
                .map(each -> ((Expression) each).transformDown(Trees.everywhere(this::computed)))
                .toList(),
            List.of());
    this.accumulators =
        calls.stream()
            .map(call -> new Accumulator(call, input.output(), same -> same, binder, memory))
            .toList();
    this.streams = calls.isEmpty() && !grouping.isEmpty() && !locking;
  }

  /** Replaces a grouping key or an aggregate function by its position in a finished group. */
  private Expression computed(Expression node) {
    int position;
    if (node instanceof AggregateExpression) {
      position = Trees.indexOf(node, calls);
      if (position < 0) {
        position = calls.size();
        calls.add(node);
      }
      position += grouping.size();
    } else if (node.foldable()) {
      return node;
    } else {
      position = Math.max(grouping.indexOf(node), Trees.indexOf(node, grouping));
    }
    return position < 0 ? node : new BoundReference(position, node.dataType(), true);
  }

  private final class Group {
    private final Object[] values;
    private final Accumulator.State[] states = new Accumulator.State[accumulators.size()];
    private RowOrigin origin;

    Group(Object[] values) {
      this.values = values;
      memory.add(2L * BufferMemory.ENTRY_BYTES + BufferMemory.sizeOf(values));
      Arrays.setAll(states, i -> accumulators.get(i).newState());
    }

    void add(LocalRow row) {
      for (int i = 0; i < states.length; i++) {
        accumulators.get(i).add(states[i], row);
      }
      if (row.origin() != null) {
        memory.add(BufferMemory.sizeOf(row.origin()));
        origin = RowOrigin.both(origin, row.origin());
      }
    }

    LocalRow finish() {
      run.context().checkCancelled();
      Object[] all = Arrays.copyOf(values, values.length + states.length);
      for (int i = 0; i < states.length; i++) {
        all[values.length + i] = accumulators.get(i).result(states[i]);
      }
      return new LocalRow(LocalRow.evaluate(results, new LocalRow(all, null)), origin);
    }
  }

  @Override
  protected LocalCursor start() {
    memory.clear();
    LocalCursor rows = input.open();
    if (streams) {
      return distinct(rows);
    }
    Map<Object, Group> groups = new LinkedHashMap<>();
    if (keys.length == 0) {
      groups.put(List.of(), new Group(new Object[0]));
    }
    for (LocalRow row = rows.next(); row != null; row = rows.next()) {
      Object[] values = LocalRow.evaluate(keys, row);
      groups.computeIfAbsent(hashKey.apply(values), absent -> new Group(values)).add(row);
    }
    Iterator<Group> remaining = groups.values().iterator();
    return () -> remaining.hasNext() ? remaining.next().finish() : null;
  }

  private LocalCursor distinct(LocalCursor rows) {
    Set<Object> seen = new HashSet<>();
    return () -> {
      for (LocalRow row = rows.next(); row != null; row = rows.next()) {
        Object[] values = LocalRow.evaluate(keys, row);
        if (seen.add(hashKey.apply(values))) {
          return new Group(values).finish();
        }
      }
      return null;
    };
  }

  @Override
  public String describe() {
    if (calls.isEmpty()) {
      return "Distinct " + run.sql(grouping);
    }
    return "Aggregate " + run.sql(calls) + (grouping.isEmpty() ? "" : " by " + run.sql(grouping));
  }
}

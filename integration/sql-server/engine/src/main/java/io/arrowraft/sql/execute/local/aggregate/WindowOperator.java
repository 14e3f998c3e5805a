package io.arrowraft.sql.execute.local.aggregate;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.execute.local.runtime.BufferMemory;
import io.arrowraft.sql.execute.local.runtime.CatalystBinder;
import io.arrowraft.sql.execute.local.runtime.HashKeys;
import io.arrowraft.sql.execute.local.runtime.LocalCursor;
import io.arrowraft.sql.execute.local.runtime.LocalOperator;
import io.arrowraft.sql.execute.local.runtime.LocalRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.expressions.WindowExpression;
import org.apache.spark.sql.catalyst.plans.logical.Window;

/** Appends the results of window functions to rows that are sorted by partition and order. */
public final class WindowOperator extends LocalOperator {
  private final LocalOperator input;
  private final Expression[] partitionKeys;
  private final Function<Object[], Object> hashKey;
  private final List<WindowExpression> calls = new ArrayList<>();
  private final List<WindowColumn> columns;
  private final BufferMemory memory;

  /** Evaluated on an input row, followed by the results of its functions. */
  private final Expression[] results;

  public WindowOperator(Window plan, LocalOperator input, CatalystBinder binder) {
    super(binder.run(), outputOf(plan, input), List.of(input));
    this.input = input;
    this.memory = new BufferMemory(run);
    this.partitionKeys = binder.bind(Trees.list(plan.partitionSpec()), input.output());
    this.hashKey = HashKeys.of(Trees.list(plan.partitionSpec()));
    this.results =
        binder.bind(
            Trees.list(plan.windowExpressions()).stream()
                .map(each -> ((Expression) each).transformDown(Trees.everywhere(this::computed)))
                .toList(),
            input.output());
    List<SortOrder> order = Trees.list(plan.orderSpec());
    this.columns =
        calls.stream().map(call -> WindowColumn.of(call, order, input.output(), binder)).toList();
  }

  private static List<Attribute> outputOf(Window plan, LocalOperator input) {
    List<Attribute> output = new ArrayList<>(input.output());
    Trees.list(plan.windowExpressions()).forEach(each -> output.add(each.toAttribute()));
    return output;
  }

  private Expression computed(Expression node) {
    if (!(node instanceof WindowExpression call)) {
      return node;
    }
    calls.add(call);
    return new BoundReference(input.output().size() + calls.size() - 1, node.dataType(), true);
  }

  @Override
  protected LocalCursor start() {
    LocalCursor rows = input.open();
    LocalRow[] ahead = {rows.next()};
    return LocalCursor.concat(
        () -> {
          memory.clear();
          if (ahead[0] == null) {
            return null;
          }
          List<LocalRow> partition = new ArrayList<>();
          Object key = partitionOf(ahead[0]);
          do {
            memory.add(ahead[0]);
            partition.add(ahead[0]);
            ahead[0] = rows.next();
          } while (ahead[0] != null && Objects.equals(key, partitionOf(ahead[0])));
          return evaluate(partition);
        });
  }

  private Object partitionOf(LocalRow row) {
    return hashKey.apply(LocalRow.evaluate(partitionKeys, row));
  }

  private LocalCursor evaluate(List<LocalRow> partition) {
    List<IntFunction<Object>> functions =
        columns.stream().map(each -> each.over(partition)).toList();
    int[] next = {0};
    return () -> {
      if (next[0] == partition.size()) {
        return null;
      }
      int position = next[0]++;
      LocalRow row = partition.get(position);
      Object[] values = new Object[functions.size()];
      Arrays.setAll(values, i -> functions.get(i).apply(position));
      LocalRow extended = row.concat(new LocalRow(values, null));
      return row.concat(new LocalRow(LocalRow.evaluate(results, extended), null));
    };
  }

  @Override
  public String describe() {
    return "Window " + run.sql(calls);
  }
}

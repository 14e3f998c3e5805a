package io.arrowraft.sql.execute.local.aggregate;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.execute.local.runtime.BufferMemory;
import io.arrowraft.sql.execute.local.runtime.CallbackExpression;
import io.arrowraft.sql.execute.local.runtime.CatalystBinder;
import io.arrowraft.sql.execute.local.runtime.LocalRow;
import io.arrowraft.sql.execute.local.runtime.QueryRun;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.FrameLessOffsetWindowFunction;
import org.apache.spark.sql.catalyst.expressions.SizeBasedWindowFunction;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.expressions.SpecifiedWindowFrame;
import org.apache.spark.sql.catalyst.expressions.WindowExpression;
import org.apache.spark.sql.types.DataTypes;

/** Computes one window function. */
interface WindowColumn {
  /** Returns the results for a partition, by row position. Positions are requested in order. */
  IntFunction<Object> over(List<LocalRow> partition);

  static WindowColumn of(
      WindowExpression call, List<SortOrder> order, List<Attribute> input, CatalystBinder binder) {
    return call.windowFunction() instanceof FrameLessOffsetWindowFunction function
        ? Shifted.of(function, input, binder)
        : new Framed(call, order, input, binder);
  }

  /**
   * {@code lead} or {@code lag}.
   *
   * @param offset negative for a preceding row
   */
  record Shifted(Expression value, Expression otherwise, int offset, boolean ignoreNulls)
      implements WindowColumn {
    static Shifted of(
        FrameLessOffsetWindowFunction function, List<Attribute> input, CatalystBinder binder) {
      // The accessor of the third child is named default, which Java cannot call.
      return new Shifted(
          binder.bind(function.input(), input),
          binder.bind(function.children().apply(2), input),
          (Integer) function.offset().eval(LocalRow.EMPTY),
          function.ignoreNulls());
    }

    @Override
    public IntFunction<Object> over(List<LocalRow> partition) {
      int[] eligible =
          IntStream.range(0, partition.size())
              .filter(i -> !ignoreNulls || offset == 0 || value.eval(partition.get(i)) != null)
              .toArray();
      return position -> {
        int found = Arrays.binarySearch(eligible, position);
        // If the row itself is not eligible, the next eligible row is already one step ahead.
        long target = (long) offset + (found >= 0 ? found : offset > 0 ? -found - 2 : -found - 1);
        return target >= 0 && target < eligible.length
            ? LocalRow.evaluate(value, partition.get(eligible[(int) target]))
            : LocalRow.evaluate(otherwise, partition.get(position));
      };
    }
  }

  /**
   * An aggregate or ranking function. It adds rows to its state while the frame only grows, and
   * starts again whenever the start of the frame moves.
   */
  final class Framed implements WindowColumn {
    private final QueryRun run;
    private final BufferMemory memory;
    private final Accumulator accumulator;
    private final FrameBound lower;
    private final FrameBound upper;
    private int partitionSize;

    Framed(
        WindowExpression call,
        List<SortOrder> order,
        List<Attribute> input,
        CatalystBinder binder) {
      SpecifiedWindowFrame frame = (SpecifiedWindowFrame) call.windowSpec().frameSpecification();
      Expression function = call.windowFunction();
      Expression size = new CallbackExpression(DataTypes.IntegerType, row -> partitionSize);
      UnaryOperator<Expression> sized =
          node ->
              function instanceof SizeBasedWindowFunction based && based.n().equals(node)
                  ? size
                  : node;
      this.run = binder.run();
      this.memory = new BufferMemory(run);
      this.accumulator =
          new Accumulator(
              function, input, each -> each.transformUp(Trees.everywhere(sized)), binder, memory);
      this.lower = FrameBound.of(frame, false, order, input, binder);
      this.upper = FrameBound.of(frame, true, order, input, binder);
    }

    @Override
    public IntFunction<Object> over(List<LocalRow> partition) {
      partitionSize = partition.size();
      return new IntFunction<>() {
        private Accumulator.State state;
        private Object result;
        private int start;
        private int end;
        private int added;

        @Override
        public Object apply(int position) {
          int previousStart = start;
          start = lower.position(partition, position, start);
          end = upper.position(partition, position, end);
          if (state == null || start != previousStart) {
            memory.clear();
            state = accumulator.newState();
            added = start;
          } else if (added >= end) {
            return result;
          }
          for (; added < end; added++) {
            run.context().checkCancelled();
            accumulator.add(state, partition.get(added));
          }
          result = accumulator.result(state);
          return result;
        }
      };
    }
  }
}

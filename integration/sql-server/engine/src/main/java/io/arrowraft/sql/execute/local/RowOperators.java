package io.arrowraft.sql.execute.local;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.execute.local.runtime.BufferMemory;
import io.arrowraft.sql.execute.local.runtime.CatalystBinder;
import io.arrowraft.sql.execute.local.runtime.LocalCursor;
import io.arrowraft.sql.execute.local.runtime.LocalOperator;
import io.arrowraft.sql.execute.local.runtime.LocalRow;
import io.arrowraft.sql.execute.local.runtime.QueryRun;
import io.arrowraft.sql.result.RowStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Generator;
import org.apache.spark.sql.catalyst.plans.logical.Expand;
import org.apache.spark.sql.catalyst.plans.logical.Generate;
import org.apache.spark.sql.catalyst.plans.logical.Range;

/** Creates the operators that process one row at a time. */
final class RowOperators {
  private final CatalystBinder binder;
  private final QueryRun run;

  RowOperators(CatalystBinder binder) {
    this.binder = binder;
    this.run = binder.run();
  }

  /**
   * Creates an operator from its parts.
   *
   * @param description returns the line in {@code EXPLAIN}, or null to omit the operator
   */
  LocalOperator of(
      List<Attribute> output,
      List<LocalOperator> inputs,
      Supplier<String> description,
      Supplier<LocalCursor> opener) {
    return new LocalOperator(run, output, inputs) {
      @Override
      protected LocalCursor start() {
        return opener.get();
      }

      @Override
      public String describe() {
        return description.get();
      }
    };
  }

  private LocalOperator unary(
      List<Attribute> output,
      LocalOperator input,
      Supplier<String> description,
      UnaryOperator<LocalCursor> transformation) {
    return of(output, List.of(input), description, () -> transformation.apply(input.open()));
  }

  LocalOperator filter(Expression condition, LocalOperator input) {
    Expression bound = binder.bind(condition, input.output());
    return unary(
        input.output(),
        input,
        () -> "Filter " + run.sql(List.of(condition)),
        rows ->
            () -> {
              LocalRow row = rows.next();
              while (row != null && !Boolean.TRUE.equals(bound.eval(row))) {
                row = rows.next();
              }
              return row;
            });
  }

  /** Reads all rows of its input when it is opened. */
  LocalOperator materialize(LocalOperator input) {
    BufferMemory memory = new BufferMemory(run);
    return unary(
        input.output(),
        input,
        () -> null,
        rows -> {
          memory.clear();
          List<LocalRow> all = new ArrayList<>();
          for (LocalRow row = rows.next(); row != null; row = rows.next()) {
            memory.add(row);
            all.add(row);
          }
          return LocalCursor.of(all);
        });
  }

  LocalOperator project(
      List<? extends Expression> expressions, List<Attribute> output, LocalOperator input) {
    Expression[] bound = binder.bind(expressions, input.output());
    List<Expression> computed =
        expressions.stream()
            .map(each -> each instanceof Alias alias ? alias.child() : each)
            .filter(each -> !(each instanceof Attribute))
            .toList();
    return unary(
        output,
        input,
        () -> computed.isEmpty() ? null : "Compute " + run.sql(computed),
        rows ->
            () -> {
              LocalRow row = rows.next();
              return row == null ? null : new LocalRow(LocalRow.evaluate(bound, row), row.origin());
            });
  }

  /** Returns an operator that has exactly the given columns, in their order. */
  LocalOperator aligned(LocalOperator input, List<Attribute> columns) {
    return ids(input.output()).equals(ids(columns)) ? input : project(columns, columns, input);
  }

  private static List<ExprId> ids(List<Attribute> columns) {
    return columns.stream().map(Attribute::exprId).toList();
  }

  /** Binds the operand of a limit or an offset. */
  LongSupplier count(Expression operand) {
    Expression bound = binder.bind(operand, List.of());
    return () -> {
      Object value = bound.eval(LocalRow.EMPTY);
      if (!(value instanceof Number number) || number.longValue() < 0) {
        throw SqlError.INVALID_ARGUMENT.exception(
            "LIMIT and OFFSET require a number that is not negative, but the value is %s.", value);
      }
      // Leaves room to add an offset to a limit.
      return Math.min(number.longValue(), Long.MAX_VALUE / 4);
    };
  }

  LocalOperator limit(Expression operand, LocalOperator input) {
    LongSupplier count = count(operand);
    return of(
        input.output(),
        List.of(input),
        () -> "Limit " + count.getAsLong(),
        () -> {
          long[] remaining = {count.getAsLong()};
          LocalCursor rows = remaining[0] == 0 ? LocalCursor.EMPTY : input.open();
          return () -> remaining[0]-- > 0 ? rows.next() : null;
        });
  }

  LocalOperator offset(Expression operand, LocalOperator input) {
    LongSupplier count = count(operand);
    return unary(
        input.output(),
        input,
        () -> "Offset " + count.getAsLong(),
        rows -> {
          long remaining = count.getAsLong();
          while (remaining > 0 && rows.next() != null) {
            remaining--;
          }
          return rows;
        });
  }

  /**
   * @param inputs aligned with {@code output}
   */
  LocalOperator union(List<Attribute> output, List<LocalOperator> inputs) {
    return of(
        output,
        inputs,
        () -> "Union all",
        () -> {
          Iterator<LocalOperator> remaining = inputs.iterator();
          return LocalCursor.concat(() -> remaining.hasNext() ? remaining.next().open() : null);
        });
  }

  LocalOperator expand(Expand plan, LocalOperator input) {
    List<Expression[]> projections =
        Trees.list(plan.projections()).stream()
            .map(each -> binder.bind(Trees.list(each), input.output()))
            .toList();
    return unary(
        Trees.list(plan.output()),
        input,
        () -> "Expand each row to " + projections.size(),
        rows ->
            flatMap(
                rows,
                row ->
                    LocalCursor.of(
                        projections.stream()
                            .map(each -> new LocalRow(LocalRow.evaluate(each, row), row.origin()))
                            .toList())));
  }

  LocalOperator generate(Generate plan, LocalOperator input) {
    Expression unbound = (Expression) plan.generator();
    Generator generator = (Generator) binder.bind(unbound, input.output());
    List<Attribute> generated = Trees.list(plan.qualifiedGeneratorOutput());
    LocalRow nulls = new LocalRow(new Object[generated.size()], null);
    return unary(
        Stream.concat(input.output().stream(), generated.stream()).toList(),
        input,
        () -> "Generate " + run.sql(List.of(unbound)),
        rows ->
            flatMap(
                rows,
                row -> {
                  var results = generator.eval(row).iterator();
                  if (plan.outer() && !results.hasNext()) {
                    return LocalCursor.of(List.of(row.concat(nulls)));
                  }
                  return () -> {
                    run.context().checkCancelled();
                    return results.hasNext()
                        ? row.concat(LocalRow.copyOf(results.next(), generated))
                        : null;
                  };
                }));
  }

  private static LocalCursor flatMap(LocalCursor rows, Function<LocalRow, LocalCursor> expansion) {
    return LocalCursor.concat(
        () -> {
          LocalRow row = rows.next();
          return row == null ? null : expansion.apply(row);
        });
  }

  LocalOperator values(List<Attribute> output, List<InternalRow> rows) {
    return leaf(output, () -> "Values, " + rows.size() + " rows", () -> RowStream.of(rows));
  }

  /** Reads a stream that is produced outside the operator tree. */
  LocalOperator leaf(
      List<Attribute> output, Supplier<String> description, Supplier<RowStream> source) {
    RowStream[] open = {null};
    Runnable close =
        () -> {
          RowStream stream = open[0];
          open[0] = null;
          if (stream != null) {
            stream.close();
          }
        };
    run.onReset(close);
    return of(
        output,
        List.of(),
        description,
        () -> {
          close.run();
          open[0] = source.get();
          return () -> {
            run.context().checkCancelled();
            InternalRow row = open[0] == null ? null : open[0].next();
            if (row == null) {
              close.run();
              return null;
            }
            return LocalRow.copyOf(row, output);
          };
        });
  }

  LocalOperator range(Range plan) {
    long count = plan.numElements().min(scala.math.BigInt.apply(Long.MAX_VALUE)).longValue();
    return new LocalOperator(run, Trees.list(plan.output()), List.of()) {
      @Override
      protected LocalCursor start() {
        long[] position = {0};
        return () -> {
          if (position[0] == count) {
            return null;
          }
          run.context().checkCancelled();
          run.countRowsRead(1);
          return new LocalRow(new Object[] {plan.start() + plan.step() * position[0]++}, null);
        };
      }

      @Override
      public String describe() {
        return "Range of " + count + " numbers";
      }

      @Override
      public double estimateRowsRead() {
        return (double) count;
      }
    };
  }
}

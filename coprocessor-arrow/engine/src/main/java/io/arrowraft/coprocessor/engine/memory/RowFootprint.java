package io.arrowraft.coprocessor.engine.memory;

import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.AggregateFunction;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Expression.Call;
import io.arrowraft.coprocessor.plan.Expression.ColumnReference;
import io.arrowraft.coprocessor.plan.Expression.Literal;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.function.hash.HllRegister;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.DataType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Estimates the working memory that one row needs in a sequence of steps, as a fixed size plus a
 * multiple of the row's input bytes. The estimate determines the number of rows per batch.
 *
 * <p>For {@code length(concat(comment, <500,000 bytes>))}, the estimate is 500,000 bytes plus one
 * copy of the comment, so a batch has 8 rows instead of 1,024. Reading a string also adds a small
 * amount, which limits the time spent on a batch. The estimate can be approximate because {@link
 * MemoryBudget} enforces the limit.
 */
public final class RowFootprint {
  /** A sort key has up to three weights of two bytes for each ASCII character. */
  private static final int SORT_KEY_GROWTH = 6;

  /** The assumed number of repetitions, or length of a padding, that is not a constant. */
  private static final int UNKNOWN_COUNT = 1 << 14;

  /** Target working memory per batch. */
  private static final long BATCH_BYTES = 4 << 20;

  /** Estimated bytes per value in a vector: a 128-bit value plus its NULL flag. */
  private static final int SLOT_BYTES = 17;

  /** Maximum length of a digest or formatted number. */
  private static final int SHORT_STRING_BYTES = 128;

  /** The cost of reading a byte, relative to the cost of copying it. */
  private static final double READ = 1.0 / 64;

  // These are doubles because nested projections can multiply an estimate beyond the range of a
  // long.
  private double fixedBytes;
  private double factor;

  private RowFootprint() {}

  /**
   * Estimates the working memory per scanned row, for the steps up to the first aggregation or
   * top-N, or up to the output if there is none.
   */
  public static RowFootprint of(TableScan scan, List<PlanStep> steps) {
    RowFootprint footprint = new RowFootprint();
    Map<Integer, Double> copies = footprint.add(scan.types(), steps);
    // A scan may name one stored value many times.
    Map<List<Object>, Double> byValue = new HashMap<>();
    for (int i = 0; i < scan.columns().size(); i++) {
      ScanColumn column = scan.columns().get(i);
      double count = copies.getOrDefault(i, 0.0);
      if (isBytes(column.type())
          && (column.defaultValue().isPresent()
              || column.path().entersVariant()
              || !(column.source() instanceof ColumnSource.Value))) {
        count++; // the decoder copies defaults, keys and parts of variants
        footprint.fixedBytes += count * column.defaultValue().map(Literal::stringBytes).orElse(0);
      }
      byValue.merge(valueOf(column, column.path().fieldIds().size()), count, Double::sum);
    }
    // The bytes of a field are also copied with each struct that contains it.
    for (ScanColumn column : scan.columns()) {
      double count = 0;
      for (int depth = 0; depth <= column.path().fieldIds().size(); depth++) {
        count += byValue.getOrDefault(valueOf(column, depth), 0.0);
      }
      footprint.factor = Math.max(footprint.factor, count);
    }
    return footprint;
  }

  /**
   * Estimates the working memory per row emitted by a step, for the following steps up to the next
   * aggregation or top-N, or up to the output if there is none.
   */
  public static RowFootprint of(List<DataType> columns, List<PlanStep> steps) {
    RowFootprint footprint = new RowFootprint();
    return footprint.withFactorOf(footprint.add(columns, steps));
  }

  /** Estimates the footprint of evaluating one condition. */
  public static RowFootprint of(Expression condition) {
    RowFootprint footprint = new RowFootprint();
    Map<Integer, Double> copies = new HashMap<>();
    footprint.add(condition, 0, copies);
    return footprint.withFactorOf(copies);
  }

  /** Identifies the stored value that the first fields of a column's path lead to. */
  private static List<Object> valueOf(ScanColumn column, int depth) {
    return List.of(column.columnId(), column.path().fieldIds().subList(0, depth));
  }

  private RowFootprint withFactorOf(Map<Integer, Double> copies) {
    copies.values().forEach(count -> factor = Math.max(factor, count));
    return this;
  }

  /**
   * Returns whether a batch of {@code rows} rows with {@code inputBytes} bytes of strings is within
   * the target size.
   */
  public boolean fits(int rows, long inputBytes) {
    return rows <= 1 || rows * fixedBytes + factor * inputBytes <= BATCH_BYTES;
  }

  /** Returns the largest number of rows that can {@link #fits fit}, between 1 and {@code limit}. */
  public int rowsMax(int limit) {
    return (int) Math.max(1, Math.min(limit, BATCH_BYTES / fixedBytes));
  }

  /** Adds the footprint of the steps, and returns how many times they copy each input column. */
  private Map<Integer, Double> add(List<DataType> input, List<PlanStep> steps) {
    fixedBytes += (double) SLOT_BYTES * input.size();
    PlanStep step = steps.isEmpty() ? null : steps.get(0);
    Map<Integer, Double> copies = new HashMap<>();
    if (step instanceof PlanStep.PartialAggregation aggregation) {
      aggregation.groupBy().forEach(key -> add(key, 1, copies));
      for (AggregateCall aggregate : aggregation.aggregates()) {
        aggregate
            .argument()
            .ifPresent(value -> add(value, aggregate.type().isByteString() ? 1 : 0, copies));
        aggregate.ordering().ifPresent(ordering -> add(ordering, 1, copies));
        if (aggregate.function() == AggregateFunction.HLL_SKETCH
            && !aggregation.groupBy().isEmpty()) {
          fixedBytes += sketchBytes(aggregate.argument().orElseThrow());
        }
      }
    } else if (step == null || step instanceof PlanStep.TopRows) {
      for (int i = 0; i < input.size(); i++) {
        add(Expression.column(i, input.get(i)), 1, copies);
      }
      if (step instanceof PlanStep.TopRows topN) {
        topN.keyExpressions().forEach(key -> add(key, 1, copies));
      }
    } else {
      Map<Integer, Double> later = add(step.columns(input), steps.subList(1, steps.size()));
      if (step instanceof PlanStep.Projection projection) {
        for (int i = 0; i < projection.expressions().size(); i++) {
          add(projection.expressions().get(i), later.getOrDefault(i, 0.0), copies);
        }
      } else if (step instanceof PlanStep.HashJoin join) {
        // The join limits its own batches by the size of the build side's strings.
        later.forEach(
            (output, count) -> copies.merge(join.outputs().get(output), count, Double::sum));
        copies.keySet().removeIf(column -> column >= input.size());
      } else {
        copies.putAll(later);
      }
      if (step instanceof PlanStep.Selection selection) {
        selection.conditions().forEach(condition -> add(condition, 0, copies));
      }
    }
    return copies;
  }

  /**
   * Adds an expression's working memory to the estimate. If its value is a string, {@code count} is
   * the number of times that later processing copies the string.
   */
  private void add(Expression expression, double count, Map<Integer, Double> copies) {
    fixedBytes += SLOT_BYTES;
    boolean isString = isBytes(expression.type());
    if (expression instanceof ColumnReference column && isString) {
      copies.merge(column.index(), count + READ, Double::sum);
    } else if (expression instanceof Literal literal) {
      fixedBytes += (count + READ) * literal.stringBytes();
    } else if (expression instanceof Call call) {
      // A string result is about as long as all its arguments, so it counts as one more copy of
      // them.
      double ofArguments = isString ? (count + 1) * growth(call) : 0;
      fixedBytes += ofArguments * addedBytes(call);
      add(call.arguments().get(0), ofArguments + searchCost(call), copies);
      if (!hasLookupTable(call)) {
        call.arguments().stream().skip(1).forEach(argument -> add(argument, ofArguments, copies));
      }
    }
  }

  private static boolean isBytes(DataType type) {
    return type.isByteString() || !type.isScalar();
  }

  /** Returns the bytes of a string result for each byte of the arguments. */
  private static double growth(Call call) {
    return switch (call.function().symbol()) {
      case "SORT_KEY" -> SORT_KEY_GROWTH;
      case "HEX" -> 2;
      case "EXPORT_SET" -> Long.SIZE;
      case "REPEAT" -> Math.max(1, constantOf(call.arguments().get(1), UNKNOWN_COUNT));
      default -> 1;
    };
  }

  private static long addedBytes(Call call) {
    return switch (call.function().symbol()) {
      case "LPAD", "RPAD", "RESIZE" ->
          Math.max(0, constantOf(call.arguments().get(1), UNKNOWN_COUNT));
      case "REPEAT" -> 0;
      default -> SHORT_STRING_BYTES;
    };
  }

  /**
   * Estimates the cost of a string search, which may read its first argument once for each byte of
   * the second.
   */
  private static double searchCost(Call call) {
    return switch (call.function().symbol()) {
      case "LIKE", "CONTAINS", "TRANSLATE", "TRIM", "LTRIM", "RTRIM" ->
          call.arguments().size() > 1 && call.arguments().get(1) instanceof Literal pattern
              ? READ * pattern.stringBytes()
              : 0;
      default -> 0;
    };
  }

  /**
   * Returns whether the call's arguments after the first are constant lookup tables, which are not
   * read in full for each row.
   */
  private static boolean hasLookupTable(Call call) {
    return switch (call.function().symbol()) {
      case "IN", "UPPER", "LOWER", "AT_ZONE" -> true;
      default -> false;
    };
  }

  /**
   * Returns the size in bytes of one HyperLogLog sketch. The estimate charges this per row, because
   * in the worst case every row starts a new group.
   */
  private static long sketchBytes(Expression register) {
    return 1L
        << (register instanceof Call call && call.function().symbol().equals("HLL_REGISTER")
            ? constantOf(call.arguments().get(1), HllRegister.BITS_MAX)
            : HllRegister.BITS_MAX);
  }

  private static long constantOf(Expression expression, long otherwise) {
    return expression instanceof Literal literal
            && literal.value().orElse(null) instanceof Long value
        ? value
        : otherwise;
  }
}

package io.arrowraft.function.stored;

import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.assign.Adjustments;
import io.arrowraft.function.assign.ValueConverter;
import io.arrowraft.function.value.CanonicalValues;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.ExpressionTypes;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** A stored expression that is ready for evaluation. Thread-safe. */
public final class CompiledExpression {
  private final ExpressionBinder columns;
  private final RowExpression expression;
  private final DataType type;
  private final ZoneId declaredZone;

  /**
   * Whether a writer's time zone replaces the declared one, as it does for {@code DEFAULT
   * (CURDATE())}.
   */
  private final boolean usesWritersZone;

  /** The column for which the result needs MySQL's conversion. */
  private final Optional<Column> target;

  /** Prepared calls have mutable state, so each concurrent evaluation borrows an instance. */
  private final Map<ZoneId, Queue<Instance>> idle = new ConcurrentHashMap<>();

  private record Instance(RowEvaluator root, Optional<ValueConverter> converter) {}

  private CompiledExpression(RowExpression stored, List<Column> columns, Optional<Column> target) {
    this.columns = new ExpressionBinder(columns);
    this.expression =
        stored.isOfMySql() ? stored : new CollatedOperands(this.columns).rewrite(stored);
    this.type = ExpressionTypes.of(stored);
    this.declaredZone =
        stored instanceof RowExpression.InTimeZone zoned ? zoned.zone() : ZoneOffset.UTC;
    this.usesWritersZone = stored.isVolatile();
    this.target = target;
    idleIn(declaredZone).add(compile(declaredZone));
  }

  /**
   * Compiles an expression in the form that a schema with these columns stores.
   *
   * @throws SchemaException if the library lacks a function, or if that rejects its arguments
   */
  public static CompiledExpression of(RowExpression stored, List<Column> columns) {
    return new CompiledExpression(stored, columns, Optional.empty());
  }

  /** Like {@link #of}, for the default or the generation expression of a column. */
  static CompiledExpression assignedTo(Column target, RowExpression stored, List<Column> columns) {
    return new CompiledExpression(
        stored, columns, stored.isOfMySql() ? Optional.of(target) : Optional.empty());
  }

  /**
   * Returns the canonical result, or null for NULL.
   *
   * @param row canonical values in column order
   * @param context may be null unless the expression is volatile
   * @throws ValueException if the evaluation fails. Its cause is an {@link EvaluationException}
   */
  public @Nullable Object evaluate(Object[] row, @Nullable WriteContext context) {
    ZoneId zone =
        usesWritersZone && context != null ? context.zone().orElse(declaredZone) : declaredZone;
    Queue<Instance> instances = idleIn(zone);
    Instance instance = Objects.requireNonNullElseGet(instances.poll(), () -> compile(zone));
    try {
      Object result = instance.root().evaluate(new RowEvaluation(row, context));
      // A failure may interrupt a call that is updating its caches, so that instance is not reused.
      Object value = result == null ? null : assigned(result, instance);
      instances.add(instance);
      return value;
    } catch (EvaluationException failure) {
      throw new ValueException(failure.getMessage(), failure);
    }
  }

  private Object assigned(Object result, Instance instance) {
    Object value = CanonicalValues.ofResult(result, type);
    return instance
        .converter()
        .map(converter -> converter.convert(value, Adjustments.REJECT))
        .orElse(value);
  }

  private Queue<Instance> idleIn(ZoneId zone) {
    return idle.computeIfAbsent(zone, unused -> new ConcurrentLinkedQueue<>());
  }

  private Instance compile(ZoneId zone) {
    return new Instance(
        new RowExpressionCompiler(columns, zone).compile(expression),
        target.flatMap(column -> ValueConverter.of(column, zone, Set.of())));
  }
}

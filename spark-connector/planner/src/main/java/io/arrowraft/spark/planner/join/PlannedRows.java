package io.arrowraft.spark.planner.join;

import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.optimizer.CatalystExpressions;
import io.arrowraft.spark.planner.pipeline.Pipeline;
import io.arrowraft.spark.planner.pushdown.FunctionCallTranslator;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.pushdown.TikvExpressions;
import io.arrowraft.spark.planner.scan.TikvScan;
import io.arrowraft.table.DataType;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.IsNotNull;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.types.StringType;

/**
 * A pipeline with the Catalyst columns of its output. Methods that translate an expression throw
 * {@link NotPushableException} if the engine cannot evaluate it.
 *
 * @param domains for the columns that come from a table
 */
public record PlannedRows(
    Pipeline pipeline, List<Attribute> output, Map<ExprId, Domain> domains, Scope scope) {
  /**
   * The state that is shared by all parts of one plan.
   *
   * @param sharedScans the scan objects that occur in several places, as Spark's copies of a
   *     subquery do. The keys of one place must not filter them
   */
  record Scope(FunctionCallTranslator calls, Set<TikvScan> sharedScans) {}

  /** The assumed selectivity of a condition that is not on a table's columns. */
  static final double SELECTIVITY = 1.0 / 3;

  /**
   * The values of a column in its whole table, before any filter.
   *
   * @param distinct empty if the column is not a key and has no statistics
   */
  record Domain(OptionalDouble distinct, double tableRows) {}

  /** Returns the engine's type of a column. Collated strings can be carried, but not compared. */
  static DataType typeOf(Expression column) {
    return column.dataType() instanceof StringType
        ? DataType.STRING
        : TikvExpressions.type(column.dataType());
  }

  static List<DataType> typesOf(List<? extends Attribute> columns) {
    return columns.stream().map(PlannedRows::typeOf).toList();
  }

  static CatalystExpressions translator(List<Attribute> columns, FunctionCallTranslator calls) {
    return new CatalystExpressions((column, asBytes) -> reference(column, columns), calls);
  }

  static io.arrowraft.coprocessor.plan.Expression reference(
      Attribute column, List<Attribute> columns) {
    return io.arrowraft.coprocessor.plan.Expression.column(
        indexOf(column, columns), typeOf(column));
  }

  static int indexOf(Attribute column, List<Attribute> columns) {
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).exprId().equals(column.exprId())) {
        return i;
      }
    }
    throw new NotPushableException(column.name() + " is not a column of the input");
  }

  static String sql(List<? extends Expression> expressions, String separator) {
    return expressions.stream().map(Trees::sql).collect(Collectors.joining(separator));
  }

  public FunctionCallTranslator calls() {
    return scope.calls();
  }

  CatalystExpressions translator() {
    return translator(output, calls());
  }

  double rows() {
    return pipeline.rows();
  }

  boolean has(Attribute column) {
    return output.stream().anyMatch(own -> own.exprId().equals(column.exprId()));
  }

  /** Returns the domain of an expression, which is taken to be that of its only column. */
  Domain domainOf(Expression value) {
    Domain known =
        value.references().size() == 1
            ? domains.get(value.references().toSeq().head().exprId())
            : null;
    return known != null ? known : new Domain(OptionalDouble.empty(), Math.max(1, rows()));
  }

  /** Returns a copy with another pipeline, whose leading columns hold the given expressions. */
  PlannedRows with(Pipeline other, List<Attribute> columns, List<? extends Expression> leading) {
    Map<ExprId, Domain> all = new HashMap<>(domains);
    for (int i = 0; i < leading.size(); i++) {
      all.put(columns.get(i).exprId(), domainOf(leading.get(i)));
    }
    return new PlannedRows(other, columns, all, scope);
  }

  Pipeline then(PlanStep step, String text, double rows) {
    return pipeline.then(new Pipeline.Step(step, text, rows, Optional.empty()));
  }

  /** Applies conditions in order, each to the rows that passed the earlier ones. */
  PlannedRows filter(List<Expression> conditions) {
    if (conditions.isEmpty()) {
      return this;
    }
    PlanStep step =
        new PlanStep.Selection(conditions.stream().map(translator()::translate).toList());
    double kept = conditions.stream().allMatch(IsNotNull.class::isInstance) ? 1 : SELECTIVITY;
    return with(then(step, "filter " + sql(conditions, " AND "), rows() * kept), output, List.of());
  }

  PlannedRows project(List<? extends NamedExpression> columns) {
    return project(columns, /* shown= */ true);
  }

  /** Like {@link #project(List)}, for expressions that {@code EXPLAIN} may omit. */
  PlannedRows project(List<? extends NamedExpression> columns, boolean shown) {
    List<Attribute> result = columns.stream().map(NamedExpression::toAttribute).toList();
    List<Expression> values =
        columns.stream()
            .map(each -> each instanceof Alias alias ? alias.child() : (Expression) each)
            .toList();
    CatalystExpressions expressions = translator();
    var translated =
        values.stream()
            .map(
                value ->
                    value instanceof Attribute column
                        ? reference(column, output)
                        : expressions.translate(value))
            .toList();
    List<Expression> computed =
        values.stream().filter(value -> shown && !(value instanceof Attribute)).toList();
    if (translated.equals(output.stream().map(column -> reference(column, output)).toList())) {
      return with(pipeline, result, values);
    }
    return with(
        then(
            new PlanStep.Projection(translated),
            computed.isEmpty() ? "" : "compute " + sql(computed, ", "),
            rows()),
        result,
        values);
  }

  /** Returns the column for a value: the value itself, or a new column for {@link #adding}. */
  static NamedExpression named(Expression value) {
    return value instanceof Attribute column
        ? column
        : Trees.alias(value, Trees.attribute(Trees.sql(value), value.dataType(), value.nullable()));
  }

  /** Appends the columns that are computed. */
  PlannedRows adding(Collection<NamedExpression> columns) {
    return project(
        Stream.concat(output.stream(), columns.stream().filter(Alias.class::isInstance)).toList());
  }
}

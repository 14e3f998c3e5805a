package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.coprocessor.plan.Expression.PathReference;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.pushdown.VariantColumns;
import io.arrowraft.spark.planner.scan.ScanRewrite;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Coalesce;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.optimizer.ColumnPruning;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Expand;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.Generate;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LocalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.catalyst.plans.logical.Subquery;
import org.apache.spark.sql.catalyst.rules.Rule;

/**
 * Makes scans return the parts of variants that Spark still needs after {@link PushDownRule},
 * instead of whole variants.
 *
 * <pre>
 * Aggregate [median(v:n::int)]              Aggregate [median(coalesce(n, rest::int))]
 *   Scan columns=[v]              becomes     Scan columns=[n, rest]
 * </pre>
 *
 * <p>Here {@code n} has the values that the stores cast, and {@code rest} has the others as
 * variants. Spark casts those where the query did, so it fails for exactly the same rows as without
 * this rule. A {@link JsonAccess} cannot fail, and becomes a single column.
 */
public final class VariantExtractionRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    if (plan instanceof Subquery subquery && subquery.correlated()) {
      return plan;
    }
    // A dynamic pruning subquery contains a copy of its join's build side.
    LogicalPlan outer =
        plan.transformAllExpressions(
            Trees.everywhere(
                part ->
                    part instanceof SubqueryExpression subquery
                        ? subquery.withNewPlan(apply(subquery.plan()))
                        : part));
    LogicalPlan extracted = outer.transformUp(Trees.everywhere(VariantExtractionRule::extracted));
    // PushDownRule then removes the variants that are no longer used from the scans.
    return extracted.fastEquals(outer) ? outer : ColumnPruning.apply(extracted);
  }

  private static LogicalPlan extracted(LogicalPlan node) {
    boolean evaluates = passesColumns(node) || node instanceof Aggregate || node instanceof Expand;
    if (!evaluates
        || Trees.list(node.expressions()).stream().noneMatch(VariantExtractionRule::hasAccess)) {
      return node;
    }
    List<Source> sources = sourcesBelow(node).toList();
    LogicalPlan rewritten =
        node.transformExpressionsDown(Trees.everywhere(part -> replaced(part, sources)));
    if (rewritten.fastEquals(node)) {
      return node;
    }
    for (Source source : sources) {
      rewritten = rewritten.mapChildren(source::provide);
    }
    return rewritten.output().size() == node.output().size()
        ? rewritten
        : new Project(
            Trees.seq(List.<NamedExpression>copyOf(Trees.list(node.output()))), rewritten);
  }

  private static boolean hasAccess(Expression expression) {
    return expression.exists(VariantExtractionRule::isAccess);
  }

  private static boolean isAccess(Expression node) {
    return VariantAccess.of(node).isPresent() || JsonAccess.of(node).isPresent();
  }

  /** Returns whether an operator can pass on more columns without changing its rows. */
  private static boolean passesColumns(LogicalPlan node) {
    return node instanceof Project
        || node instanceof Filter
        || node instanceof Join
        || node instanceof Sort
        || node instanceof Generate
        || node instanceof LocalLimit
        || node instanceof GlobalLimit;
  }

  private static Stream<Source> sourcesBelow(LogicalPlan node) {
    return Trees.list(node.children()).stream()
        .flatMap(
            child ->
                ScanInput.ofRows(child)
                    .map(input -> Stream.of(new Source(input)))
                    .orElseGet(() -> passesColumns(child) ? sourcesBelow(child) : Stream.empty()));
  }

  private static Expression replaced(Expression part, List<Source> sources) {
    if (!isAccess(part)) {
      return part;
    }
    return sources.stream()
        .flatMap(source -> NotPushableException.attempt(() -> source.read(part)).stream())
        .findFirst()
        .orElse(part);
  }

  /** A scan below an operator, and the columns that the operator requests from it. */
  private static final class Source {
    private final ScanInput input;
    private final ScanRewrite scan;
    private final List<Attribute> output;
    private final Set<Attribute> requested = new LinkedHashSet<>();

    Source(ScanInput input) {
      this.input = input;
      this.scan = input.scan().rewrite();
      this.output = new ArrayList<>(Trees.list(input.relation().output()));
    }

    /** Returns an equivalent expression over extracted columns. */
    Expression read(Expression access) {
      CatalystExpressions expressions = new CatalystExpressions(input, scan.calls());
      return VariantAccess.of(access)
          .map(variant -> readVariant(variant, variant.source(expressions)))
          .or(
              () ->
                  JsonAccess.of(access).flatMap(json -> json.column(expressions)).map(this::column))
          .orElseThrow(() -> new NotPushableException("the document is not a stored variant"));
    }

    private Expression readVariant(VariantAccess access, PathReference source) {
      Optional<PathReference> cast = access.cast(source);
      if (cast.isEmpty()) {
        // Spark casts even to VARIANT, which removes the unused field names.
        return access.castInSpark(column(source));
      }
      Expression values = column(cast.get());
      if (!VariantColumns.needsRemainder(cast.get(), access.strict())) {
        return values;
      }
      Expression rest = column(VariantColumns.remainder(cast.get(), DataType.VARIANT));
      return new Coalesce(Trees.seq(List.of(values, access.castInSpark(rest))));
    }

    private Attribute column(PathReference part) {
      int index = scan.extract(part);
      if (index == output.size()) {
        output.add(Trees.attribute(part.name(), SparkTypes.toSpark(part.type()), true));
      }
      requested.add(output.get(index));
      return output.get(index);
    }

    /** Adds the requested columns to the output of a plan, if the scan is one of its leaves. */
    LogicalPlan provide(LogicalPlan plan) {
      if (requested.isEmpty() || !plan.exists(input.relation()::equals)) {
        return plan;
      }
      if (plan.children().isEmpty()) {
        return Trees.copy(
            plan, Map.of("scan", old -> scan.build(), "output", old -> Trees.seq(output)));
      }
      LogicalPlan widened = plan.mapChildren(this::provide);
      if (!(widened instanceof Project project)) {
        return widened;
      }
      List<NamedExpression> columns = new ArrayList<>(Trees.list(project.projectList()));
      requested.stream().filter(each -> !project.outputSet().contains(each)).forEach(columns::add);
      return new Project(Trees.seq(columns), project.child());
    }
  }
}

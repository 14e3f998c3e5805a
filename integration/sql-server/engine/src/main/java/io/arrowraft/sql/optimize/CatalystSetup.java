package io.arrowraft.sql.optimize;

import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.sql.catalog.metadata.SessionlessSpark;
import io.arrowraft.sql.expression.limit.ExpressionLimits;
import io.arrowraft.sql.expression.limit.ExpressionLimits.Limited;
import io.arrowraft.sql.expression.limit.ValueBudget;
import io.arrowraft.sql.expression.mysql.DialectRules;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.plan.PlanTrees;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.SparkConf;
import org.apache.spark.sql.catalyst.QueryPlanningTracker;
import org.apache.spark.sql.catalyst.analysis.Analyzer;
import org.apache.spark.sql.catalyst.analysis.FakeV2SessionCatalog$;
import org.apache.spark.sql.catalyst.analysis.RelationCache$;
import org.apache.spark.sql.catalyst.catalog.InMemoryCatalog;
import org.apache.spark.sql.catalyst.catalog.SessionCatalog;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.ExtractSemiStructuredFields$;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.optimizer.Optimizer;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.OneRowRelation;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.catalyst.trees.TreePattern;
import org.apache.spark.sql.connector.catalog.CatalogManager;
import org.apache.spark.sql.connector.catalog.DefaultCatalogManager;
import org.apache.spark.sql.internal.SQLConf;
import scala.Option;
import scala.collection.immutable.Seq;

/** Creates Catalyst's analyzer and optimizer without a session. Thread-safe. */
public final class CatalystSetup {
  public static final CatalystSetup INSTANCE = new CatalystSetup();

  private final CatalogManager catalogs;
  private final Optimizer optimizer;

  private CatalystSetup() {
    DialectRules rules = DialectRules.of(Dialect.SPARK);
    InMemoryCatalog empty = new InMemoryCatalog(new SparkConf(false), new Configuration(false));
    catalogs =
        new DefaultCatalogManager(
            FakeV2SessionCatalog$.MODULE$,
            new SessionCatalog(
                empty, rules.functions(), rules.tableFunctions(), settings(ZoneOffset.UTC)));
    optimizer =
        SQLConf.withExistingConf(settings(ZoneOffset.UTC), () -> new FixedPointOptimizer(catalogs));
  }

  /** Returns the settings under which the plans of a time zone are created and evaluated. */
  public static SQLConf settings(ZoneId timeZone) {
    return SessionlessSpark.settings(timeZone);
  }

  /** The optimizer filters constant rows once, which does not repay generating code. */
  public static SQLConf planningSettings(ZoneId timeZone) {
    SQLConf settings = settings(timeZone);
    settings.setConfString("spark.sql.codegen.factoryMode", "NO_CODEGEN");
    return settings;
  }

  /**
   * Creates an analyzer for one query.
   *
   * @param relations runs before any other name is resolved, and again in each iteration
   * @param resolved runs once, before the plan is checked
   */
  public Analyzer analyzer(
      UnaryOperator<LogicalPlan> relations, UnaryOperator<LogicalPlan> resolved) {

    return new Analyzer(catalogs, RelationCache$.MODULE$.empty(), Option.empty()) {
      @Override
      public Seq<Rule<LogicalPlan>> hintResolutionRules() {
        return seq(List.of(PlanTrees.rule(relations)));
      }

      @Override
      public Seq<Rule<LogicalPlan>> extendedResolutionRules() {
        return seq(List.of(PlanTrees.rule(relations), ExtractSemiStructuredFields$.MODULE$));
      }

      @Override
      public Seq<Rule<LogicalPlan>> postHocResolutionRules() {
        return seq(List.of(PlanTrees.rule(resolved)));
      }
    };
  }

  /** Optimizes a plan. Its expressions are limited first, because the optimizer evaluates some. */
  public Limited optimize(LogicalPlan analyzed) {
    Limited limited = ExpressionLimits.apply(analyzed);
    return new Limited(
        BlockOptimizer.accepts(limited.plan())
            ? BlockOptimizer.optimize(limited.plan())
            : optimizeFully(limited.plan()),
        limited.weight(),
        limited.hasLargeValues());
  }

  private LogicalPlan optimizeFully(LogicalPlan plan) {
    // Catalyst fails to derive the constraints of a union if a branch selects a correlated
    // subquery.
    if (plan.containsPattern(TreePattern.PLAN_EXPRESSION())
        && plan.containsAnyPattern(
            seq(List.of(TreePattern.UNION(), TreePattern.INTERSECT(), TreePattern.EXCEPT())))
        && plan.exists(
            node ->
                (node instanceof Project || node instanceof Aggregate)
                    && node.expressions().exists(SubqueryExpression::hasCorrelatedSubquery))) {
      SQLConf settings = SQLConf.get().clone();
      settings.setConfString(SQLConf.CONSTRAINT_PROPAGATION_ENABLED().key(), "false");
      return SQLConf.withExistingConf(settings, () -> optimizer.execute(plan));
    }
    return optimizer.execute(plan);
  }

  /**
   * Computes a parsed constant of Spark's dialect within a small budget, and discards its value.
   */
  public static void evaluateWithLimits(Expression constant) {
    LogicalPlan query =
        new Project(seq(List.of(PlanTrees.alias(constant, "c"))), new OneRowRelation());
    Analyzer analyzer = INSTANCE.analyzer(plan -> plan, plan -> plan);
    QueryPlanningTracker tracker = new QueryPlanningTracker(Option.empty());
    try (ValueBudget budget = ValueBudget.withoutStatement()) {
      SQLConf.withExistingConf(
          planningSettings(ZoneOffset.UTC),
          () -> budget.apply(() -> INSTANCE.optimize(analyzer.executeAndCheck(query, tracker))));
    }
  }
}

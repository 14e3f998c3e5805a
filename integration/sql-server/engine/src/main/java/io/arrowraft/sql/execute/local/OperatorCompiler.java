package io.arrowraft.sql.execute.local;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.execute.local.access.ScanHints;
import io.arrowraft.sql.execute.local.access.StoredSizes;
import io.arrowraft.sql.execute.local.access.TableScanOperator;
import io.arrowraft.sql.execute.local.aggregate.GroupByOperator;
import io.arrowraft.sql.execute.local.aggregate.WindowOperator;
import io.arrowraft.sql.execute.local.join.JoinOperator;
import io.arrowraft.sql.execute.local.runtime.CallbackExpression;
import io.arrowraft.sql.execute.local.runtime.CatalystBinder;
import io.arrowraft.sql.execute.local.runtime.LocalCursor;
import io.arrowraft.sql.execute.local.runtime.LocalOperator;
import io.arrowraft.sql.execute.local.runtime.LocalRow;
import io.arrowraft.sql.execute.local.runtime.QueryRun;
import io.arrowraft.sql.expression.correlation.PerRowValue;
import io.arrowraft.sql.plan.PlanTrees;
import io.arrowraft.sql.plan.SessionCall;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.LessThan;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Rand;
import org.apache.spark.sql.catalyst.expressions.ScalarSubquery;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.CTERelationRef;
import org.apache.spark.sql.catalyst.plans.logical.Expand;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.Generate;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LocalRelation;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Offset;
import org.apache.spark.sql.catalyst.plans.logical.OneRowRelation;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Range;
import org.apache.spark.sql.catalyst.plans.logical.Sample;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.catalyst.plans.logical.Union;
import org.apache.spark.sql.catalyst.plans.logical.UnionLoop;
import org.apache.spark.sql.catalyst.plans.logical.UnionLoopRef;
import org.apache.spark.sql.catalyst.plans.logical.Window;
import org.apache.spark.sql.catalyst.plans.logical.WithCTE;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.DataTypes;

/** Compiles one optimized plan to one operator tree. */
final class OperatorCompiler {
  private final QueryRun run;
  private final CatalystBinder binder;
  private final RowOperators operators;
  private final HintPropagation propagation;

  private final List<LocalOperator> subqueries = new ArrayList<>();
  private final Map<ScalarSubquery, Expression> subqueryValues = new IdentityHashMap<>();
  private final LogicalPlan plan;
  private final CommonTables commonTables;
  private final StoredSizes sizes;
  private final ExternalLeaves external;
  private final PlanCosts costs;
  private final LockingShape locking;
  private final RowLocks locks;
  private boolean singleScan;

  /**
   * @param external null if the plan has no such leaves
   */
  OperatorCompiler(LogicalPlan plan, ExternalLeaves external, StoredSizes sizes) {
    this(plan, external, sizes, null);
  }

  private OperatorCompiler(
      LogicalPlan plan, ExternalLeaves external, StoredSizes sizes, OperatorCompiler outer) {

    this.run = new QueryRun(plan, outer == null ? null : outer.run);
    this.binder = new CatalystBinder(run, this::subquery, this::perRow);
    this.operators = new RowOperators(binder);
    this.propagation = new HintPropagation(operators::count);

    this.plan = plan;
    this.locking = new LockingShape(plan);
    this.locks = locking.isLocking() ? new RowLocks(run, locking.dependsOnUnlockedRows()) : null;
    this.singleScan = locking.isSingleScan() && outer == null;
    this.external = external;
    this.sizes = sizes;
    this.costs = new PlanCosts(external);
    this.commonTables = new CommonTables(operators, run, outer == null ? null : outer.commonTables);
  }

  OperatorTree compile() {
    return new OperatorTree(run, aligned(plan, ScanHints.NONE), subqueries, locks);
  }

  /** Compiles a node whose consumer reads its columns by position. */
  private LocalOperator aligned(LogicalPlan node, ScanHints hints) {
    return operators.aligned(compile(node, hints), Trees.list(node.output()));
  }

  private LocalOperator compile(LogicalPlan node, ScanHints hints) {
    if (locking.skipsLockedRowsOf(node)) {
      LocalOperator input = compileNode(node, hints.inexact());
      return locks.skipping(input, hints.limit(), LockingShape.hasIndependentRows(node), operators);
    }
    return compileNode(node, hints);
  }

  private LocalOperator compileNode(LogicalPlan node, ScanHints hints) {
    if (external != null && external.supplies(node)) {
      return operators.leaf(
          Trees.list(node.output()), () -> external.describe(node), () -> external.open(node));
    } else if (node instanceof Join join) {
      return join(join, hints);
    } else if (node instanceof Union union) {
      return union(union, hints);
    } else if (node instanceof UnionLoop loop) {
      return commonTables.recursion(
          loop,
          binder.seenRows(loop.id()),
          aligned(loop.anchor(), ScanHints.NONE),
          aligned(loop.recursion(), ScanHints.NONE));
    } else if (node instanceof WithCTE with) {
      return commonTables.with(
          with,
          definition -> aligned(definition, ScanHints.NONE),
          () -> compile(with.plan(), hints.withLookup(null)));
    } else if (node.children().isEmpty()) {
      return leaf(node, hints);
    } else if (node.children().size() == 1) {
      Optional<Union> scans = costs.indexUnion(node, hints);
      singleScan &= scans.isEmpty();
      return scans.isPresent()
          ? union(scans.get(), hints)
          : unary(node, propagation.forInput(node, hints));
    }
    throw unsupported(node);
  }

  private LocalOperator union(Union union, ScanHints hints) {
    return operators.union(
        Trees.list(union.output()),
        Trees.list(union.children()).stream()
            .map(child -> aligned(child, HintPropagation.forBranch(union, child, hints)))
            .toList());
  }

  private LocalOperator leaf(LogicalPlan node, ScanHints hints) {
    List<Attribute> output = Trees.list(node.output());
    if (node instanceof DataSourceV2Relation relation
        && relation.table() instanceof SqlTable table) {
      return new TableScanOperator(table, output, hints, singleScan, sizes, binder);
    } else if (node instanceof OneRowRelation) {
      return operators.values(output, List.of(LocalRow.EMPTY));
    } else if (node instanceof LocalRelation relation) {
      return operators.values(output, Trees.list(relation.data()));
    } else if (node instanceof Range range) {
      return operators.range(range);
    } else if (node instanceof CTERelationRef reference) {
      return commonTables.reference(reference);
    } else if (node instanceof UnionLoopRef reference) {
      return commonTables.previousLevel(reference);
    }
    throw unsupported(node);
  }

  /**
   * @param hints the hints for the input of the node
   */
  private LocalOperator unary(LogicalPlan node, ScanHints hints) {
    if (node instanceof Aggregate aggregate) {
      return new GroupByOperator(aggregate, groupedRows(aggregate, hints), binder, locks != null);
    }
    LocalOperator input = compile(node.children().head(), hints);
    if (HintPropagation.isTransparent(node)) {
      return input;
    } else if (node instanceof Project project) {
      return operators.project(
          Trees.list(project.projectList()).stream().map(Expression.class::cast).toList(),
          Trees.list(project.output()),
          input);
    } else if (node instanceof Filter filter) {
      return operators.filter(
          filter.condition(),
          SessionCall.materializes(node) ? operators.materialize(input) : input);
    } else if (node instanceof Sort) {
      return new SortOperator(input, hints, binder);
    } else if (node instanceof GlobalLimit limit) {
      return operators.limit(limit.limitExpr(), input);
    } else if (node instanceof Offset offset) {
      return operators.offset(offset.offsetExpr(), input);
    } else if (node instanceof Window window) {
      return new WindowOperator(window, new SortOperator(input, hints, binder), binder);
    } else if (node instanceof Expand expand) {
      return operators.expand(expand, input);
    } else if (node instanceof Generate generate) {
      return operators.generate(generate, input);
    } else if (node instanceof Sample sample && !sample.withReplacement()) {
      Expression random =
          sample.seed().isDefined()
              ? new Rand(new Literal(sample.seed().get(), DataTypes.LongType), false)
              : new Rand();
      Literal fraction = new Literal(sample.fraction(), DataTypes.DoubleType);
      return operators.filter(new LessThan(random, fraction), input);
    }
    throw unsupported(node);
  }

  private LocalOperator groupedRows(Aggregate aggregate, ScanHints hints) {
    List<LocalOperator> extremes =
        ExtremeRows.of(aggregate, costs).stream().map(first -> aligned(first, hints)).toList();
    return extremes.isEmpty()
        ? compile(aggregate.child(), hints)
        : extremes.size() == 1
            ? extremes.get(0)
            : operators.union(extremes.get(0).output(), extremes);
  }

  private LocalOperator join(Join join, ScanHints hints) {
    JoinOrder order = JoinOrder.of(join, hints, costs);
    AttributeSet needed = hints.columns() == null ? join.outputSet() : hints.columns();
    for (JoinOrder.Step step : order.steps()) {
      for (Expression conjunct : step.condition().conjuncts()) {
        needed = needed.$plus$plus(conjunct.references());
      }
    }
    ScanHints outerHints = order.firstHints().withColumns(needed);
    if (order.discardsRows() || !hints.filters().isEmpty()) {
      outerHints = outerHints.withUnknownFilter();
    }
    LocalOperator outer = compile(order.first(), outerHints);
    for (JoinOrder.Step step : order.steps()) {
      ScanHints.Lookup lookup =
          step.indexed()
              ? new ScanHints.Lookup(step.condition().innerKeys(), new ArrayList<>())
              : null;
      LocalOperator inner =
          compile(step.input(), ScanHints.NONE.withLookup(lookup).withColumns(needed));
      var definition =
          new JoinOperator.Definition(
              step.kind(), step.condition(), step.exists(), lookup, outerHints);
      outer = new JoinOperator(definition, outer, inner, binder);
    }
    return outer;
  }

  /** Returns the value of an uncorrelated subquery, which runs when the value is first needed. */
  private Expression subquery(ScalarSubquery subquery) {
    Expression known = subqueryValues.get(subquery);
    if (known != null) {
      return known;
    }
    if (subquery.isCorrelated()) {
      throw SqlError.UNSUPPORTED.exception(
          "A correlated subquery is not supported in this position. Rewrite it as a join.");
    }
    ScanHints twoRows = ScanHints.NONE.withOrder(null, new ScanHints.Limit(() -> 2, true));
    LocalOperator root = aligned(subquery.plan(), twoRows);
    subqueries.add(root);
    Supplier<Object> evaluation =
        () -> {
          LocalCursor rows = root.open();
          LocalRow row = rows.next();
          if (row != null && rows.next() != null) {
            throw JoinOperator.tooManyRows();
          }
          if (row != null && row.origin() != null) {
            locks.addSubqueryRow(row);
          }
          return row == null ? null : row.values()[0];
        };
    boolean changes = subquery.plan().exists(node -> node instanceof UnionLoopRef);
    Supplier<Object> value = changes ? evaluation : binder.oncePerRun(evaluation);
    Expression bound = new CallbackExpression(subquery.dataType(), row -> value.get());
    subqueryValues.put(subquery, bound);
    return bound;
  }

  /** Compiles a subquery with separate state, which is reset for each outer row. */
  private Function<Object[], Object> perRow(PerRowValue subquery) {
    LogicalPlan body =
        new Project(
            Trees.seq(List.of(PlanTrees.alias(subquery.body(), "value"))), new OneRowRelation());
    OperatorCompiler inner = new OperatorCompiler(body, null, sizes, this);
    if (inner.locks != null) {
      throw SqlError.UNSUPPORTED.exception(
          "This correlated subquery cannot lock rows. Rewrite it as a join, or lock the rows in the outer query.");
    }
    Expression value = inner.binder.bind(subquery.body(), List.of());
    OperatorTree tree =
        new OperatorTree(
            inner.run,
            inner.operators.of(List.of(), List.of(), () -> "For each row", () -> LocalCursor.EMPTY),
            inner.subqueries,
            null);
    Object[] unknown = new Object[subquery.ids().size()];
    subqueries.add(
        operators.of(
            List.of(),
            List.of(),
            () ->
                String.join(
                    "\n", inner.run.withOuterValues(subquery.ids(), unknown, tree::explain)),
            () -> LocalCursor.EMPTY));
    return arguments ->
        inner.run.withOuterValues(
            subquery.ids(), arguments, () -> LocalRow.evaluate(value, LocalRow.EMPTY));
  }

  private static SqlException unsupported(LogicalPlan node) {
    return SqlError.UNSUPPORTED.exception(
        "The SQL server cannot run the operator %s itself. Rewrite the query, or run it on Spark.",
        node.nodeName());
  }
}

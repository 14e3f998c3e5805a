package io.arrowraft.spark.planner.join;

import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.PlanValidator;
import io.arrowraft.coprocessor.plan.SortKey;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.optimizer.PartialAggregate;
import io.arrowraft.spark.planner.pipeline.Pipeline;
import io.arrowraft.spark.planner.pipeline.PipelineScan;
import io.arrowraft.spark.planner.pushdown.FunctionCallTranslator;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.pushdown.PlanningSession;
import io.arrowraft.spark.planner.scan.PipelineInput;
import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.planner.scan.TikvScan;
import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Descending$;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.NullsFirst$;
import org.apache.spark.sql.catalyst.expressions.ScalarSubquery;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.plans.InnerLike;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.CTERelationRef;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LocalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Offset;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.catalyst.plans.logical.UnionLoopRef;
import scala.Option;

/** Translates the operators of one optimized plan into pipelines. */
public final class PipelinePlanner {
  /** The assumed size of a plan without scans, if Catalyst knows no limit. */
  private static final long OTHER_ROWS = 1_000;

  /** The assumed fraction of groups that passes a pushed HAVING. */
  private static final double HAVING_SELECTIVITY = 0.1;

  private static final long NO_LIMIT = Long.MAX_VALUE;

  private final FunctionCallTranslator calls =
      new FunctionCallTranslator(PlanningSession.current());

  /** Whether the host can run a part of the plan and pass its rows to a pipeline. */
  private final boolean hostHasOperators;

  private final Map<LogicalPlan, Optional<PlannedRows>> vectorized = new IdentityHashMap<>();
  private final Map<LogicalPlan, PlannedRows> hosted = new IdentityHashMap<>();

  /** The scans below any join. */
  private final Set<TikvScan> joined = identitySet();

  private final PlannedRows.Scope scope = new PlannedRows.Scope(calls, identitySet());

  public PipelinePlanner(LogicalPlan plan, boolean hostHasOperators) {
    this.hostHasOperators = hostHasOperators;
    classifyScans(plan, false, identitySet());
  }

  private static Set<TikvScan> identitySet() {
    return Collections.newSetFromMap(new IdentityHashMap<>());
  }

  /** Skips dynamic pruning subqueries, whose copies of a scan no pipeline reads. */
  private void classifyScans(LogicalPlan node, boolean belowJoin, Set<TikvScan> seen) {
    ScanRelations.scanOf(node)
        .ifPresent(
            scan -> {
              if (belowJoin) {
                joined.add(scan);
              }
              if (!seen.add(scan)) {
                scope.sharedScans().add(scan);
              }
            });
    Trees.list(node.children())
        .forEach(child -> classifyScans(child, belowJoin || node instanceof Join, seen));
    Trees.expressions(node, ScalarSubquery.class)
        .forEach(subquery -> classifyScans(subquery.plan(), false, seen));
  }

  /**
   * Replaces the joins, aggregations and sorts that the engine can run with relations of {@link
   * PipelineScan}. The other operators remain for the host, also those below a pipeline.
   */
  public static LogicalPlan vectorize(LogicalPlan plan) {
    return new PipelinePlanner(plan, true).rewrite(plan, NO_LIMIT);
  }

  /** Rewrites a node of which only the first {@code limit} rows are read. */
  private LogicalPlan rewrite(LogicalPlan node, long limit) {
    Optional<PlannedRows> rows = Optional.empty();
    if (node instanceof Sort sort && sort.global() && isSelfContained(node)) {
      rows = NotPushableException.attempt(() -> sort(sort, limit));
    } else if (node instanceof Join || node instanceof Aggregate) {
      rows = vectorized(node);
    }
    return rows.map(found -> toPlan(found, node)).orElseGet(() -> withRewrittenInputs(node, limit));
  }

  private LogicalPlan withRewrittenInputs(LogicalPlan node, long limit) {
    long needed = NO_LIMIT;
    if (node instanceof Project) {
      needed = limit;
    } else if (node instanceof LocalLimit
        || node instanceof GlobalLimit
        || node instanceof Offset) {
      long count =
          node.expressions().head() instanceof Literal rows && rows.value() instanceof Number number
              ? number.longValue()
              : -1;
      needed =
          count < 0
              ? NO_LIMIT
              : node instanceof Offset ? Math.max(limit, limit + count) : Math.min(limit, count);
    }
    long inputLimit = needed;
    return Trees.mapScalarSubqueries(
        node.mapChildren(child -> rewrite(child, inputLimit)), plan -> rewrite(plan, NO_LIMIT));
  }

  /** Returns a plan with the rows of a pipeline that was translated from {@code original}. */
  private static LogicalPlan toPlan(PlannedRows rows, LogicalPlan original) {
    return rows.pipeline().steps().isEmpty()
            && rows.pipeline().source() instanceof Pipeline.HostRows host
            && Trees.list(host.plan().output()).equals(rows.output())
        ? host.plan()
        : relation(
            new PipelineScan(rows.pipeline(), rows.output(), original), rows.output(), original);
  }

  /** Returns a relation for a scan. It takes its table from the largest scan that it replaces. */
  public static LogicalPlan relation(
      PipelineScan scan, List<Attribute> output, LogicalPlan original) {
    LogicalPlan largest =
        Collections.max(
            Trees.list(original.collectLeaves()).stream()
                .filter(leaf -> ScanRelations.scanOf(leaf).isPresent())
                .toList(),
            Comparator.comparingLong(
                leaf -> ScanRelations.scanOf(leaf).orElseThrow().estimateRowsRead()));
    return Trees.copy(
        largest,
        Map.of(
            "scan",
            old -> scan,
            "output",
            old -> Trees.seq(output),
            "keyGroupedPartitioning",
            old -> Option.empty(),
            "ordering",
            old -> Option.empty(),
            "pushedFilters",
            old -> Trees.seq(List.of())));
  }

  /** Returns the pipeline for a node, or empty if the engine cannot run the node itself. */
  public Optional<PlannedRows> vectorized(LogicalPlan node) {
    if (!vectorized.containsKey(node)) {
      vectorized.put(
          node,
          isSelfContained(node)
              ? NotPushableException.attempt(() -> translate(node))
              : Optional.empty());
    }
    return vectorized.get(node);
  }

  /** Returns whether a node reads a scan, and has the same rows wherever and whenever it runs. */
  private static boolean isSelfContained(LogicalPlan node) {
    return node.deterministic()
        && !ScanRelations.scansOf(node).isEmpty()
        && Trees.nodesWithSubqueries(node, LogicalPlan.class).stream()
            .noneMatch(each -> each instanceof CTERelationRef || each instanceof UnionLoopRef);
  }

  private PlannedRows input(LogicalPlan node) {
    Optional<PlannedRows> rows = vectorized(node);
    if (rows.isEmpty() && !hosted.containsKey(node)) {
      NotPushableException.unless(hostHasOperators, "the engine cannot run " + node.nodeName());
      hosted.put(
          node,
          hostRows(
              () -> withRewrittenInputs(node, NO_LIMIT),
              node,
              node.children().size() == 1 ? vectorized(node.children().head()) : Optional.empty()));
    }
    return rows.orElseGet(() -> hosted.get(node));
  }

  /**
   * Returns the rows of a plan that the host runs in place of {@code original}.
   *
   * @param input from which the size is estimated
   */
  private PlannedRows hostRows(
      Supplier<LogicalPlan> plan, LogicalPlan original, Optional<PlannedRows> input) {
    NotPushableException.unless(hostHasOperators, "the engine cannot run " + original.nodeName());
    List<Attribute> output = Trees.list(original.output());
    List<DataType> types = PlannedRows.typesOf(output);
    List<TikvScan> scans = ScanRelations.scansOf(original);
    double rows =
        input
            .map(PlannedRows::rows)
            .orElseGet(
                () ->
                    scans.isEmpty() ? OTHER_ROWS : scans.stream().mapToDouble(this::rowsOf).sum());
    rows *= original instanceof Filter ? PlannedRows.SELECTIVITY : 1;
    rows =
        original.maxRows().isDefined()
            ? Math.min(rows, (double) (Long) original.maxRows().get())
            : rows;
    return new PlannedRows(
        Pipeline.of(new Pipeline.HostRows(plan.get(), scans, types, Math.max(1, rows))),
        output,
        input.map(PlannedRows::domains).orElse(Map.of()),
        scope);
  }

  private PlannedRows translate(LogicalPlan node) {
    Optional<TikvScan> scan = ScanRelations.scanOf(node);
    if (scan.isPresent()) {
      return scan(scan.get(), Trees.list(node.output()));
    } else if (node instanceof Filter filter) {
      return input(filter.child()).filter(Trees.conjuncts(filter.condition()));
    } else if (node instanceof Project project) {
      PlannedRows rows =
          project.child() instanceof Join join && join.joinType() instanceof InnerLike
              ? InnerJoins.plan(join, project.references(), calls, this::input)
              : input(project.child());
      return rows.project(Trees.list(project.projectList()));
    } else if (node instanceof Join join) {
      return join.joinType() instanceof InnerLike
          ? InnerJoins.plan(join, join.outputSet(), calls, this::input)
              .project(Trees.list(join.output()))
          : HashJoins.of(join, this::input);
    } else if (node instanceof Aggregate aggregate) {
      return aggregate(aggregate);
    } else if (node instanceof Sort sort && sort.global()) {
      return sort(sort, NO_LIMIT);
    }
    throw new NotPushableException("the engine has no operator " + node.nodeName());
  }

  private PlannedRows scan(TikvScan scan, List<Attribute> output) {
    PipelineInput input = scan.pipelineInput();
    List<DataType> types = PlannedRows.typesOf(output);
    NotPushableException.unless(
        input.types().equals(Optional.of(types)),
        "the stores return other types than the engine needs");
    double tableRows = input.tableRows();
    Map<ExprId, PlannedRows.Domain> domains = new HashMap<>();
    for (int i = 0; i < output.size(); i++) {
      domains.put(
          output.get(i).exprId(), new PlannedRows.Domain(input.distinctValues(i), tableRows));
    }
    return new PlannedRows(
        Pipeline.of(new Pipeline.Scan(scan, types, rowsOf(scan))), output, domains, scope);
  }

  private double rowsOf(TikvScan scan) {
    // A pushed aggregation below a join usually groups by the join's keys, which have many values.
    long rows =
        scan.estimateRowsSent(
            joined.contains(scan)
                ? Math.max(1, scan.estimateRowsRead() / Aggregations.ROWS_PER_GROUP)
                : TikvScan.UNKNOWN_GROUPS);
    return Math.max(1, rows * (scan.joinSide().filtersGroups() ? HAVING_SELECTIVITY : 1));
  }

  private PlannedRows aggregate(Aggregate aggregate) {
    PlannedRows input = input(aggregate.child());
    boolean floatingSum = allowsFloatingSum(aggregate);
    boolean isMerge =
        input.pipeline().source() instanceof Pipeline.Scan scan
            && !scan.scan().rewrite().returnsRows()
            && input.pipeline().tree().count() == 1;
    Optional<PartialAggregate> split = isMerge ? Optional.empty() : split(aggregate, input);
    PlannedRows rows = split.map(halves -> Aggregations.partial(halves, input)).orElse(input);
    Aggregate merge = split.map(halves -> halves.merge(aggregate.child())).orElse(aggregate);
    Optional<Aggregations.Groups> groups =
        NotPushableException.attempt(
            () -> Aggregations.complete(merge, rows, floatingSum, isMerge || split.isPresent()));
    if (groups.isEmpty()) {
      PartialAggregate halves =
          split.orElseThrow(
              () -> new NotPushableException("the engine lacks an aggregate function"));
      return hostRows(
          () -> withRewrittenInputs(halves.merge(toPlan(rows, aggregate)), NO_LIMIT),
          aggregate,
          Optional.of(rows));
    }
    PlannedRows merged = groups.get().rows();
    List<NamedExpression> results = groups.get().results();
    return NotPushableException.attempt(() -> merged.project(results, /* shown= */ false))
        .orElseGet(
            () ->
                hostRows(
                    () ->
                        withRewrittenInputs(
                            new Project(Trees.seq(results), toPlan(merged, aggregate)), NO_LIMIT),
                    aggregate,
                    Optional.of(merged)));
  }

  public static Optional<PartialAggregate> split(Aggregate aggregate, PlannedRows input) {
    return NotPushableException.attempt(
        () -> new PartialAggregate(aggregate, input.translator(), allowsFloatingSum(aggregate)));
  }

  private static boolean allowsFloatingSum(LogicalPlan node) {
    return ScanRelations.scansOf(node).stream()
        .allMatch(scan -> scan.pipelineInput().options().floatingSum());
  }

  private PlannedRows sort(Sort sort, long limit) {
    List<SortOrder> order = Trees.list(sort.order());
    List<NamedExpression> columns =
        order.stream().map(key -> PlannedRows.named(key.child())).toList();
    PlannedRows input = input(sort.child()).adding(columns);
    List<SortKey> keys = new ArrayList<>();
    for (SortOrder key : order) {
      keys.add(
          new SortKey(
              input.translator().translate(columns.get(keys.size()).toAttribute()),
              key.direction() instanceof Descending$,
              key.nullOrdering() instanceof NullsFirst$));
    }
    String text = PlannedRows.sql(order, ", ");
    Pipeline rows =
        limit > PlanValidator.TOP_N_ROWS_MAX
            ? input.pipeline()
            : input.then(
                new PlanStep.TopN(keys, (int) limit),
                "top " + limit + " by " + text,
                Math.min(input.rows(), (double) limit));
    return input
        .with(
            Pipeline.of(new Pipeline.Sorted(rows, keys, "sort by " + text)),
            input.output(),
            List.of())
        .project(Trees.list(sort.output()));
  }
}

package io.arrowraft.spark.planner.access;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.options.IndexChoice;
import io.arrowraft.spark.planner.pushdown.TikvKeyRanges;
import io.arrowraft.spark.planner.pushdown.ValueRanges;
import io.arrowraft.table.Column;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.IndexEntries;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Chooses the access path of a scan. Costs are in microseconds of store time. */
public final class AccessPlanner {
  private static final double REQUEST_COST = 500;

  /** Cost of seeking to a key, which dominates a row lookup. */
  private static final double SEEK_COST = 8;

  private static final double ROW_COST = 0.5;
  private static final double INDEX_ENTRY_COST = 0.4;

  /**
   * Cost per row of a columnar scan: 10 ns, plus an allowance for the one scan in twenty that finds
   * no column chunks yet.
   */
  private static final double CHUNKED_ROW_COST = 0.035;

  /**
   * Number of rows in a range that are assumed to be read from row storage even if chunks exist.
   */
  private static final long UNCHUNKED_ROWS = 8_192;

  private final TableSchema schema;
  private final List<Expression> conditions;
  private final PlanRequest request;
  private final ScanEstimates estimates;

  /**
   * Creates a planner for one scan.
   *
   * @param schema the schema at the read timestamp
   * @param request the plan over the table's rows
   */
  public AccessPlanner(
      TableSchema schema,
      List<Expression> conditions,
      PlanRequest request,
      ScanEstimates estimates) {
    this.schema = schema;
    this.conditions = conditions;
    this.request = request;
    this.estimates = estimates;
  }

  /**
   * Returns the requested path, or the cheapest one if none is requested.
   *
   * @throws RuntimeException {@link TikvException.Code#INVALID_OPTION} if the named index cannot be
   *     read
   */
  public AccessPath choose(IndexChoice choice) {
    if (choice.isNone() || (choice.isByCost() && ScanEstimates.isFewPoints(estimates.keys()))) {
      return AccessPath.TABLE;
    }
    List<IndexAccess> readable =
        schema.indexes().stream()
            .filter(IndexSchema::isSearchable)
            .map(
                index ->
                    new IndexAccess(
                        schema, index, TikvKeyRanges.entries(schema, index, conditions), 0))
            .toList();
    if (!choice.isByCost()) {
      return withoutComparison(named(choice.value(), readable), "forced");
    }
    return readable.stream()
        .filter(each -> ScanEstimates.isFewPoints(each.keys()))
        .min(Comparator.comparing(each -> !each.covers(request.plan())))
        .map(each -> withoutComparison(each, "at most"))
        .orElseGet(() -> cheapest(readable.stream().filter(this::narrows).toList()));
  }

  private IndexAccess named(String name, List<IndexAccess> readable) {
    return readable.stream()
        .filter(each -> each.index().name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(
            () ->
                TikvException.of(
                    TikvException.Code.INVALID_OPTION,
                    "Table %s has no index '%s' that is readable at the query's timestamp. Set option '%s' to auto, none or one of %s."
                        .formatted(
                            schema.tableName(),
                            name,
                            ConnectorOption.INDEX,
                            readable.stream().map(each -> each.index().name()).toList())));
  }

  /**
   * Returns whether the filters restrict the first index column by more than IS NOT NULL, which
   * Spark adds to every join key and which is not worth estimating.
   */
  private boolean narrows(IndexAccess access) {
    Column first = IndexEntries.columnOf(schema, access.index(), 0);
    return !ValueRanges.of(schema, first, conditions).hasAllValues();
  }

  private AccessPath withoutComparison(IndexAccess access, String note) {
    IndexAccess estimated = estimated(access, Double.POSITIVE_INFINITY);
    return new AccessPath(Optional.of(estimated), ", access=" + text(estimated, note));
  }

  private AccessPath cheapest(List<IndexAccess> candidates) {
    // An index costs at least two requests: one to estimate it and one to read it.
    if (candidates.isEmpty() || tableCost() <= 2 * REQUEST_COST) {
      return AccessPath.TABLE;
    }
    record Costed(Optional<IndexAccess> index, double cost, String text) {}
    List<Costed> paths = new ArrayList<>();
    paths.add(
        new Costed(
            Optional.empty(),
            tableCost(),
            "table scan ("
                + estimates.scanned().rows()
                + " rows, cost "
                + Math.round(tableCost())
                + ")"));
    for (IndexAccess candidate : candidates) {
      IndexAccess access = estimated(candidate, paths.get(0).cost());
      double cost = cost(access);
      paths.add(new Costed(Optional.of(access), cost, text(access, "cost " + Math.round(cost))));
      paths.sort(Comparator.comparingDouble(Costed::cost));
    }
    return new AccessPath(
        paths.get(0).index(),
        ", access="
            + paths.get(0).text()
            + ", rejected="
            + paths.stream().skip(1).map(Costed::text).toList());
  }

  private IndexAccess estimated(IndexAccess access, double costToBeat) {
    return access.withEntries(
        estimates.entries(
            access.index(),
            access.keys(),
            entries -> cost(access.withEntries(entries)) < costToBeat));
  }

  private double tableCost() {
    long rows = estimates.scanned().rows();
    long chunked = request.rowsOnly() ? 0 : Math.max(0, rows - UNCHUNKED_ROWS);
    return REQUEST_COST
        + estimates.keys().ranges().size() * SEEK_COST
        + (rows - chunked) * ROW_COST
        + chunked * CHUNKED_ROW_COST;
  }

  private double cost(IndexAccess access) {
    double scan =
        REQUEST_COST + access.ranges().size() * SEEK_COST + access.entries() * INDEX_ENTRY_COST;
    if (access.covers(request.plan())) {
      return scan;
    }
    double passing = estimates.selectivity().of(access.plans().covered(access.keys().remaining()));
    return scan + REQUEST_COST + access.entries() * passing * (SEEK_COST + ROW_COST);
  }

  private String text(IndexAccess access, String note) {
    return (access.covers(request.plan()) ? "covering index " : "index look-up ")
        + access.index().name()
        + " ("
        + access.entries()
        + " entries, "
        + note
        + ")";
  }
}

package io.arrowraft.sql.execute.local.access;

import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.sql.execute.local.access.KeyCondition.Comparison;
import io.arrowraft.table.Column;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.SortOrder;

/** The access paths of one scan, ranked by the shape of its predicates. */
public final class PathRanking {
  /** Up to this many complete unique keys are read without considering other paths. */
  private static final int FEW_POINTS = 16;

  /** The cost of a row that is read through an index, relative to a scanned row. */
  private static final double INDEXED_ROW = 3;

  /** The share of the work that remains if the scan is ordered and stops at a limit. */
  private static final double STOPPED_EARLY = 0.02;

  /** The share of the work that remains if only a sort is saved. */
  private static final double SORT_SAVED = 0.9;

  /** The selectivity of the predicates that do not narrow the keys. */
  private static final double RESIDUAL = 0.03;

  private final ScanHints hints;
  private final List<KeyCondition> filters;
  private final List<SortOrder> sortKeys = new ArrayList<>();
  private final List<Column> sortColumns = new ArrayList<>();
  private final Set<Column> constant = new HashSet<>();
  private final List<KeyPath> paths = new ArrayList<>();

  PathRanking(
      TableSchema table,
      List<Attribute> output,
      ScanHints hints,
      Function<Expression, Supplier<Object>> constants) {
    this.hints = hints;
    Map<ExprId, Column> columns = new HashMap<>();
    for (Attribute attribute : output) {
      table.column(attribute.name()).ifPresent(column -> columns.put(attribute.exprId(), column));
    }
    KeyConditions conditions = new KeyConditions(columns, constants);
    filters = hints.filters().stream().map(conditions::of).toList();
    for (KeyCondition filter : filters) {
      if (filter instanceof Comparison each && each.isEquality() && each.injective()) {
        constant.add(each.column());
      }
    }
    for (SortOrder key : hints.order() == null ? List.<SortOrder>of() : hints.order().keys()) {
      Column column = conditions.sortedBy(key.child());
      if (!constant.contains(column)) {
        sortKeys.add(key);
        sortColumns.add(column);
      }
    }
    addPaths(table, List.of());
    if (hints.lookup() != null) {
      List<Comparison> lookups = new ArrayList<>();
      for (int i = 0; i < hints.lookup().keys().size(); i++) {
        if (conditions.lookup(hints.lookup().keys().get(i), i) instanceof Comparison comparison) {
          lookups.add(comparison);
        }
      }
      addPaths(table, lookups);
    }
    // The sort is stable: ties go to paths without a lookup, and then to the primary key.
    paths.sort(
        Comparator.comparing((KeyPath path) -> !hasFewPoints(path))
            .thenComparingDouble(this::work));
  }

  /** Returns the cost of the best path. */
  public static ScanCost cost(TableSchema table, List<Attribute> output, ScanHints hints) {
    PathRanking ranking = new PathRanking(table, output, hints, operand -> () -> null);
    KeyPath best = ranking.best();
    double rows = best.rows() * ranking.share(best) * (ranking.hasResidual(best) ? RESIDUAL : 1);
    return new ScanCost(
        Math.max(1, rows), ranking.work(best), best.usesLookup(), ranking.isOrdered(best));
  }

  private void addPaths(TableSchema table, List<Comparison> lookups) {
    KeyCondition all = new KeyCondition.All(filters);
    List<IndexSchema> indexes = new ArrayList<>();
    indexes.add(null);
    table.indexes().stream().filter(IndexSchema::isSearchable).forEach(indexes::add);
    for (IndexSchema index : indexes) {
      KeyPath path = new KeyPath(table, index, all, lookups);
      if (lookups.isEmpty() || path.usesLookup()) {
        paths.add(path);
      }
    }
  }

  private static boolean hasFewPoints(KeyPath path) {
    return path.isPoints() && path.rows() <= FEW_POINTS;
  }

  private double work(KeyPath path) {
    return path.rows() * (path.index() == null ? 1 : INDEXED_ROW) * share(path);
  }

  private double share(KeyPath path) {
    if (path.isPoints() || !isOrdered(path)) {
      return 1;
    }
    return hints.limit() != null ? STOPPED_EARLY : SORT_SAVED;
  }

  KeyPath best() {
    return paths.get(0);
  }

  /** Returns the restricted paths that might read fewer rows than the best one. */
  List<KeyPath> rivals() {
    KeyPath best = best();
    if (best.usesLookup() || hasFewPoints(best)) {
      return List.of();
    }
    List<KeyPath> rivals = new ArrayList<>();
    List<Set<Column>> covered = new ArrayList<>(List.of(best.restrictedColumns()));
    for (KeyPath path : paths) {
      Set<Column> columns = path.restrictedColumns();
      if (!path.usesLookup() && covered.stream().noneMatch(each -> each.containsAll(columns))) {
        rivals.add(path);
        covered.add(columns);
      }
    }
    return rivals;
  }

  boolean isOrdered(KeyPath path) {
    return hints.order() != null
        && ((path.isPoints() && path.rows() == 1 && !path.usesLookup() && hasOneValue(path))
            || path.provides(sortKeys, sortColumns, constant));
  }

  private boolean hasOneValue(KeyPath path) {
    return constant.containsAll(path.restrictedColumns())
        && path.restrictedColumns().stream().noneMatch(Column::nullable);
  }

  boolean isDescending() {
    return !sortKeys.isEmpty() && !sortKeys.get(0).isAscending();
  }

  /** Returns whether a predicate may reject many of the rows that a path reads. */
  boolean hasResidual(KeyPath path) {
    Set<Column> restricted = path.restrictedColumns();
    return !filters.stream()
        .allMatch(
            filter ->
                filter.consistsOf(
                    each ->
                        each.function() == ScalarFunction.IS_NOT_NULL
                            || restricted.contains(each.column())));
  }
}

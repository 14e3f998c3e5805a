package io.arrowraft.spark.planner.join;

import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.planner.scan.TikvScan;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.IsNotNull;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.types.TimestampNTZType;
import org.apache.spark.sql.types.TimestampType;

/** Estimates the number of rows that each operator of a pipeline returns. */
final class Cardinalities {
  /** The assumed selectivity of a condition that is not on a table's columns. */
  private static final double DEFAULT_SELECTIVITY = 1.0 / 3;

  /** The assumed fraction of groups that passes a pushed {@code HAVING}. */
  private static final double HAVING_SELECTIVITY = 0.1;

  /** The assumed number of rows per group if a key has no statistics. */
  private static final int ROWS_PER_GROUP = 10;

  /** The assumed size of a plan without scans, if Catalyst knows no limit. */
  private static final double ROWS_WITHOUT_SCANS = 1_000;

  private Cardinalities() {}

  /**
   * Estimates a scan. A pushed aggregation below a join usually groups by the join's keys, which
   * have many values: {@code JOIN (SELECT order_id, SUM(price) FROM items GROUP BY order_id)}.
   */
  static double ofScan(TikvScan scan, PlanScope scope) {
    long assumedGroups = Math.max(1, scan.estimateRowsRead() / ROWS_PER_GROUP);
    long rows =
        scope.isBelowJoin(scan)
            ? scan.estimateRowsSent(assumedGroups)
            : ofUnjoinedScan(scan, assumedGroups);
    double selectivity = scan.joinSide().filtersGroups() ? HAVING_SELECTIVITY : 1;
    return Math.max(1, rows * selectivity);
  }

  /**
   * A key without statistics is not assumed to divide groups that are already small, as in {@code
   * GROUP BY session, DATE(created_at)}.
   */
  private static long ofUnjoinedScan(TikvScan scan, long assumedGroups) {
    long ofKnownKeys = scan.estimateRowsSent(1);
    return Math.min(
        scan.estimateRowsSent(TikvScan.UNKNOWN_GROUPS), Math.max(ofKnownKeys, assumedGroups));
  }

  /**
   * Estimates the domain of a function of one column. {@code id + 1} has that of the column, but a
   * function of a timestamp, such as {@code DATE(created_at)}, is assumed to be a period of a
   * report.
   */
  static ColumnDomain ofFunction(Expression value, Attribute column, ColumnDomain domain) {
    boolean ofTimestamp =
        column.dataType() instanceof TimestampType || column.dataType() instanceof TimestampNTZType;
    if (!ofTimestamp || value instanceof Attribute) {
      return domain;
    }
    double periods =
        Math.min(TikvScan.UNKNOWN_GROUPS, domain.distinctValues().orElse(domain.tableRows()));
    return new ColumnDomain(OptionalDouble.of(periods), domain.tableRows());
  }

  /**
   * Estimates a node that the host runs, such as a window or a union, as the size of its input.
   *
   * @param input empty if the input is not a pipeline, in which case all scans below the node count
   */
  static double ofHostPlan(LogicalPlan node, Optional<PlannedRows> input, PlanScope scope) {
    double rows = input.map(PlannedRows::estimatedRows).orElseGet(() -> ofScansBelow(node, scope));
    if (node instanceof Filter) {
      rows *= DEFAULT_SELECTIVITY;
    }
    if (node.maxRows().isDefined()) {
      rows = Math.min(rows, ((Long) node.maxRows().get()).doubleValue());
    }
    return Math.max(1, rows);
  }

  private static double ofScansBelow(LogicalPlan node, PlanScope scope) {
    List<TikvScan> scans = ScanRelations.scansOf(node);
    return scans.isEmpty()
        ? ROWS_WITHOUT_SCANS
        : scans.stream().mapToDouble(scan -> ofScan(scan, scope)).sum();
  }

  /**
   * Estimates a filter. Catalyst adds {@code IS NOT NULL} for every join key, and it rarely removes
   * a row.
   */
  static double ofFilter(PlannedRows input, List<Expression> conditions) {
    boolean onlyRejectsNulls = conditions.stream().allMatch(IsNotNull.class::isInstance);
    return input.estimatedRows() * (onlyRejectsNulls ? 1 : DEFAULT_SELECTIVITY);
  }

  /**
   * Estimates {@code GROUP BY city, status} as the number of cities times the number of statuses.
   * Keys without statistics only raise the estimate to the assumed number of groups.
   */
  static double ofGroups(PlannedRows input, List<Expression> keys) {
    double combinations = 1;
    double assumedGroups = 1;
    for (Expression key : keys) {
      OptionalDouble distinctValues = input.domainOf(key).distinctValues();
      combinations *= distinctValues.orElse(1);
      if (distinctValues.isEmpty()) {
        assumedGroups = input.estimatedRows() / ROWS_PER_GROUP;
      }
    }
    return Math.max(1, Math.min(input.estimatedRows(), Math.max(combinations, assumedGroups)));
  }

  /**
   * Estimates a join. {@code LEFT JOIN} returns each probe row at least once, and {@code EXISTS} at
   * most once. {@code NOT EXISTS} is assumed to find some rows even if all seem to have a match.
   */
  static double ofJoin(HashJoin join) {
    double probeRows = join.probe().estimatedRows();
    double selectivity = join.residuals().isEmpty() ? 1 : DEFAULT_SELECTIVITY;
    double pairs = ofMatchingPairs(join.probe(), join.build(), join.keys()) * selectivity;
    double rows =
        switch (join.type()) {
          case INNER -> pairs;
          case LEFT -> Math.max(probeRows, pairs);
          case SEMI -> Math.min(probeRows, pairs);
          case ANTI, NULL_AWARE_ANTI ->
              Math.max(probeRows - pairs, probeRows * DEFAULT_SELECTIVITY);
        };
    return Math.max(1, rows);
  }

  /**
   * Estimates the pairs of rows with equal keys, as the product of the inputs divided by the number
   * of key values (Selinger et al., SIGMOD 1979). 80,000 orders and 50 of 5,000 customers give 800
   * pairs.
   *
   * <p>Several keys are rarely independent: {@code ON sale.item = stock.item AND sale.shop =
   * stock.shop} has no more combinations than the smaller table has rows.
   */
  static double ofMatchingPairs(PlannedRows left, PlannedRows right, List<EquivalentKeys> keys) {
    double combinations = 1;
    double mostValuesOfOneKey = 1;
    double smallerTableRows = 1;
    for (EquivalentKeys equivalent : keys) {
      double values = keyValues(left, right, equivalent);
      combinations *= values;
      mostValuesOfOneKey = Math.max(mostValuesOfOneKey, values);
      double leftTableRows = equivalent.keyIn(left).domain().tableRows();
      double rightTableRows = equivalent.keyIn(right).domain().tableRows();
      smallerTableRows = Math.max(smallerTableRows, Math.min(leftTableRows, rightTableRows));
    }
    double distinctKeys = Math.max(mostValuesOfOneKey, Math.min(combinations, smallerTableRows));
    return left.estimatedRows() * right.estimatedRows() / distinctKeys;
  }

  /**
   * Returns the number of values over which the keys of both inputs are spread. An input has no
   * more values than rows, but filters do not shrink the domain that both tables have in common.
   */
  private static double keyValues(PlannedRows left, PlannedRows right, EquivalentKeys equivalent) {
    double inLeftTable = equivalent.distinctValues(equivalent.keyIn(left));
    double inRightTable = equivalent.distinctValues(equivalent.keyIn(right));
    double inLeftInput = Math.min(left.estimatedRows(), inLeftTable);
    double inRightInput = Math.min(right.estimatedRows(), inRightTable);
    return Math.max(Math.min(inLeftTable, inRightTable), Math.max(inLeftInput, inRightInput));
  }
}

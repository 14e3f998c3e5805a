package io.arrowraft.spark.planner.scan;

import io.arrowraft.coprocessor.plan.KeySet;
import io.arrowraft.table.TableSchema;
import java.util.Optional;

/**
 * A scan as one side of a join. Decides whether it is worthwhile for the scan to supply join keys
 * or to be filtered by them.
 */
public final class JoinSide {
  /**
   * An unfiltered table that is this many times smaller than another is assumed to match only some
   * of its keys.
   */
  private static final int MUCH_SMALLER = 64;

  private final RuntimeFilteredBatch batch;
  private final ScanSpec spec;

  JoinSide(RuntimeFilteredBatch batch) {
    this.batch = batch;
    this.spec = batch.unfiltered().spec();
  }

  /**
   * Maps the index of an output column to the column's position in the table. Returns empty if the
   * column can neither supply join keys nor be filtered by them.
   */
  public Optional<Integer> keyPosition(int index) {
    return spec.joinKeyPositionOf(index)
        .filter(
            position ->
                isAllowed() && KeySet.supportsType(spec.schema().columns().get(position).type()));
  }

  private boolean isAllowed() {
    return spec.options().pushFilters()
        && spec.options().pushJoinKeys()
        && !spec.hasLimitOrOffset()
        && !spec.hasFixedTasks();
  }

  /** Returns the estimated number of rows that the stores read. */
  public long rows() {
    return batch.unfiltered().rowsInRanges();
  }

  /** Returns whether the scan's own filters or its join filters drop rows. */
  public boolean isSelective() {
    return spec.isSelective() || filtersGroups() || !batch.filters().isEmpty();
  }

  /** Returns whether the stores apply HAVING, which usually leaves few of the rows they read. */
  public boolean filtersGroups() {
    return spec.having().isPresent();
  }

  public boolean isWorthFiltering() {
    return isAllowed() && rows() >= spec.options().joinKeysRowsMin();
  }

  /**
   * Returns whether the scan accepts keys from Spark's dynamic pruning. An aggregating scan does
   * not, because Spark filters by column name and the scan's output columns are not table columns.
   * Spark checks every scan, so the size test uses only the reported region sizes, where 0 means
   * unknown.
   */
  public boolean acceptsBroadcastKeys() {
    long atMost = batch.unfiltered().plan().estimatedKeys();
    return isAllowed()
        && spec.aggregates().isEmpty()
        && (atMost == 0 || atMost >= spec.options().joinKeysRowsMin());
  }

  /**
   * Returns whether an extra read of this scan's key column is worthwhile in order to filter a
   * column of a larger scan.
   */
  public boolean isWorthSendingTo(JoinSide target, int position) {
    TableSchema table = target.spec.schema();
    boolean choosesKeys =
        table.keyColumns().indexOf(table.columns().get(position)) == 0
            && rows() <= Math.min(KeySet.KEYS_MAX, target.rows() / MUCH_SMALLER);
    return (isSelective() || choosesKeys)
        && batch.unfiltered().plan().regions() <= DriverRead.REGIONS_MAX
        && mayBeFew();
  }

  /**
   * Returns whether the scan may produce few enough keys for a join filter. Errs toward true,
   * because estimates are rough and ignore this scan's own join filters.
   */
  private boolean mayBeFew() {
    return !batch.filters().isEmpty()
        || filtersGroups()
        || batch.unfiltered().statistics().numRows().orElse(0) <= 2L * KeySet.KEYS_MAX;
  }

  public JoinKeySource keys(int position) {
    return new JoinKeySource(batch, position);
  }
}

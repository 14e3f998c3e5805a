package io.arrowraft.dashboard.stores;

import io.arrowraft.catalog.label.KeyLabel;
import io.arrowraft.dashboard.load.LoadInterval;
import io.arrowraft.dashboard.page.Paged;
import io.arrowraft.dashboard.source.Observed;
import java.util.List;

/**
 * The view of the Stores page.
 *
 * @param operators the running operators
 * @param finished the most recently finished operators
 */
public record StoresView(
    List<StoreRow> stores, Paged<OperatorRow> operators, List<OperatorRow> finished) {
  /**
   * A store.
   *
   * @param load null until it has been sampled
   * @param staleness applies to {@code load}; null if it is current
   */
  public record StoreRow(
      long id,
      String address,
      List<String> labels,
      String state,
      long silenceMillis,
      int regions,
      int leaders,
      int learners,
      long capacityBytes,
      long availableBytes,
      boolean lowOnSpace,
      LoadInterval.Load load,
      Observed.Staleness staleness) {}

  /**
   * An operator.
   *
   * @param range null if the region no longer exists
   * @param why the reason for which the operator was created
   * @param step the current step, or the reason why the operator ended
   */
  public record OperatorRow(
      long regionId,
      KeyLabel range,
      String name,
      String why,
      String status,
      String step,
      int stepsDone,
      int steps,
      long elapsedMillis) {}
}

package io.arrowraft.pd.store;

import io.arrowraft.pd.placement.Located;
import io.arrowraft.proto.metapb.NodeState;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreLabel;
import io.arrowraft.proto.metapb.StoreState;
import io.arrowraft.proto.pdpb.StoreStats;
import java.time.Duration;

/**
 * A store at one moment.
 *
 * @param stats its last heartbeat; empty before the first
 * @param silence time since it was last heard of
 * @param running time since it last started; {@link #LONG_AGO} if that was before the placement
 *     driver's present leader began to lead
 */
public record StoreStatus(Store meta, StoreStats stats, Duration silence, Duration running)
    implements Located {
  static final Duration LONG_AGO = Duration.ofNanos(Long.MAX_VALUE);

  @Override
  public long id() {
    return meta.getId();
  }

  /** Whether the store belongs to the cluster and is not being emptied. */
  public boolean isUp() {
    return meta.getState() == StoreState.Up
        && meta.getNodeState() != NodeState.Removing
        && meta.getNodeState() != NodeState.Removed;
  }

  /** Whether the store has not been given up for good. */
  public boolean isPresent() {
    return meta.getState() != StoreState.Tombstone;
  }

  /** Whether the store has been heard of lately. */
  public boolean heardWithin(Duration bound) {
    return silence.compareTo(bound) <= 0;
  }

  @Override
  public String label(String key) {
    for (StoreLabel label : meta.getLabelsList()) {
      if (label.getKey().equalsIgnoreCase(key)) {
        return label.getValue();
      }
    }
    return "";
  }
}

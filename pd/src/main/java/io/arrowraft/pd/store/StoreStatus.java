package io.arrowraft.pd.store;

import io.arrowraft.pd.placement.LabeledStore;
import io.arrowraft.proto.metapb.NodeState;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreLabel;
import io.arrowraft.proto.metapb.StoreState;
import io.arrowraft.proto.pdpb.StoreStats;
import java.time.Duration;

/**
 * A point-in-time status of a store.
 *
 * @param stats statistics from its last heartbeat; empty before the first
 * @param silence time since its last heartbeat or registration
 * @param running time since it last started; {@link #LONG_AGO} if that was before the current
 *     placement driver leader was elected
 */
public record StoreStatus(Store meta, StoreStats stats, Duration silence, Duration running)
    implements LabeledStore {
  static final Duration LONG_AGO = Duration.ofNanos(Long.MAX_VALUE);

  @Override
  public long id() {
    return meta.getId();
  }

  /** Returns whether the store is part of the cluster and is not being drained. */
  public boolean isUp() {
    return meta.getState() == StoreState.Up
        && meta.getNodeState() != NodeState.Removing
        && meta.getNodeState() != NodeState.Removed;
  }

  /** Returns whether the store is meant to hold leaders, even if it is unavailable at present. */
  public boolean canHoldLeaders() {
    return isUp() && !isColumnar();
  }

  /** Returns whether the store is not a tombstone. */
  public boolean isPresent() {
    return meta.getState() != StoreState.Tombstone;
  }

  /** Returns whether the store was last seen within {@code timeout}. */
  public boolean seenWithin(Duration timeout) {
    return silence.compareTo(timeout) <= 0;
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

  /** Returns whether a store restricts clients to their grants. */
  public static boolean enforcesGrants(Store store) {
    return store.getEnforcesGrants() && store.getState() != StoreState.Tombstone;
  }
}

package io.arrowraft.pd.client;

import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreState;

/**
 * The placement driver's view of a store.
 *
 * @param meta id, addresses, state and labels
 */
public record StoreInfo(Store meta) {
  public long id() {
    return meta.getId();
  }

  /** Returns the {@code host:port} that clients connect to. */
  public String address() {
    return meta.getAddress();
  }

  /** Returns the {@code host:port} that other stores connect to. */
  public String peerAddress() {
    return meta.getPeerAddress().isEmpty() ? meta.getAddress() : meta.getPeerAddress();
  }

  /** Returns whether the store has the {@link ColumnarLabel}. */
  public boolean isColumnar() {
    return meta.getLabelsList().stream()
        .anyMatch(label -> ColumnarLabel.is(label.getKey(), label.getValue()));
  }

  /** Returns whether the store has been permanently removed. */
  public boolean isTombstone() {
    return meta.getState() == StoreState.Tombstone;
  }
}

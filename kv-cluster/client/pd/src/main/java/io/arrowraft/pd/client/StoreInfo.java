package io.arrowraft.pd.client;

import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreState;
import java.util.Map;
import java.util.TreeMap;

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

  public Map<String, String> labels() {
    Map<String, String> labels = new TreeMap<>();
    meta.getLabelsList().forEach(label -> labels.put(label.getKey(), label.getValue()));
    return labels;
  }

  /** Returns whether the store has the {@link ColumnarLabel}. */
  public boolean isColumnar() {
    return ColumnarLabel.isIn(labels());
  }

  /** Returns whether the store has been permanently removed. */
  public boolean isTombstone() {
    return meta.getState() == StoreState.Tombstone;
  }
}

package io.arrowraft.pd.etcd;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.mvccpb.Event;
import io.arrowraft.proto.mvccpb.KeyValue;

/**
 * The state of a key at one revision.
 *
 * @param pair the key-value pair; for a deletion, only the key and revision are set
 * @param order position among the changes of the revision
 */
public record Version(KeyValue pair, boolean deleted, int order) {
  /** Approximate memory overhead of a version in addition to its key and value. */
  private static final long OVERHEAD_BYTES = 200L;

  ByteString key() {
    return pair.getKey();
  }

  public long revision() {
    return pair.getModRevision();
  }

  long bytes() {
    return OVERHEAD_BYTES + pair.getKey().size() + pair.getValue().size();
  }

  /** Returns the watch event for this version, without the previous value. */
  public Event.Builder event() {
    return Event.newBuilder()
        .setType(deleted ? Event.EventType.DELETE : Event.EventType.PUT)
        .setKv(pair);
  }
}

package io.arrowraft.pd.client;

import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import java.util.List;
import java.util.Optional;

/**
 * The placement driver's view of a region.
 *
 * @param meta range, epoch and peers
 * @param leader the leader; empty if the placement driver has not received a heartbeat from one
 */
public record PdRegion(Region meta, Optional<Peer> leader) {

  /**
   * Creates an instance from response fields. The protocol represents an unknown leader as an empty
   * message.
   */
  static PdRegion of(Region meta, Peer leader) {
    return new PdRegion(meta, leader.getId() == 0 ? Optional.empty() : Optional.of(leader));
  }

  public long id() {
    return meta.getId();
  }

  /** Returns the start key, inclusive. */
  public Bytes startKey() {
    return Bytes.wrap(meta.getStartKey().toByteArray());
  }

  /**
   * Returns the end key, exclusive. Empty means that the region extends to the end of the key
   * space.
   */
  public Bytes endKey() {
    return Bytes.wrap(meta.getEndKey().toByteArray());
  }

  /** Returns all replicas. */
  public List<Peer> peers() {
    return meta.getPeersList();
  }

  /** Returns the peer to try first: the leader, or the first peer if the leader is unknown. */
  public Optional<Peer> leaderOrFirst() {
    return leader.or(() -> peers().stream().findFirst());
  }

  static com.google.protobuf.ByteString wire(Bytes key) {
    return UnsafeByteOperations.unsafeWrap(key.unsafeArray());
  }
}

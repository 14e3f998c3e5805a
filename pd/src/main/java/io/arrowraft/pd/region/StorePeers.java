package io.arrowraft.pd.region;

import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The peers on one store: region ids grouped by peer role, and their total sizes. */
public final class StorePeers {
  /** Represents a store without peers. */
  static final StorePeers EMPTY = new StorePeers();

  /** The role of a peer in its region. */
  public enum Kind {
    LEADER,
    FOLLOWER,
    LEARNER
  }

  private final IdSet leaders = new IdSet();
  private final IdSet followers = new IdSet();
  private final IdSet learners = new IdSet();
  private final IdSet pending = new IdSet();
  private long mib;
  private long leaderMib;

  StorePeers() {}

  void add(RegionInfo region, Peer peer) {
    Kind kind = kindOf(region, peer);
    if (set(kind).add(region.id())) {
      mib += region.mib();
      leaderMib += kind == Kind.LEADER ? region.mib() : 0;
    }
    for (Peer behind : region.pending()) {
      if (behind.getId() == peer.getId()) {
        pending.add(region.id());
      }
    }
  }

  void remove(RegionInfo region, Peer peer) {
    Kind kind = kindOf(region, peer);
    if (set(kind).remove(region.id())) {
      mib -= region.mib();
      leaderMib -= kind == Kind.LEADER ? region.mib() : 0;
    }
    pending.remove(region.id());
  }

  /** Returns the number of peers on the store, of any role. */
  public int regions() {
    return leaders.size() + followers.size() + learners.size();
  }

  public int leaders() {
    return leaders.size();
  }

  /** Returns the number of peers that are still catching up on the log or a snapshot. */
  public int pending() {
    return pending.size();
  }

  /** Returns the total size of all peers in MiB, counting each as at least 1 MiB. */
  public long mib() {
    return mib;
  }

  public long leaderMib() {
    return leaderMib;
  }

  public int count(Kind kind) {
    return set(kind).size();
  }

  /**
   * Returns the region id at index {@code place} among this store's peers of the given role. The
   * index must be below {@link #count}. Any region heartbeat may change the order.
   */
  public long at(Kind kind, int place) {
    return set(kind).at(place);
  }

  /** Returns the ids of all regions that have a peer on the store. */
  public LongStream regionIds() {
    return Stream.of(leaders, followers, learners)
        .flatMapToLong(ids -> IntStream.range(0, ids.size()).mapToLong(ids::at));
  }

  /** Returns a random region whose peer on this store has the given role. */
  public OptionalLong pick(Kind kind, RandomGenerator random) {
    IdSet ids = set(kind);
    return ids.size() == 0 ? OptionalLong.empty() : OptionalLong.of(ids.pick(random));
  }

  /** Returns a random region whose peer on this store is pending. */
  public OptionalLong pickPending(RandomGenerator random) {
    return pending.size() == 0 ? OptionalLong.empty() : OptionalLong.of(pending.pick(random));
  }

  private IdSet set(Kind kind) {
    return switch (kind) {
      case LEADER -> leaders;
      case FOLLOWER -> followers;
      case LEARNER -> learners;
    };
  }

  private static Kind kindOf(RegionInfo region, Peer peer) {
    if (region.isLeader(peer)) {
      return Kind.LEADER;
    }
    return peer.getRole() == PeerRole.Learner ? Kind.LEARNER : Kind.FOLLOWER;
  }
}

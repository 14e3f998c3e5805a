package io.arrowraft.server.peer;

import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.raft.CommittedEntry;
import io.arrowraft.raft.DropReason;
import io.arrowraft.raft.GroupMember;
import io.arrowraft.raft.GroupRole;
import io.arrowraft.raft.StateMachine;
import io.arrowraft.raft.core.Message;
import io.arrowraft.raft.core.RaftSnapshot;
import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.raft.transport.SnapshotSource;
import io.arrowraft.runtime.LruCache;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.UndeterminedResultException;
import io.arrowraft.server.replica.Proposal;
import io.arrowraft.server.snapshot.SnapshotTransfers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Adapts a replica to the state machine interface of its Raft group. It also filters incoming
 * messages, so that messages for a different peer id never reach the group.
 */
final class RegionStateMachine implements StateMachine<Proposal>, GroupMember {
  /** Maximum number of remembered senders that are not in the replica's known peer list. */
  private static final int SENDERS_MAX = 16;

  private final RegionPeer peer;
  private final Consumer<RaftEnvelope> unknownReplica;
  private final SnapshotTransfers snapshots;
  private final HibernatingPeers hibernation;
  private final LruCache<Long, Long> storeOfSender = LruCache.ofEntries(SENDERS_MAX);

  /**
   * Cached result of {@link #envelope}: the encoded form of the configuration version in {@code
   * markedConfVersion}.
   */
  private Bytes mark = Bytes.EMPTY;

  private long markedConfVersion;

  RegionStateMachine(
      RegionPeer peer,
      Consumer<RaftEnvelope> unknownReplica,
      SnapshotTransfers snapshots,
      HibernatingPeers hibernation) {
    this.hibernation = hibernation;
    this.peer = peer;
    this.unknownReplica = unknownReplica;
    this.snapshots = snapshots;
  }

  // Messages.

  @Override
  public void tick() {
    peer.guard(peer.group()::tick);
  }

  @Override
  public void reportUnreachable(long unreachable) {
    peer.guard(() -> peer.group().reportUnreachable(unreachable));
  }

  @Override
  public void suspect(long store) {
    peer.guard(() -> peer.group().suspect(store));
  }

  @Override
  public Optional<byte[]> blocksRead(byte[] question) {
    return peer.context().readGuard().check(question);
  }

  @Override
  public void hibernationChanged(boolean hibernating) {
    hibernation.changed(peer, hibernating);
  }

  @Override
  public void receive(RaftEnvelope envelope) {
    Message message = envelope.message();
    if (message.to() != peer.peerId()) {
      if (message.to() > peer.peerId()) {
        unknownReplica.accept(envelope);
      }
      return;
    }
    if (peer.peerById(message.from()).isEmpty()) {
      storeOfSender.put(message.from(), envelope.fromStore());
    }
    if (peer.region() == null && envelope.owner().length() == Long.BYTES) {
      peer.onInvited(ByteBuffer.wrap(envelope.owner().unsafeArray()).getLong());
    }
    if (message instanceof Message.InstallSnapshot install
        && !snapshots.admits(peer, install.snapshot())) {
      // Drop a snapshot message whose content is unavailable; it would leave the replica without
      // data.
      return;
    }
    peer.guard(() -> peer.group().receive(envelope));
  }

  @Override
  public long storeOf(long other) {
    return peer.peerById(other)
        .map(known -> known.getStoreId())
        .orElseGet(() -> Objects.requireNonNullElse(storeOfSender.get(other), 0L));
  }

  /**
   * Returns the configuration version to attach to outgoing messages. The recipient is a member of
   * that configuration, and may not know any configuration yet.
   */
  @Override
  public Bytes envelope() {
    Region region = peer.region();
    if (region != null && region.getRegionEpoch().getConfVer() != markedConfVersion) {
      markedConfVersion = region.getRegionEpoch().getConfVer();
      mark = Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(markedConfVersion).array());
    }
    return mark;
  }

  // Callbacks from the Raft group.

  @Override
  public void apply(List<CommittedEntry<Proposal>> entries) {
    peer.pipeline().committed(entries);
  }

  @Override
  public void dropped(Proposal proposal, DropReason reason) {
    proposal
        .done()
        .completeExceptionally(
            switch (reason) {
              case SUPERSEDED ->
                  RegionErrors.staleCommand("the entry was overwritten by another leader");
              case UNKNOWN -> unknown("its log entry was superseded by a snapshot");
              case CLOSED -> unknown("the replica was closed");
            });
  }

  private UndeterminedResultException unknown(String reason) {
    return new UndeterminedResultException(
        peer.regionId(),
        "The outcome of the write to region " + peer.regionId() + " is unknown: " + reason);
  }

  @Override
  public void roleChanged(GroupRole role) {
    peer.onRole(role);
  }

  @Override
  public Optional<RaftSnapshot> snapshot(long to, long indexMin) {
    return snapshots.freeze(peer, indexMin);
  }

  @Override
  public SnapshotSource open(RaftSnapshot snapshot) {
    return snapshots.open(peer, snapshot);
  }

  @Override
  public void install(RaftSnapshot snapshot, Runnable installed) {
    snapshots.install(peer, snapshot, installed);
  }
}

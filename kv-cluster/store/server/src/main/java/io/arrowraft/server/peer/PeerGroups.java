package io.arrowraft.server.peer;

import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.ApplyState;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.raft.GroupServices;
import io.arrowraft.raft.GroupStart;
import io.arrowraft.raft.MultiRaft;
import io.arrowraft.raft.RaftGroup;
import io.arrowraft.raft.RaftGroupConfig;
import io.arrowraft.raft.RaftMeters;
import io.arrowraft.raft.StoreFailureDetector;
import io.arrowraft.raft.core.Membership;
import io.arrowraft.raft.core.Message;
import io.arrowraft.raft.log.GroupLogState;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.raft.transport.BatchingTransport;
import io.arrowraft.raft.transport.PeerTransport;
import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.raft.transport.RaftReceiver;
import io.arrowraft.raft.transport.SnapshotSink;
import io.arrowraft.raft.transport.UnreachablePeerListener;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.server.replica.PeerChanges;
import io.arrowraft.server.replica.Proposal;
import io.arrowraft.server.snapshot.SnapshotTransfers;
import io.arrowraft.storage.engine.CorruptDataException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Owns the Raft groups of a store's replicas and routes incoming Raft messages to them. */
final class PeerGroups implements RaftReceiver {
  private final PeerContext context;
  private final Consumer<RaftEnvelope> unknownReplica;
  private final RaftGroupConfig config;
  private final MultiRaft multiRaft;
  private final LogStore logs;
  private final PeerTransport transport;
  private final PeerTransport durableTransport;
  private final RaftMeters meters;
  private final StoreFailureDetector beats;
  private final HibernatingPeers hibernation;

  /** Snapshot transfers by loop name. */
  private final Map<String, SnapshotTransfers> traffic = new LinkedHashMap<>();

  /** Transports by loop name. */
  private final Map<String, PeerTransport> transports = new LinkedHashMap<>();

  /**
   * Creates an empty set of groups.
   *
   * @param unknownReplica handles messages for replicas that are not on this store
   * @param connect creates the transport to other stores, given the callback for undeliverable
   *     messages
   */
  PeerGroups(
      PeerContext context,
      RegionFeatures features,
      Consumer<RaftEnvelope> unknownReplica,
      RaftGroupConfig config,
      LogStore logs,
      Function<UnreachablePeerListener, PeerTransport> connect) {
    this.context = context;
    this.unknownReplica = unknownReplica;
    this.config = config;
    this.multiRaft =
        new MultiRaft(
            MultiRaft.Config.defaults(config.tickInterval()),
            context.regionLoops(),
            unknownReplica::accept);
    this.logs = logs;
    this.transport = connect.apply(multiRaft::unreachable);
    this.durableTransport = BatchingTransport.of(logs, transport);
    this.meters = new RaftMeters(context.environment().meters());
    this.beats =
        new StoreFailureDetector(
            StoreFailureDetector.Beat.of(
                context.storeId(), context.environment().time().wallMillis(), config),
            context.regionLoops().get(0),
            transport,
            multiRaft::suspect);
    this.hibernation = new HibernatingPeers(context, multiRaft, beats);
    for (EventLoop loop : context.regionLoops()) {
      long firstId =
          context.environment().random().generator("snapshots-" + loop.name()).nextLong();
      traffic.put(
          loop.name(),
          new SnapshotTransfers(
              context, features.snapshotRanges(), features.snapshotBudget(), firstId));
      transports.put(loop.name(), BatchingTransport.of(loop, transport));
    }
  }

  /**
   * Opens the Raft group of a replica. If the replica has no log, one is created at its applied
   * index, preserving any existing term and vote. Must be called on the region's event loop.
   *
   * @param ranBefore whether the replica ran before a restart, and may therefore have acknowledged
   *     a leader
   */
  void open(RegionPeer peer, ApplyState applied, boolean ranBefore) {
    Region region = peer.region();
    GroupStart start =
        new GroupStart(
            peer.regionId(),
            peer.peerId(),
            region == null ? Membership.EMPTY : PeerChanges.membership(region),
            applied.getAppliedIndex(),
            applied.getAppliedTerm(),
            region == null ? GroupLogState.EMPTY : GroupLogState.BOOTSTRAP,
            ranBefore);
    GroupServices services =
        new GroupServices(
            peer.loop(),
            context.environment().time(),
            context.environment().random().generator("raft-" + peer.regionId()),
            logs,
            transports.get(peer.loop().name()),
            durableTransport,
            context.storeId(),
            meters);
    RegionStateMachine owner =
        new RegionStateMachine(peer, unknownReplica, trafficOf(peer), hibernation);
    Optional<RaftGroup<Proposal>> group = openIfHealthy(peer, start, services, owner);
    peer.start(
        group.orElseGet(
            () ->
                new RaftGroup<>(
                    config,
                    GroupStart.uninitialized(peer.regionId(), peer.peerId()),
                    services.withLogs(new AbandonedLog(logs)),
                    owner)));
    multiRaft.add(peer.regionId(), owner);
    hibernation.opened(peer);
    if (group.isEmpty()) {
      peer.lifecycle().onCorrupt();
    }
  }

  /**
   * Opens the group, or returns empty if the replica is corrupt. A replica with an unreadable log
   * may have lost a vote or an acknowledged entry, and must never respond under its peer id again.
   */
  private Optional<RaftGroup<Proposal>> openIfHealthy(
      RegionPeer peer, GroupStart start, GroupServices services, RegionStateMachine owner) {
    if (context.corruptReplicas().loadMarker(peer.regionId(), peer.peerId())) {
      return Optional.empty();
    }
    try {
      return Optional.of(new RaftGroup<>(config, start, services, owner));
    } catch (CorruptDataException unreadable) {
      if (!CorruptReplicas.isOfOneReplica(unreadable)) {
        throw unreadable;
      }
      context
          .corruptReplicas()
          .markCorrupt(peer.regionId(), peer.peerId(), unreadable.getMessage());
      return Optional.empty();
    }
  }

  /** Removes a replica's group from its event loop. Must be called on that loop. */
  void remove(RegionPeer peer) {
    multiRaft.remove(peer.regionId());
    hibernation.closed(peer);
    trafficOf(peer).forget(peer.regionId());
  }

  @Override
  public void receive(RaftEnvelope envelope) {
    if (envelope.groupId() == StoreFailureDetector.GROUP_ID) {
      beats.receive(envelope);
    } else {
      multiRaft.receive(envelope);
    }
  }

  /** Starts the Raft ticks and the monitoring of stores for hibernating groups. */
  void start() {
    multiRaft.start();
    beats.start();
  }

  void stop() {
    beats.close();
    multiRaft.close();
  }

  HibernatingPeers hibernation() {
    return hibernation;
  }

  @Override
  public Optional<SnapshotSink> receiveSnapshot(RaftEnvelope envelope) {
    return context
        .directory()
        .find(envelope.groupId())
        .flatMap(peer -> trafficOf(peer).receive(peer, envelope));
  }

  /**
   * Responds to a vote request addressed to a removed replica with the index and term of the
   * removal entry. The removed replica may have been the only one to learn that the removal was
   * committed, and the candidate would otherwise wait for its vote forever. May be called from any
   * thread.
   */
  void respondForRemoved(RaftEnvelope envelope, RegionState end) {
    Message request = envelope.message();
    if (request.to() != end.getPeerId() || end.getRemovedIndex() == 0) {
      return;
    }
    if (request instanceof Message.PreVoteRequest) {
      // Respond in the candidate's current term, so that it neither ignores the response nor steps
      // down.
      reply(
          envelope,
          new Message.PreVoteResponse(
              request.to(),
              request.from(),
              request.term() - 1,
              false,
              end.getRemovedIndex(),
              end.getRemovedTerm()));
    } else if (request instanceof Message.VoteRequest) {
      reply(
          envelope,
          new Message.VoteResponse(
              request.to(),
              request.from(),
              request.term(),
              false,
              end.getRemovedIndex(),
              end.getRemovedTerm()));
    }
  }

  private void reply(RaftEnvelope request, Message reply) {
    transport.send(
        new RaftEnvelope(
            request.groupId(), context.storeId(), request.fromStore(), reply, Bytes.EMPTY));
  }

  /** Runs the periodic check of a region loop's snapshot transfers. Must be called on that loop. */
  void sweepSnapshots(EventLoop loop) {
    traffic.get(loop.name()).sweep();
  }

  /** Closes a region loop's snapshot transfers. Must be called on that loop. */
  void closeSnapshots(EventLoop loop) {
    traffic.get(loop.name()).close();
  }

  private SnapshotTransfers trafficOf(RegionPeer peer) {
    return traffic.get(peer.loop().name());
  }
}

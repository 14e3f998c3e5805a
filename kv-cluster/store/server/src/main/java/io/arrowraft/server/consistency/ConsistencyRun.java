package io.arrowraft.server.consistency;

import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.replica.Replica;
import io.arrowraft.server.replica.ReplicaHost;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Collects the hashes of a region's replicas. Confined to the region's event loop. */
final class ConsistencyRun {
  private static final Duration PAUSE = Duration.ofMillis(200);

  private final ConsistencyChecks checks;
  private final ReplicaHost<?> host;
  private final Replica peer;
  private final long index;
  private final CompletableFuture<ConsistencyReport> result;
  private final Deadline deadline;
  private final Map<Peer, ReplicaHash> hashes = new LinkedHashMap<>();
  private int open;

  ConsistencyRun(
      ConsistencyChecks checks,
      ReplicaHost<?> host,
      Replica peer,
      long index,
      Duration timeout,
      CompletableFuture<ConsistencyReport> result) {
    this.checks = checks;
    this.host = host;
    this.peer = peer;
    this.index = index;
    this.result = result;
    this.deadline = Deadline.after(timeout, host.environment().time());
  }

  /** Starts collecting hashes. May be called from any thread. */
  void start() {
    peer.loop()
        .execute(
            () -> {
              if (peer.isServing()) {
                peer.region()
                    .getPeersList()
                    .forEach(each -> hashes.put(each, ReplicaHash.of(ReplicaHash.State.PENDING)));
              }
              requestHashes();
            });
  }

  private void requestHashes() {
    if (!peer.isServing() || !peer.isLeader()) {
      result.completeExceptionally(
          RegionErrors.notLeader(peer.regionId(), java.util.Optional.empty()));
      return;
    }
    List<Peer> pending =
        hashes.entrySet().stream()
            .filter(each -> each.getValue().state() == ReplicaHash.State.PENDING)
            .map(Map.Entry::getKey)
            .toList();
    if (pending.isEmpty() || deadline.isExpired(host.environment().time())) {
      decide();
      return;
    }
    open = pending.size();
    for (Peer each : pending) {
      Async.on(peer.loop(), checks.fetchHash(each, peer.regionId(), index))
          .whenComplete(
              (hash, failure) -> {
                if (failure == null) {
                  hashes.put(each, hash);
                }
                if (--open == 0) {
                  peer.loop().schedule(PAUSE, this::requestHashes);
                }
              });
    }
  }

  private void decide() {
    ConsistencyReport report = new ConsistencyReport(peer.regionId(), index, hashes, verdict());
    try {
      checks.conclude(peer, report);
      result.complete(report);
    } catch (RegionErrorException rejection) {
      result.completeExceptionally(rejection);
    }
  }

  private ConsistencyReport.Verdict verdict() {
    Long majority = ConsistencyReport.majorityOf(hashes);
    if (majority == null) {
      return ConsistencyReport.Verdict.UNDECIDED;
    }
    List<Peer> corrupt = ConsistencyReport.corruptPeers(hashes, majority);
    if (corrupt.isEmpty()) {
      return hashes.values().stream().allMatch(hash -> hash.state() == ReplicaHash.State.KNOWN)
          ? ConsistencyReport.Verdict.CONSISTENT
          : ConsistencyReport.Verdict.INCOMPLETE;
    }
    return corrupt.stream().anyMatch(each -> each.getId() == peer.peerId())
        ? ConsistencyReport.Verdict.LEADER_DAMAGED
        : ConsistencyReport.Verdict.MINORITY_DAMAGED;
  }
}

package io.arrowraft.server.replica;

import io.arrowraft.raft.RaftGroup;
import io.arrowraft.raft.ReadOutcome;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.ReadBlockedException;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Batches read index requests. Reads that arrive while the region's event loop is busy share one
 * request. Confined to the region's event loop.
 */
final class IndexReads {
  private final Replica peer;
  private List<CompletableFuture<Long>> pending = new ArrayList<>();

  IndexReads(Replica peer) {
    this.peer = peer;
  }

  /**
   * Completes {@code done} once this replica has applied the read index that the leader confirms.
   *
   * @param readDescription description of the read, which the leader checks against its in-memory
   *     locks, or empty to skip that check; a read with a description is not batched
   */
  void add(byte[] readDescription, CompletableFuture<Long> done) {
    if (readDescription.length > 0) {
      peer.group().readIndex(readDescription, outcome -> complete(done, outcome));
      return;
    }
    if (pending.isEmpty()) {
      peer.loop().execute(this::flush);
    }
    pending.add(done);
  }

  private void flush() {
    List<CompletableFuture<Long>> batch = pending;
    pending = new ArrayList<>();
    RaftGroup<Proposal> group = peer.group();
    group.readIndex(
        outcome -> {
          for (CompletableFuture<Long> done : batch) {
            complete(done, outcome);
          }
        });
  }

  private void complete(CompletableFuture<Long> done, ReadOutcome outcome) {
    if (outcome instanceof ReadOutcome.Ready ready) {
      done.complete(ready.index());
    } else if (outcome instanceof ReadOutcome.Blocked blocked) {
      done.completeExceptionally(new ReadBlockedException(peer.regionId(), blocked.conflict()));
    } else {
      done.completeExceptionally(errorOf(outcome));
    }
  }

  private RegionErrorException errorOf(ReadOutcome outcome) {
    if (outcome instanceof ReadOutcome.NoLeader noLeader) {
      return RegionErrors.notLeader(peer.regionId(), peer.peerById(noLeader.leaderPeer()));
    }
    if (outcome instanceof ReadOutcome.Overloaded) {
      return RegionErrors.serverIsBusy(
          BusyCause.QUEUE_FULL, "too many reads are waiting for a read index");
    }
    if (outcome instanceof ReadOutcome.Closed) {
      return RegionErrors.regionNotFound(peer.regionId());
    }
    return peer.isLeader()
        ? RegionErrors.readIndexNotReady(
            peer.regionId(), "no quorum confirmed the leadership in time")
        : RegionErrors.notLeader(peer.regionId(), Optional.empty());
  }
}

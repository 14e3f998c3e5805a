package io.arrowraft.server.peer;

import io.arrowraft.raft.core.RaftStatus;
import io.arrowraft.raft.core.TransferResult;
import io.arrowraft.server.replica.Replica;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

/** Transfers a region's leadership from the local replica to another voter. */
final class TransferLeadership {
  private TransferLeadership() {}

  /**
   * Starts a leader transfer to the most up-to-date active voter. Must be called on the region's
   * event loop.
   *
   * @return the successor's peer id, or 0 if this replica is not the leader or no voter can take
   *     over
   */
  static long begin(Replica peer) {
    return begin(peer, anyone -> true);
  }

  /** Like {@link #begin(Replica)}, but considers only the peer ids that {@code wanted} accepts. */
  static long begin(Replica peer, LongPredicate wanted) {
    long successor = successor(peer, wanted);
    return successor != 0 && peer.requests().handOver(() -> start(peer, successor)).getNow(true)
        ? successor
        : 0;
  }

  /**
   * Like {@link #begin(Replica, LongPredicate)}, but discards the in-memory locks instead of
   * writing them to a failing disk.
   */
  static long beginAtOnce(Replica peer, LongPredicate wanted) {
    long successor = successor(peer, wanted);
    return successor != 0 && start(peer, successor) ? successor : 0;
  }

  private static boolean start(Replica peer, long successor) {
    return peer.group().transferLeader(successor) instanceof TransferResult.Started;
  }

  private static long successor(Replica peer, LongPredicate wanted) {
    if (!peer.isServing() || !peer.isLeader()) {
      return 0;
    }
    RaftStatus status = peer.group().status();
    long successor = 0;
    long match = -1;
    for (RaftStatus.PeerStatus other : status.peers()) {
      boolean able =
          other.peer() != peer.peerId()
              && other.active()
              && status.membership().voters().contains(other.peer())
              && wanted.test(other.peer());
      if (able && other.match() > match) {
        successor = other.peer();
        match = other.match();
      }
    }
    return successor;
  }

  /** Starts a leader transfer to a specific voter and returns whether it started. */
  static boolean beginTo(Replica peer, long successor) {
    return begin(peer, id -> id == successor) != 0;
  }

  /**
   * Starts a leader transfer to a specific voter of the region with the given id. May be called
   * from any thread.
   *
   * @return whether the transfer has started
   */
  static CompletableFuture<Boolean> request(
      RegionDirectory directory, long regionId, long successor) {
    Optional<? extends Replica> led = directory.find(regionId);
    if (led.isEmpty()) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    Replica peer = led.get();
    peer.loop().execute(() -> begun.complete(beginTo(peer, successor)));
    return begun;
  }
}

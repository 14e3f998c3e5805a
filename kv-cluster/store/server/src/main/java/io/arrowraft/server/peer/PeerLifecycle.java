package io.arrowraft.server.peer;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.CommitMergeCommand;
import io.arrowraft.proto.store.DamagedReplica;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.server.merge.MergeSource;
import io.arrowraft.server.replica.Replica;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineException;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a replica when its store shuts down, it is removed from its region, its region is merged,
 * or it is corrupt. Methods run on the region's event loop unless noted otherwise.
 */
final class PeerLifecycle implements Replica.Lifecycle {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLifecycle.class);

  private final RegionPeer peer;
  private final PeerEvents events;

  /** Whether the replica is about to be destroyed. */
  private boolean leaving;

  private boolean closed;
  private boolean corrupt;

  /**
   * Whether deletion of the log has started. From then on, the region's log may belong to a newer
   * replica.
   */
  private boolean finished;

  PeerLifecycle(RegionPeer peer, PeerEvents events) {
    this.peer = peer;
    this.events = events;
  }

  @Override
  public boolean isLeaving() {
    return leaving;
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public boolean isCorrupt() {
    return corrupt;
  }

  @Override
  public boolean isFenced() {
    return peer.context().corruptReplicas().contains(peer.regionId())
        && RegionRecords.stopMarker(peer.context().engine(), peer.regionId(), peer.peerId())
            .filter(DamagedReplica::getFenced)
            .isPresent();
  }

  @Override
  public void close() {
    if (!closed) {
      closeRequests();
      if (peer.group() != null) {
        peer.group().close();
      }
      peer.applyLoop().execute(peer.pipeline()::close);
    }
  }

  @Override
  public CompletableFuture<Void> logWritesDrained() {
    return peer.group() == null ? CompletableFuture.completedFuture(null) : peer.group().drained();
  }

  private void closeRequests() {
    peer.publisher().announceLeadershipLost();
    closed = true;
    peer.publisher().withdrawView();
    peer.context().directory().setMerging(peer, false);
    peer.requests().close();
    events.closing(peer);
  }

  @Override
  public void destroy(Region last) {
    if (closed) {
      return;
    }
    if (isFenced()) {
      LOG.atInfo()
          .addKeyValue("region", peer.regionId())
          .log("Keeping a replica that is fenced until unsafe recovery removes it");
      return;
    }
    leaving = true;
    closeRequests();
    peer.group().close();
    peer.applyLoop()
        .execute(
            () -> {
              peer.pipeline().destroy(last);
              peer.loop().execute(this::finishDestroy);
            });
  }

  @Override
  public void finishDestroy() {
    if (finished) {
      return;
    }
    finished = true;
    leaving = true;
    if (!closed) {
      closeRequests();
    }
    peer.group().destroy(() -> events.destroyed(peer));
  }

  /**
   * Stops this replica as the source of a merge and applies its remaining entries. See {@link
   * RegionPeer#yieldTo}.
   */
  boolean yieldTo(CommitMergeCommand merge, LogStore logs, CompletableFuture<MergeSource> done) {
    if (closed || peer.region() == null) {
      return false;
    }
    LOG.atInfo()
        .addKeyValue("region", peer.regionId())
        .addKeyValue("applied", peer.appliedIndex())
        .addKeyValue("commit", merge.getCommit())
        .log("Stopping the source replica of a merge");
    closeRequests();
    peer.group().close();
    peer.pipeline().catchUp(merge, logs, done);
    return true;
  }

  @Override
  public void stopAsMerged() {
    leaving = true;
    close();
  }

  @Override
  public void onTombstoneWritten() {
    peer.applyLoop()
        .execute(
            () -> {
              peer.pipeline().onTombstoneWritten();
              peer.loop().execute(this::finishDestroy);
            });
  }

  @Override
  public void reportCorruption(String reason) {
    peer.context().corruptReplicas().report(peer, reason);
  }

  /**
   * Stops a corrupt replica. It no longer serves requests, votes or acknowledges entries, and waits
   * to be destroyed. The durable corruption marker is written before or immediately after this
   * call.
   */
  void onCorrupt() {
    if (closed || corrupt) {
      return;
    }
    corrupt = true;
    peer.publisher().announceLeadershipLost();
    peer.publisher().withdrawView();
    peer.requests().close();
    peer.group().wakeOthers();
    peer.group().close();
  }

  /**
   * Handles a failed task on the region's event loop. After corruption, for example of the log, the
   * replica must not vote or acknowledge entries again. After any other failure, it restarts from
   * its on-disk state.
   */
  void onFailure(RuntimeException failure) {
    if (failure instanceof CorruptDataException corruption
        && CorruptReplicas.isOfOneReplica(corruption)) {
      onCorrupt();
      peer.context().corruptReplicas().corruptionFound(peer, corruption);
    } else {
      restart(failure);
    }
  }

  /**
   * Handles a failed task on the apply loop. Also closes the pipeline, so that partially applied
   * work is not continued.
   */
  void onApplyFailure(RuntimeException failure) {
    if (failure instanceof CorruptDataException corruption
        && CorruptReplicas.isOfOneReplica(corruption)) {
      peer.pipeline().close();
      peer.context().corruptReplicas().corruptionFound(peer, corruption);
    } else {
      restart(failure);
      peer.pipeline().close();
    }
  }

  /**
   * Restarts the replica. An engine failure is rethrown instead, because it affects the whole
   * store.
   */
  private void restart(RuntimeException failure) {
    if (failure instanceof EngineException engineFailure) {
      throw engineFailure;
    }
    events.failed(peer, failure);
  }
}

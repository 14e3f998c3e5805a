package io.arrowraft.server.peer;

import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.NodeFailure;
import io.arrowraft.server.region.UnavailableReplica;
import io.arrowraft.server.region.UnavailableReplica.State;
import io.arrowraft.server.region.UnreadableEntryException;
import io.micrometer.core.instrument.Gauge;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts replicas in which a task failed unexpectedly, for example on a message or entry that the
 * code cannot handle. To the region's other replicas, this looks like a store restart; other
 * regions on the store are unaffected. A replica that fails repeatedly, because the cause is in its
 * log, is restarted with exponential backoff.
 */
final class FailedReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(FailedReplicas.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Maximum number of times that the backoff doubles. */
  private static final int DOUBLINGS_MAX = 6;

  private static final Duration STALLED_AFTER = Duration.ofMinutes(1);

  private final PeerContext context;
  private final EventLoop loop;
  private final Runnable recoverMissing;

  /** Number of failures by region id. Confined to the control loop. */
  private final Map<Long, Integer> times = new TreeMap<>();

  /** The failure of each replica that is closed and not yet reopened, by region. */
  private final Map<Long, RuntimeException> restarting = new ConcurrentSkipListMap<>();

  /**
   * Creates the failure handler.
   *
   * @param loop the control loop
   * @param recoverMissing starts the replicas that are on disk but not running
   */
  FailedReplicas(PeerContext context, EventLoop loop, Runnable recoverMissing) {
    this.context = context;
    this.loop = loop;
    this.recoverMissing = recoverMissing;
    for (State state : State.values()) {
      Gauge.builder(
              "arrowraft_store_unavailable_replicas",
              this,
              self -> self.unavailable().stream().filter(each -> each.state() == state).count())
          .tag("state", state.toString())
          .description(
              "Replicas that are not applying their Raft log, by state. GET /status lists them")
          .register(context.environment().meters());
    }
  }

  /**
   * Returns the replicas that are not applying their log, ordered by region id. May be called from
   * any thread.
   */
  List<UnavailableReplica> unavailable() {
    List<UnavailableReplica> found = new ArrayList<>();
    for (RegionPeer peer : context.directory().all()) {
      long id = peer.regionId();
      RuntimeException failure = restarting.get(id);
      Duration suspended = peer.pipeline().suspendedFor();
      if (context.corruptReplicas().contains(id)) {
        found.add(
            new UnavailableReplica(
                id, State.DAMAGED, "the replica is corrupt and is waiting to be replaced"));
      } else if (failure instanceof UnreadableEntryException) {
        found.add(new UnavailableReplica(id, State.STALLED, failure.getMessage()));
      } else if (failure != null) {
        found.add(new UnavailableReplica(id, State.RESTARTING, failure.toString()));
      } else if (suspended.compareTo(STALLED_AFTER) > 0) {
        String reason = "no entry has been applied for " + suspended.toSeconds() + " s";
        found.add(new UnavailableReplica(id, State.STALLED, reason));
      }
    }
    return found;
  }

  /**
   * Handles a failed task of the control loop. The task may have been starting replicas, so every
   * replica that is on disk and not running is started after a pause. On the control loop.
   */
  void onControlFailure(RuntimeException failure) {
    if (NodeFailure.isFatal(failure)) {
      throw failure;
    }
    context.environment().faults().contained("store control loop", failure);
    loop.schedule(PAUSE, recoverMissing);
  }

  /** Closes the replica and reopens it after a backoff. May be called from any thread. */
  void restart(RegionPeer peer, RuntimeException cause) {
    context
        .environment()
        .faults()
        .contained("replica " + peer.peerId() + " of region " + peer.regionId(), cause);
    // Bypass the replica's guarded loop, so that a failure while closing does not trigger another
    // restart.
    context
        .regionLoop(peer.regionId())
        .execute(
            () -> {
              if (peer.isClosed()) {
                return;
              }
              restarting.put(peer.regionId(), cause);
              peer.lifecycle().close();
              // Wait for pending log and engine writes, so that the new instance reads the final
              // state.
              peer.lifecycle()
                  .logWritesDrained()
                  .thenRun(
                      () ->
                          context
                              .applyLoop(peer.regionId())
                              .execute(() -> loop.execute(() -> pause(peer))));
            });
  }

  private void pause(RegionPeer peer) {
    int before = times.merge(peer.regionId(), 1, Integer::sum) - 1;
    Duration pause = PAUSE.multipliedBy(1L << Math.min(before, DOUBLINGS_MAX));
    LOG.atWarn()
        .addKeyValue("region", peer.regionId())
        .addKeyValue("times", before + 1)
        .addKeyValue("pause", Durations.format(pause))
        .log("Restarting a failed replica");
    loop.schedule(
        pause,
        () -> {
          context.directory().remove(peer);
          restarting.remove(peer.regionId());
          recoverMissing.run();
        });
  }
}

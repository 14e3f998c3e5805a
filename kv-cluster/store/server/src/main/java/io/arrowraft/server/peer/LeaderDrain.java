package io.arrowraft.server.peer;

import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.replica.Replica;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the leadership of all regions to other stores before this store stops, so that clients
 * do not have to wait for elections. Confined to the control loop.
 */
final class LeaderDrain {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderDrain.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /**
   * Number of polls between transfer attempts for a region. Retries are needed because the chosen
   * peer may have just failed.
   */
  private static final int POLLS_PER_ATTEMPT = 25;

  /**
   * Number of polls to wait before retrying a leader transfer for which no suitable voter was
   * found.
   */
  private static final int POLLS_WITHOUT_SUCCESSOR = 5;

  /**
   * Number of transfer attempts that find no suitable voter before a region is skipped. One attempt
   * is not enough, because peer liveness is re-evaluated every election timeout.
   */
  private static final int ATTEMPTS_WITHOUT_SUCCESSOR = 10;

  /**
   * Progress of one region's leader transfer.
   *
   * @param nextPoll the poll count at which to retry
   * @param failedAttempts number of attempts that found no successor
   */
  private record Attempt(int nextPoll, int failedAttempts) {
    boolean isExhausted() {
      return failedAttempts >= ATTEMPTS_WITHOUT_SUCCESSOR;
    }
  }

  private final RegionDirectory directory;
  private final long storeId;
  private final EventLoop loop;
  private final TimeSource time;
  private final Deadline deadline;
  private final TreeMap<Long, Attempt> attempts = new TreeMap<>();
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private int polls;

  LeaderDrain(
      RegionDirectory directory, long storeId, EventLoop loop, TimeSource time, Duration timeout) {
    this.directory = directory;
    this.storeId = storeId;
    this.loop = loop;
    this.time = time;
    this.deadline = Deadline.after(timeout, time);
  }

  /**
   * Starts the transfers. The future completes when other stores have taken over or the timeout
   * expires.
   */
  CompletableFuture<Void> begin() {
    loop.execute(
        () -> {
          addLedRegions();
          LOG.atInfo()
              .addKeyValue("store", storeId)
              .addKeyValue("regions", attempts.size())
              .log("Transferring leaderships before shutdown");
          poll();
        });
    return done;
  }

  /**
   * Adds the regions that this store leads, including any that it has gained since the last poll.
   */
  private void addLedRegions() {
    for (RegionView view : directory.views()) {
      if (view.isLeader() && view.region().getPeersCount() > 1) {
        attempts.putIfAbsent(view.region().getId(), new Attempt(polls, 0));
      }
    }
  }

  private void poll() {
    addLedRegions();
    attempts.keySet().removeIf(this::isLedElsewhere);
    boolean waits = attempts.values().stream().anyMatch(attempt -> !attempt.isExhausted());
    if (!waits || deadline.isExpired(time)) {
      LOG.atInfo()
          .addKeyValue("store", storeId)
          .addKeyValue("kept", attempts.size())
          .log("Finished transferring leaderships");
      done.complete(null);
      return;
    }
    for (Map.Entry<Long, Attempt> entry : attempts.entrySet()) {
      Attempt attempt = entry.getValue();
      if (!attempt.isExhausted() && polls >= attempt.nextPoll()) {
        entry.setValue(new Attempt(polls + POLLS_PER_ATTEMPT, attempt.failedAttempts()));
        attempt(entry.getKey());
      }
    }
    polls++;
    loop.schedule(POLL_INTERVAL, this::poll);
  }

  private boolean isLedElsewhere(long regionId) {
    Optional<RegionView> view = directory.find(regionId).flatMap(Replica::view);
    // A transfer is complete only once the new leader is known, because the election may need this
    // replica's vote.
    Optional<Peer> leader = view.flatMap(RegionView::leader);
    return view.isEmpty() || leader.filter(peer -> peer.getStoreId() != storeId).isPresent();
  }

  private void attempt(long regionId) {
    directory
        .find(regionId)
        .ifPresent(
            peer ->
                peer.loop()
                    .execute(
                        () -> {
                          if (peer.isServing()
                              && peer.isLeader()
                              && TransferLeadership.begin(peer) == 0) {
                            loop.execute(() -> onNoSuccessor(regionId));
                          }
                        }));
  }

  private void onNoSuccessor(long regionId) {
    attempts.computeIfPresent(
        regionId,
        (id, attempt) ->
            new Attempt(polls + POLLS_WITHOUT_SUCCESSOR, attempt.failedAttempts() + 1));
  }
}

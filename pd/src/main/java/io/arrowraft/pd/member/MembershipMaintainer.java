package io.arrowraft.pd.member;

import io.arrowraft.pd.rebuild.AllocationGate;
import io.arrowraft.pd.replication.GroupView;
import io.arrowraft.pd.replication.MemberLog;
import io.arrowraft.pd.service.Member;
import io.arrowraft.proto.pd.AnnounceRequest;
import io.arrowraft.proto.pd.ConfirmRequest;
import io.arrowraft.raft.core.MembershipChange;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.Timer;
import io.arrowraft.runtime.rpc.RpcClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs membership maintenance every 500 ms, such as promoting learners, transferring leadership and
 * announcing address changes. Confined to the event loop.
 */
public final class MembershipMaintainer {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipMaintainer.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration RPC_TIMEOUT = Duration.ofSeconds(2);

  /** Maximum number of entries by which a member may lag and still count as caught up. */
  private static final long LAG_MAX = 16;

  /** Time without a leader after which a member checks whether it has been removed. */
  private static final Duration LEADERLESS_MAX = Duration.ofSeconds(10);

  /** Minimum interval between attempts to transfer leadership to a preferred member. */
  private static final Duration PRIORITY_TRANSFER_INTERVAL = Duration.ofSeconds(10);

  /** Time after which a leader that cannot serve transfers leadership. */
  private static final Duration NOT_SERVING_MAX = Duration.ofSeconds(2);

  /** A copy of a member's directory that is younger than this may not be detected. */
  private static final Duration RECORD_INTERVAL = Duration.ofSeconds(10);

  private final MemberDirectory directory;
  private final MemberLog log;
  private final MemberChanges changes;
  private final EventLoop loop;
  private final TimeSource time;
  private final RpcClient client;
  private final MemberMeters meters;
  private final ClusterVersionUpdater versions;
  private final AllocationGate allocations;
  private final AcknowledgedEntries acknowledged;

  /** When each member was last inactive, or was replaced as leader by an election or a transfer. */
  private final Map<Long, Long> failedAt = new HashMap<>();

  private Timer timer = () -> {};
  private boolean rpcInFlight;
  private long lastLeader;
  private long leaderSeenAt;
  private long healthyAt;
  private long recordedAt;
  private long preferredAt;
  private boolean preferredBefore;

  /** The components that maintenance operates on. */
  public record Components(
      MemberDirectory directory,
      MemberLog log,
      MemberChanges changes,
      ClusterVersionUpdater versions,
      AllocationGate allocations,
      AcknowledgedEntries acknowledged) {}

  public MembershipMaintainer(
      Components components,
      EventLoop loop,
      TimeSource time,
      RpcClient client,
      MemberMeters meters) {
    this.directory = components.directory();
    this.log = components.log();
    this.changes = components.changes();
    this.versions = components.versions();
    this.allocations = components.allocations();
    this.acknowledged = components.acknowledged();
    this.loop = loop;
    this.time = time;
    this.client = client;
    this.meters = meters;
  }

  /** Starts the periodic checks. */
  public void start() {
    leaderSeenAt = time.nanos();
    recordedAt = time.nanos();
    schedule();
  }

  public void stop() {
    timer.cancel();
  }

  private void schedule() {
    timer =
        loop.schedule(
            INTERVAL,
            () -> {
              schedule();
              allocations.tick();
              log.view().ifPresent(this::check);
            });
  }

  private void check(GroupView view) {
    meters.onMembers(directory.all().size());
    if (view.leader() != 0 && view.leader() != lastLeader) {
      if (lastLeader != 0) {
        meters.onLeaderChange();
        failedAt.put(lastLeader, time.nanos());
      }
      lastLeader = view.leader();
    }
    if (view.leader() != 0) {
      leaderSeenAt = time.nanos();
    }
    if (!view.leads() || directory.leader().isPresent()) {
      healthyAt = time.nanos();
    }
    if (view.leads()) {
      if (directory.leader().isPresent()) {
        lead(view);
      } else if (time.nanos() - healthyAt > NOT_SERVING_MAX.toNanos()) {
        stepDown();
      }
    } else if (view.leader() != 0) {
      announce();
    } else if (time.nanos() - leaderSeenAt > LEADERLESS_MAX.toNanos()) {
      confirm();
    }
  }

  private void lead(GroupView view) {
    versions.check();
    if (time.nanos() - recordedAt >= RECORD_INTERVAL.toNanos()) {
      recordedAt = time.nanos();
      acknowledged.record(view);
    }
    if (view.status().peers().stream().anyMatch(p -> p.peer() != view.self() && !p.active())) {
      // The missing member may have been used to recover the cluster without this one.
      confirm();
    }
    Member self = directory.self();
    changes.updateLocation(self.id(), self.clientAddress(), self.zone());
    for (long learner : view.status().membership().learners()) {
      if (view.hasCaughtUp(learner, LAG_MAX)) {
        LOG.atInfo()
            .addKeyValue("id", Long.toUnsignedString(learner))
            .log("Promoting a learner that has caught up to voter");
        log.change(MembershipChange.StepKind.ADD_VOTER, learner, null)
            .exceptionally(
                rejection -> {
                  LOG.atInfo()
                      .addKeyValue("reason", rejection.getMessage())
                      .log("Failed to promote a learner, will retry");
                  return null;
                });
        return;
      }
    }
    transferToPreferred(view, self);
  }

  /**
   * Transfers leadership because this leader cannot obtain a lease. A leader gets no lease while
   * another member may still act on an earlier leadership transfer request. If that member has
   * crashed, the request stays outstanding indefinitely. A new leader starts without such a
   * request.
   */
  private void stepDown() {
    healthyAt = time.nanos();
    changes
        .successor()
        .ifPresent(
            successor -> {
              LOG.atWarn()
                  .addKeyValue("to", Long.toUnsignedString(successor))
                  .log(
                      "Transferring leadership because this member cannot obtain the leader lease");
              log.transferTo(successor);
            });
  }

  private void transferToPreferred(GroupView view, Member self) {
    view.status().peers().stream()
        .filter(peer -> !peer.active())
        .forEach(peer -> failedAt.put(peer.peer(), time.nanos()));
    failedAt
        .values()
        .removeIf(at -> Duration.ofNanos(time.nanos() - at).compareTo(changes.returnDelay()) >= 0);
    boolean lately =
        preferredBefore && time.nanos() - preferredAt < PRIORITY_TRANSFER_INTERVAL.toNanos();
    if (lately || view.status().transferTo() != 0) {
      return;
    }
    Optional<Member> better =
        directory.all().stream()
            .filter(member -> member.voter() && changes.preference().compare(member, self) > 0)
            .filter(
                member -> !changes.isInPrimaryZone(member) || !failedAt.containsKey(member.id()))
            .filter(member -> view.hasCaughtUp(member.id(), LAG_MAX))
            .max(changes.preference());
    if (better.isPresent()) {
      preferredBefore = true;
      preferredAt = time.nanos();
      LOG.atInfo()
          .addKeyValue("to", better.get().name())
          .addKeyValue("zone", better.get().zone())
          .addKeyValue("priority", better.get().priority())
          .log("Transferring leadership to a preferred member");
      log.transferTo(better.get().id());
    }
  }

  private void announce() {
    Member self = directory.self();
    if (rpcInFlight || changes.isLocationCurrent(self.id(), self.clientAddress(), self.zone())) {
      return;
    }
    directory
        .leader()
        .ifPresent(
            leader ->
                trackRpc(
                    client.call(
                        leader.clientAddress(),
                        MemberRpc.ANNOUNCE,
                        AnnounceRequest.newBuilder()
                            .setClusterId(directory.clusterId())
                            .setMemberId(self.id())
                            .setAddress(self.clientAddress())
                            .setZone(self.zone())
                            .build(),
                        RPC_TIMEOUT)));
  }

  private void confirm() {
    if (rpcInFlight) {
      return;
    }
    Member self = directory.self();
    ConfirmRequest request =
        ConfirmRequest.newBuilder()
            .setClusterId(directory.clusterId())
            .setMemberId(self.id())
            .build();
    CompletableFuture<?>[] responses =
        directory.all().stream()
            .filter(member -> member.id() != self.id())
            .map(
                member ->
                    Async.on(
                            loop,
                            client.call(
                                member.clientAddress(), MemberRpc.CONFIRM, request, RPC_TIMEOUT))
                        .thenAccept(
                            response -> {
                              if (!response.getMember()) {
                                log.retire();
                              }
                            }))
            .toArray(CompletableFuture<?>[]::new);
    trackRpc(CompletableFuture.allOf(responses));
  }

  private void trackRpc(CompletableFuture<?> response) {
    rpcInFlight = true;
    Async.on(loop, response)
        .whenComplete(
            (done, failure) -> {
              rpcInFlight = false;
              if (failure != null) {
                LOG.debug("No response from another member", failure);
              }
            });
  }
}

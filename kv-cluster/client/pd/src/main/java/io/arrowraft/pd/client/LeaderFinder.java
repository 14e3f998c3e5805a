package io.arrowraft.pd.client;

import io.arrowraft.proto.pdpb.GetMembersRequest;
import io.arrowraft.proto.pdpb.GetMembersResponse;
import io.arrowraft.proto.pdpb.Member;
import io.arrowraft.proto.pdpb.PDGrpc;
import io.arrowraft.proto.pdpb.RequestHeader;
import io.arrowraft.rpc.OwnCallers;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the placement driver's leader, and queries all members concurrently when the leader is
 * unknown. A member that reports itself as the leader is accepted immediately. A report about
 * another member is accepted only if no direct confirmation arrives within a short delay. Confined
 * to the client's event loop.
 */
final class LeaderFinder {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderFinder.class);
  private static final RpcMethod<GetMembersRequest, GetMembersResponse> GET_MEMBERS =
      RpcMethods.of(PDGrpc.getGetMembersMethod());

  /** How long a call may be pending before the client checks whether the leader has changed. */
  static final Duration LEADER_CHECK_DELAY = Duration.ofMillis(500);

  /**
   * How long to wait for a leader to respond itself before accepting another member's report about
   * it.
   */
  private static final Duration INDIRECT_REPORT_DELAY = Duration.ofMillis(100);

  private static final Duration QUERY_TIMEOUT_MAX = Duration.ofSeconds(1);

  /** The leader's address and its cluster id. */
  record Leader(String address, long clusterId) {
    RequestHeader header() {
      return RequestHeader.newBuilder()
          .setClusterId(clusterId)
          .setCallerComponent(OwnCallers.COMPONENT)
          .build();
    }
  }

  private final RpcClient rpc;
  private final EventLoop loop;
  private final List<String> configured;
  private final Duration queryTimeout;
  private final List<Consumer<Leader>> listeners = new ArrayList<>();
  private Set<String> addresses;
  private long clusterId;
  private boolean responded;
  private Leader known;
  private CompletableFuture<Leader> search;

  LeaderFinder(PdClientConfig config, RpcClient rpc, EventLoop loop) {
    this.rpc = rpc;
    this.loop = loop;
    this.configured = config.addresses();
    this.addresses = new LinkedHashSet<>(config.addresses());
    this.queryTimeout =
        config.attemptTimeout().compareTo(QUERY_TIMEOUT_MAX) < 0
            ? config.attemptTimeout()
            : QUERY_TIMEOUT_MAX;
    this.clusterId = config.clusterId();
  }

  /**
   * Returns the leader, querying the members if it is unknown. Fails with {@link
   * PdException.Code#UNREACHABLE} if no member currently reports a leader, and with {@link
   * PdException.Code#CLUSTER_MISMATCH} if a different cluster responds.
   */
  CompletableFuture<Leader> leader() {
    loop.requireInLoop();
    if (known != null) {
      return CompletableFuture.completedFuture(known);
    }
    if (search == null) {
      Search running = new Search(addresses, firstTimeout());
      search = running.found;
      running.found.whenComplete((leader, failure) -> search = null);
      running.start();
      return running.found;
    }
    return search;
  }

  /**
   * Returns the query timeout, which is longer for the first contact because connections must be
   * established.
   */
  private Duration firstTimeout() {
    return responded ? queryTimeout : queryTimeout.multipliedBy(3);
  }

  /** Returns whether any placement driver has ever responded. */
  boolean everResponded() {
    return responded;
  }

  /** Clears the cached leader if it is still {@code failed}. */
  void forget(Leader failed) {
    loop.requireInLoop();
    if (failed.equals(known)) {
      known = null;
    }
  }

  /**
   * Queries the other members to check whether an unresponsive leader has been replaced.
   *
   * @return whether there is a different leader; if so, it becomes the cached leader
   */
  CompletableFuture<Boolean> isReplaced(Leader suspected) {
    loop.requireInLoop();
    if (known != null && !known.equals(suspected)) {
      return CompletableFuture.completedFuture(true);
    }
    Set<String> others = new LinkedHashSet<>(addresses);
    others.remove(suspected.address());
    if (others.isEmpty()) {
      return CompletableFuture.completedFuture(false);
    }
    Search inquiry = new Search(others, queryTimeout);
    inquiry.except = suspected.address();
    inquiry.start();
    return inquiry.found.handle((leader, notFound) -> leader != null);
  }

  /** Returns the addresses of the known members. */
  List<String> members() {
    return List.copyOf(addresses);
  }

  /** Returns whether more than one member is known. */
  boolean knowsOthers() {
    return addresses.size() > 1;
  }

  /** Registers a listener that is called whenever a new leader is found. */
  void addListener(Consumer<Leader> listener) {
    loop.requireInLoop();
    listeners.add(listener);
  }

  /** Removes a listener registered with {@link #addListener}. */
  void removeListener(Consumer<Leader> listener) {
    loop.requireInLoop();
    listeners.remove(listener);
  }

  private void adopt(Leader leader, GetMembersResponse members) {
    clusterId = leader.clusterId();
    Set<String> next = new LinkedHashSet<>(configured);
    for (Member member : members.getMembersList()) {
      if (member.getClientUrlsCount() > 0) {
        add(member.getClientUrls(0), next);
      }
    }
    next.add(leader.address());
    addresses = next;
    if (!leader.equals(known)) {
      known = leader;
      LOG.debug(
          "Found the placement driver leader: leader={}, cluster={}", leader.address(), clusterId);
      List.copyOf(listeners).forEach(listener -> listener.accept(leader));
    }
  }

  /**
   * Adds a member's address. An invalid URL is skipped so that the other members can still be used.
   */
  private static void add(String url, Set<String> next) {
    try {
      next.add(PdClientConfig.normalise(url));
    } catch (PdException unusable) {
      LOG.debug("Skipping a placement driver member with an invalid URL", unusable);
    }
  }

  private PdException mismatch(String address, GetMembersResponse members) {
    return new PdException(
        PdException.Code.CLUSTER_MISMATCH,
        "The placement driver at %s serves cluster %s, but this client or data directory belongs to cluster %s. Check the address and the data directory."
            .formatted(
                address,
                Long.toUnsignedString(members.getHeader().getClusterId()),
                Long.toUnsignedString(clusterId)));
  }

  /** One leader lookup, sent to several members concurrently. */
  private final class Search {
    private record LeaderReport(Leader leader, GetMembersResponse members) {}

    private final CompletableFuture<Leader> found = new CompletableFuture<>();
    private final List<String> queried;
    private final Duration timeout;
    private final List<String> failures = new ArrayList<>();
    private String except = "";
    private LeaderReport indirect;
    private int pending;

    Search(Set<String> addresses, Duration timeout) {
      this.queried = List.copyOf(addresses);
      this.timeout = timeout;
    }

    void start() {
      pending = queried.size();
      for (String address : queried) {
        Async.on(
                loop,
                rpc.call(address, GET_MEMBERS, GetMembersRequest.getDefaultInstance(), timeout))
            .whenComplete((members, failure) -> responded(address, members, failure));
      }
    }

    private void responded(String address, GetMembersResponse members, Throwable failure) {
      pending--;
      if (found.isDone()) {
        return;
      }
      if (failure != null) {
        failures.add(Async.cause(failure).getMessage());
      } else {
        responded = true;
        take(address, members);
      }
      if (pending == 0 && !found.isDone()) {
        end();
      }
    }

    private void take(String address, GetMembersResponse members) {
      long remoteClusterId = members.getHeader().getClusterId();
      if (remoteClusterId == 0
          || members.getLeader().getMemberId() == 0
          || members.getLeader().getClientUrlsCount() == 0) {
        failures.add(address + ": no leader is currently elected");
        return;
      }
      if (clusterId != 0 && remoteClusterId != clusterId) {
        found.completeExceptionally(mismatch(address, members));
        return;
      }
      Leader leader;
      try {
        leader =
            new Leader(
                PdClientConfig.normalise(members.getLeader().getClientUrls(0)), remoteClusterId);
      } catch (PdException badUrl) {
        found.completeExceptionally(badUrl);
        return;
      }
      if (leader.address().equals(except)) {
        return;
      }
      LeaderReport report = new LeaderReport(leader, members);
      if (leader.address().equals(address)) {
        accept(report);
      } else if (indirect == null) {
        indirect = report;
        loop.schedule(INDIRECT_REPORT_DELAY, () -> accept(report));
      }
    }

    private void accept(LeaderReport report) {
      if (!found.isDone()) {
        adopt(report.leader(), report.members());
        found.complete(report.leader());
      }
    }

    private void end() {
      if (indirect != null) {
        accept(indirect);
        return;
      }
      found.completeExceptionally(
          new PdException(
              PdException.Code.UNREACHABLE,
              "No placement driver is reachable at %s. Check the address and that the cluster is running. Failures: [%s]"
                  .formatted(String.join(", ", queried), String.join("; ", failures))));
    }
  }
}

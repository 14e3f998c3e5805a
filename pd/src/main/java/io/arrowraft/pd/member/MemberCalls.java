package io.arrowraft.pd.member;

import io.arrowraft.pd.service.LoopRequestRunner;
import io.arrowraft.pd.service.Member;
import io.arrowraft.proto.pd.HttpQuestion;
import io.arrowraft.proto.pd.PingRequest;
import io.arrowraft.rpc.http.HttpRequest;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sends RPCs to other members on behalf of the HTTP API. May be called from any thread. */
public final class MemberCalls {
  private static final Duration PING_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(15);

  /**
   * The result of a member health check.
   *
   * @param healthy whether the member was reachable and had a leader at the time of the check
   */
  public record Health(Member member, boolean healthy) {}

  private final MemberDirectory directory;
  private final MemberChanges changes;
  private final RpcClient client;
  private final EventLoop loop;

  public MemberCalls(
      MemberDirectory directory, MemberChanges changes, RpcClient client, EventLoop loop) {
    this.directory = directory;
    this.changes = changes;
    this.client = client;
    this.loop = loop;
  }

  /** Returns the member directory, which must be used on the event loop. */
  public MemberDirectory directory() {
    return directory;
  }

  /** Returns the leader's membership operations, which must be used on the event loop. */
  public MemberChanges changes() {
    return changes;
  }

  /** Returns the RPC client, which identifies this member and its cluster. */
  public RpcClient client() {
    return client;
  }

  /** Checks the health of all members. */
  public CompletableFuture<List<Health>> health() {
    CompletableFuture<List<Health>> result = new CompletableFuture<>();
    loop.execute(
        () -> {
          List<Member> members = directory.all();
          boolean[] healthy = new boolean[members.size()];
          List<CompletableFuture<Void>> responses = new ArrayList<>();
          for (int i = 0; i < members.size(); i++) {
            Member member = members.get(i);
            int at = i;
            if (member.id() == directory.self().id()) {
              healthy[at] = directory.leader().isPresent();
              continue;
            }
            responses.add(
                Async.on(
                        loop,
                        client.call(
                            member.clientAddress(),
                            MemberRpc.PING,
                            PingRequest.newBuilder().setMemberId(member.id()).build(),
                            PING_TIMEOUT))
                    .handle(
                        (response, failure) -> {
                          healthy[at] = failure == null && response.getHealthy();
                          return null;
                        }));
          }
          CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
              .thenRun(
                  () -> {
                    List<Health> all = new ArrayList<>();
                    for (int i = 0; i < members.size(); i++) {
                      all.add(new Health(members.get(i), healthy[i]));
                    }
                    result.complete(all);
                  });
        });
    return result;
  }

  /** Returns the leader, or empty if it is unknown or is this member. */
  public CompletableFuture<Optional<Member>> otherLeader() {
    return new LoopRequestRunner(loop)
        .run(
            () ->
                CompletableFuture.completedFuture(
                    directory.leader().filter(leader -> leader.id() != directory.self().id())));
  }

  /** Forwards an HTTP request to another member. */
  public CompletableFuture<HttpResult> forward(Member member, HttpRequest request) {
    return client
        .call(
            member.clientAddress(),
            MemberRpc.ASK,
            HttpQuestion.newBuilder()
                .setMethod(request.method())
                .addAllSegments(request.segments())
                .putAllQuery(request.query())
                .setBody(request.body())
                .setCallerCertificate(request.caller().certificate())
                .setCallerRole(request.caller().role().name())
                .build(),
            FORWARD_TIMEOUT)
        .thenApply(
            reply -> new HttpResult(reply.getStatus(), reply.getContentType(), reply.getBody()));
  }
}

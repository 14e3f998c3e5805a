package io.arrowraft.pd.member;

import io.arrowraft.pd.service.Member;
import io.arrowraft.pd.service.OnLoop;
import io.arrowraft.proto.pd.HttpQuestion;
import io.arrowraft.proto.pd.PingRequest;
import io.arrowraft.rpc.http.HttpAnswer;
import io.arrowraft.rpc.http.HttpRequest;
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
  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(15);

  /**
   * The result of a member health check.
   *
   * @param healthy whether the member was reachable and had a leader at the time of the check
   */
  public record Health(Member member, boolean healthy) {}

  private final MemberDirectory book;
  private final MemberChanges changes;
  private final RpcClient client;
  private final EventLoop loop;

  public MemberCalls(
      MemberDirectory book, MemberChanges changes, RpcClient client, EventLoop loop) {
    this.book = book;
    this.changes = changes;
    this.client = client;
    this.loop = loop;
  }

  /** Returns the member directory, which must be used on the event loop. */
  public MemberDirectory book() {
    return book;
  }

  /** Returns the leader's membership operations, which must be used on the event loop. */
  public MemberChanges changes() {
    return changes;
  }

  /** Checks the health of all members. */
  public CompletableFuture<List<Health>> health() {
    CompletableFuture<List<Health>> result = new CompletableFuture<>();
    loop.execute(
        () -> {
          List<Member> members = book.all();
          boolean[] healthy = new boolean[members.size()];
          List<CompletableFuture<Void>> answers = new ArrayList<>();
          for (int i = 0; i < members.size(); i++) {
            Member member = members.get(i);
            int at = i;
            if (member.id() == book.self().id()) {
              healthy[at] = book.leader().isPresent();
              continue;
            }
            answers.add(
                Async.on(
                        loop,
                        client.call(
                            member.clientAddress(),
                            MemberRpc.PING,
                            PingRequest.newBuilder().setMemberId(member.id()).build(),
                            PING_TIMEOUT))
                    .handle(
                        (answer, failure) -> {
                          healthy[at] = failure == null && answer.getHealthy();
                          return null;
                        }));
          }
          CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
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
    return new OnLoop(loop)
        .run(
            () ->
                CompletableFuture.completedFuture(
                    book.leader().filter(leader -> leader.id() != book.self().id())));
  }

  /** Forwards an HTTP request to another member. */
  public CompletableFuture<HttpAnswer> ask(Member member, HttpRequest request) {
    return client
        .call(
            member.clientAddress(),
            MemberRpc.ASK,
            HttpQuestion.newBuilder()
                .setMethod(request.method())
                .addAllSegments(request.segments())
                .putAllQuery(request.query())
                .setBody(request.body())
                .build(),
            ASK_TIMEOUT)
        .thenApply(
            reply -> new HttpAnswer(reply.getStatus(), reply.getContentType(), reply.getBody()));
  }
}

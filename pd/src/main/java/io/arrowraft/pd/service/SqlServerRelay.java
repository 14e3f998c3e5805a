package io.arrowraft.pd.service;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.pd.SqlCollectRequest;
import io.arrowraft.proto.pd.SqlCollectResponse;
import io.arrowraft.proto.pd.SqlPollRequest;
import io.arrowraft.proto.pd.SqlPollResponse;
import io.arrowraft.proto.pd.SqlReportRequest;
import io.arrowraft.proto.pd.SqlServerInfo;
import io.arrowraft.proto.pd.SqlServersGrpc;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.Timer;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Lists the SQL servers that poll this leader, and relays requests for reports to them. Confined to
 * the event loop.
 */
final class SqlServerRelay {
  private static final Duration POLL = Duration.ofSeconds(1);

  /** A server that has not polled for this long is reported without waiting for it. */
  private static final Duration SILENT = Duration.ofSeconds(5);

  private static final Duration FORGOTTEN = Duration.ofMinutes(10);
  private static final long TIMEOUT_MILLIS_MAX = 2_000;
  private static final int SERVERS_PER_OWNER_MAX = 256;
  private static final int ROUNDS_MAX = 8;
  private static final int ROUND_BYTES_MAX = 16 << 20;

  /** Includes the certificate, so that a client cannot respond in place of another. */
  private record Key(String owner, long id) {}

  private static final class Server {
    SqlServerInfo info;
    long polledNanos;

    /** A stopped server is remembered, so that a delayed poll does not register it again. */
    boolean stopped;

    CompletableFuture<Void> poll = CompletableFuture.completedFuture(null);
  }

  /** One request to all servers. */
  private static final class Round {
    final Map<Key, SqlCollectResponse.Entry.Builder> awaited = new LinkedHashMap<>();
    final CompletableFuture<Void> ended = new CompletableFuture<>();
    SqlReportRequest request;
    long bytes;
  }

  private final EventLoop loop;
  private final TimeSource time;
  private final LongSupplier leadingSince;
  private final Map<Key, Server> servers = new LinkedHashMap<>();
  private final Map<Long, Round> rounds = new LinkedHashMap<>();

  /** Starts at the clock, so that a report for an earlier leader matches no request. */
  private long lastRoundId;

  SqlServerRelay(EventLoop loop, TimeSource time, LongSupplier leadingSince) {
    this.loop = loop;
    this.time = time;
    this.leadingSince = leadingSince;
    this.lastRoundId = time.wallMillis() << 16;
  }

  void bind(PdRpcBindings bindings) {
    String remedy = "Give the SQL server the certificate of an administrator.";
    bindings.always(
        SqlServersGrpc.getPollSqlRequestMethod(),
        SqlPollRequest::getHeader,
        (request, ok, call) -> {
          PdRpcBindings.requireUnrestricted(
              bindings.leader(), call, SqlServersGrpc.getPollSqlRequestMethod(), remedy);
          return poll(request, call.caller().identity())
              .thenApply(next -> next.setHeader(ok).build());
        });
    bindings.always(
        SqlServersGrpc.getCollectSqlReportsMethod(),
        SqlCollectRequest::getHeader,
        (request, ok, call) -> {
          PdRpcBindings.requireUnrestricted(
              bindings.leader(), call, SqlServersGrpc.getCollectSqlReportsMethod(), remedy);
          return collect(request).thenApply(all -> all.setHeader(ok).build());
        });
  }

  CompletableFuture<SqlPollResponse.Builder> poll(SqlPollRequest request, String owner) {
    Key key = new Key(owner, request.getServer().getId());
    Server server = servers.containsKey(key) ? servers.get(key) : register(key);
    server.info = request.getServer();
    server.polledNanos = time.nanos();
    server.stopped |= request.getStopped();
    deliver(rounds.get(request.getRequestId()), key, request.getReport());
    server.poll.complete(null);
    if (!server.stopped && next(key).getRequestId() == 0) {
      server.poll = completingAfter(new CompletableFuture<>(), POLL);
    }
    return server.poll.thenApply(woken -> next(key));
  }

  private Server register(Key key) {
    servers.values().removeIf(server -> isSilent(server, FORGOTTEN));
    List<Key> owned =
        servers.keySet().stream()
            .filter(each -> each.owner().equals(key.owner()))
            .sorted(Comparator.comparingLong(each -> servers.get(each).polledNanos))
            .toList();
    if (owned.size() >= SERVERS_PER_OWNER_MAX) {
      servers.remove(owned.get(0));
    }
    return servers.computeIfAbsent(key, absent -> new Server());
  }

  private static void deliver(Round round, Key key, ByteString report) {
    SqlCollectResponse.Entry.Builder entry = round == null ? null : round.awaited.remove(key);
    if (entry == null) {
      return;
    }
    round.bytes += report.size();
    if (round.bytes > ROUND_BYTES_MAX) {
      entry.setProblem("the reports of all servers exceed " + (ROUND_BYTES_MAX >> 20) + " MiB");
    } else {
      entry.clearProblem().setReport(report);
    }
    if (round.awaited.isEmpty()) {
      round.ended.complete(null);
    }
  }

  /** Returns the oldest request to which a server has not responded. */
  private SqlPollResponse.Builder next(Key key) {
    SqlPollResponse.Builder response = SqlPollResponse.newBuilder();
    rounds.entrySet().stream()
        .filter(round -> round.getValue().awaited.containsKey(key))
        .findFirst()
        .ifPresent(
            round -> response.setRequestId(round.getKey()).setRequest(round.getValue().request));
    return response;
  }

  CompletableFuture<SqlCollectResponse.Builder> collect(SqlCollectRequest request) {
    if (rounds.size() >= ROUNDS_MAX) {
      throw new RpcException(
          RpcStatus.RESOURCE_EXHAUSTED,
          ROUNDS_MAX + " requests for the reports of SQL servers are running. Retry later.");
    }
    long timeoutMillis = Math.max(1, Math.min(TIMEOUT_MILLIS_MAX, request.getTimeoutMs()));
    SqlCollectResponse.Builder response =
        SqlCollectResponse.newBuilder()
            .setNewLeader(time.nanos() - leadingSince.getAsLong() < 2 * POLL.toNanos());
    Round round = new Round();
    round.request = request.getRequest();
    servers.forEach(
        (key, server) -> {
          if (key.id() == request.getExceptServer() || !isListed(server)) {
            return;
          }
          var entry = response.addEntriesBuilder().setServer(server.info);
          if (isSilent(server, SILENT)) {
            long seconds = Duration.ofNanos(time.nanos() - server.polledNanos).toSeconds();
            entry.setProblem("no contact for " + seconds + " s");
          } else {
            round.awaited.put(key, entry.setProblem("no response within " + timeoutMillis + " ms"));
          }
        });
    if (round.awaited.isEmpty()) {
      return CompletableFuture.completedFuture(response);
    }
    long id = ++lastRoundId;
    rounds.put(id, round);
    round.awaited.keySet().forEach(key -> servers.get(key).poll.complete(null));
    return completingAfter(round.ended, Duration.ofMillis(timeoutMillis))
        .thenApply(
            ended -> {
              rounds.remove(id);
              return response;
            });
  }

  /**
   * A crashed server stays in the list for a while, unless it has been restarted. One from an
   * earlier term may have stopped under another leader.
   */
  private boolean isListed(Server server) {
    return !server.stopped
        && server.polledNanos - leadingSince.getAsLong() >= 0
        && !isSilent(server, FORGOTTEN)
        && !(isSilent(server, SILENT)
            && servers.values().stream()
                .anyMatch(
                    other ->
                        other.info.getAddress().equals(server.info.getAddress())
                            && other.info.getStartMs() > server.info.getStartMs()));
  }

  private boolean isSilent(Server server, Duration period) {
    return time.nanos() - server.polledNanos > period.toNanos();
  }

  private CompletableFuture<Void> completingAfter(CompletableFuture<Void> event, Duration timeout) {
    Timer timer = loop.schedule(timeout, () -> event.complete(null));
    event.thenRun(timer::cancel);
    return event;
  }
}

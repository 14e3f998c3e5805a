package io.arrowraft.sql.session.activity;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.arrowraft.catalog.activity.ActivityCollector;
import io.arrowraft.catalog.activity.ClusterActivity;
import io.arrowraft.kv.KvClient;
import io.arrowraft.proto.pd.SessionSummary;
import io.arrowraft.proto.pd.SqlPollRequest;
import io.arrowraft.proto.pd.SqlReport;
import io.arrowraft.proto.pd.SqlReportRequest;
import io.arrowraft.proto.pd.SqlReportRequest.Period;
import io.arrowraft.proto.pd.SqlServerInfo;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.SharedDefaults;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records one server's statements, and exchanges reports with the other servers. */
public final class ServerActivity implements AutoCloseable {
  /** The time in which another server or a store must respond. */
  public static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(ServerActivity.class);

  /** The limit for each of the two lists of a report, which keeps it within the protocol's. */
  private static final int LIST_BYTES_MAX = 1_000_000;

  private record Contents(SqlReportRequest request, boolean withLocks) {}

  /** The placement driver runs only a few collections at a time, for all servers together. */
  private final Map<Contents, SharedCollection<ClusterActivity>> collections =
      new ConcurrentHashMap<>();

  private final KvClient client;
  private final StatementStatistics statistics;
  private final SlowQueryLog slowLog;
  private final Supplier<List<SessionSummary>> sessions;
  private final IntSupplier connections;

  /** Builds the reports, which must not delay the client's event loop. */
  private final ScheduledThreadPoolExecutor reporter =
      new ScheduledThreadPoolExecutor(
          1,
          task -> {
            Thread thread = new Thread(task, "sql-reporter");
            thread.setDaemon(true);
            return thread;
          },
          new ThreadPoolExecutor.DiscardPolicy());

  private volatile SqlServerInfo identity =
      SqlServerInfo.newBuilder()
          .setId(new SecureRandom().nextLong(1, Long.MAX_VALUE))
          .setAddress("local")
          .setVersion(SharedDefaults.RELEASE)
          .setStartMs(System.currentTimeMillis())
          .build();

  /** Null until the server is registered. */
  private volatile BooleanSupplier ready;

  public ServerActivity(
      KvClient client,
      int statementsMax,
      Supplier<List<SessionSummary>> sessions,
      IntSupplier connections) {
    this.client = client;
    this.statistics = new StatementStatistics(statementsMax);
    this.slowLog = new SlowQueryLog(client.calls().environment().time());
    this.sessions = sessions;
    this.connections = connections;
  }

  /** Records a finished statement, logs it if it is slow, and returns its normalized text. */
  public String record(long session, StatementTrace trace, Duration elapsed, double slowSeconds) {
    trace.micros = Math.max(1, elapsed.toNanos() / 1000);
    String text = statistics.record(trace, System.currentTimeMillis());
    if (trace.micros > slowSeconds * 1e6) {
      slowLog.write(session, trace, text);
    }
    return text;
  }

  /** Makes the server visible to the other servers and the dashboard, until it is closed. */
  public void register(String address, String zone, BooleanSupplier readiness) {
    identity = identity.toBuilder().setAddress(address).setZone(zone).build();
    ready = readiness;
    poll(SqlPollRequest.newBuilder());
  }

  private void poll(SqlPollRequest.Builder poll) {
    client
        .placement()
        .pollSqlRequest(poll.setServer(info()).build())
        .thenAcceptAsync(
            response -> {
              SqlPollRequest.Builder next = SqlPollRequest.newBuilder();
              if (response.getRequestId() != 0) {
                next.setRequestId(response.getRequestId())
                    .setReport(report(response.getRequest()).toByteString());
              }
              poll(next);
            },
            reporter)
        .exceptionally(
            failure -> {
              LOG.debug("Failed to poll the placement driver for requests", Async.cause(failure));
              reporter.schedule(() -> poll(SqlPollRequest.newBuilder()), 1, TimeUnit.SECONDS);
              return null;
            });
  }

  /** Collects the activity of the whole cluster. It takes at most six times {@link #TIMEOUT}. */
  public CompletableFuture<ClusterActivity> collect(SqlReportRequest request, boolean withLocks) {
    return collections
        .computeIfAbsent(
            new Contents(request, withLocks),
            contents -> new SharedCollection<>(() -> start(contents), reporter))
        .next();
  }

  private CompletableFuture<ClusterActivity> start(Contents contents) {
    return new ActivityCollector(client, TIMEOUT)
        .collect(
            contents.request(), contents.withLocks(), info(), () -> report(contents.request()));
  }

  private SqlServerInfo info() {
    return identity.toBuilder()
        .setReady(ready == null || ready.getAsBoolean())
        .setConnections(connections.getAsInt())
        .build();
  }

  private SqlReport report(SqlReportRequest request) {
    SqlReport.Builder report = SqlReport.newBuilder();
    if (request.getStatements() != Period.NONE) {
      long now = System.currentTimeMillis();
      boolean recent = request.getStatements() == Period.RECENT;
      long since = recent ? StatementStatistics.recentSince(now) : 0;
      report.setPeriodMs(now - Math.max(since, identity.getStartMs()));
      addFirst(statistics.summaries(recent, now), report::addStatements, report);
    }
    if (request.getSessions()) {
      Comparator<SessionSummary> activeFirst =
          Comparator.comparing(each -> !each.getRunning() && each.getTransaction() == 0);
      addFirst(sessions.get().stream().sorted(activeFirst).toList(), report::addSessions, report);
    }
    return report.build();
  }

  private static <T extends Message> void addFirst(
      List<T> entries, Consumer<T> list, SqlReport.Builder report) {
    long bytes = 0;
    for (T entry : entries) {
      bytes += CodedOutputStream.computeMessageSize(1, entry);
      if (bytes > LIST_BYTES_MAX) {
        report.setTruncated(true);
        return;
      }
      list.accept(entry);
    }
  }

  /** Removes the server from the list, unless the placement driver is unreachable. */
  @Override
  public void close() {
    reporter.shutdownNow();
    if (ready != null) {
      SqlPollRequest last = SqlPollRequest.newBuilder().setServer(info()).setStopped(true).build();
      try {
        client.await(client.placement().pollSqlRequest(last), TIMEOUT);
      } catch (RuntimeException unreachable) {
        LOG.warn(
            "Failed to unregister, so the server is listed as unreachable for a while",
            unreachable);
      }
    }
  }
}

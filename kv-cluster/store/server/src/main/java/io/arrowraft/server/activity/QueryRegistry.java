package io.arrowraft.server.activity;

import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.activity.CancelQueryResponse;
import io.arrowraft.proto.activity.QuerySummary;
import io.arrowraft.proto.activity.RequestOrigin;
import io.arrowraft.proto.coprocessor.Request;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.server.slowlog.RequestFields;
import io.arrowraft.server.slowlog.SlowLog;
import io.arrowraft.table.row.KeyOwner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The running and recent queries of a store, with the totals of their tasks. */
public final class QueryRegistry {
  /** How long the tasks of a cancelled query are rejected. It outlasts Spark's task retries. */
  static final Duration REJECTION_TIME = Duration.ofMinutes(10);

  /** The number of finished queries that are kept, of the expensive and of the cheap ones each. */
  static final int RECENT_MAX = 256;

  private static final int CANCELLED_MAX = 4096;
  private static final Duration EXPENSIVE_CPU_TIME = Duration.ofMillis(100);
  private static final Logger LOG = LoggerFactory.getLogger(QueryRegistry.class);

  private final TimeSource time;
  private final SlowLog slow;
  private final TrafficSampler traffic;

  /** Queries that have a running task. The coprocessor limits the number of tasks. */
  private final Map<Key, QueryTotals> running = new LinkedHashMap<>();

  // Oldest first. They are separate so that a stream of cheap queries does not evict the others.
  private final Map<Key, QueryTotals> expensive = new LinkedHashMap<>();
  private final Map<Key, QueryTotals> cheap = new LinkedHashMap<>();

  private final Map<Long, Deadline> cancelled = new LinkedHashMap<>();

  /** Clients choose the ids, so the certificate keeps one from adding to another's totals. */
  private record Key(long id, String certificate) {}

  public QueryRegistry(TimeSource time, SlowLog slow, TrafficSampler traffic) {
    this.time = time;
    this.slow = slow;
    this.traffic = traffic;
  }

  /**
   * Registers a task, which the caller must {@linkplain QueryTask#end end}. The tasks of a client
   * that sends no query id are grouped by their read timestamp.
   *
   * @param span the range that spans the task's ranges
   * @throws QueryCancelledException if the query has been cancelled
   */
  public QueryTask begin(Request request, RpcCall call, Plan plan, KeyRange span) {
    long sentId = request.getContext().getSourceStmt().getStmtId();
    long id = sentId == 0 ? request.getStartTs() : sentId;
    RequestOrigin origin = RequestFields.origin(request.getContext(), call);
    QueryTask task =
        new QueryTask(
            this,
            time,
            new QueryTask.Subject(
                id,
                origin,
                request.getContext().getRegionId(),
                new KeyOwner(plan.scan().tableId(), plan.scan().indexId().orElse(0)),
                span,
                request.getRangesCount()));
    // Formatting a large plan takes long, so it happens outside the lock.
    register(task).ifPresent(newScan -> newScan.describe(plan));
    return task;
  }

  private synchronized Optional<QueryTotals.ScanTotals> register(QueryTask task) {
    QueryTask.Subject subject = task.subject();
    Deadline rejectedUntil = cancelled.get(subject.queryId());
    if (rejectedUntil != null && !rejectedUntil.isExpired(time)) {
      throw new QueryCancelledException(subject.queryId());
    }
    return running.computeIfAbsent(keyOf(task), key -> resume(key, subject.origin())).begin(task);
  }

  private QueryTotals resume(Key key, RequestOrigin origin) {
    QueryTotals earlier = expensive.containsKey(key) ? expensive.remove(key) : cheap.remove(key);
    return earlier != null ? earlier : new QueryTotals(key.id(), origin, time.wallMillis());
  }

  void end(QueryTask task, String outcome) {
    synchronized (this) {
      Key key = keyOf(task);
      QueryTotals query = running.get(key);
      query.end(task, time.wallMillis());
      if (query.tasks().isEmpty()) {
        running.remove(key);
        boolean isCheap = query.cpuNanos() < EXPENSIVE_CPU_TIME.toNanos();
        putEvictingOldest(isCheap ? cheap : expensive, key, query, RECENT_MAX);
      }
    }
    QueryTask.Subject subject = task.subject();
    traffic.onScan(subject.regionId(), subject.owner(), task.progress().rowsScanned());
    if (slow.isSlow(task.latencyNanos())) {
      slow.recordTask(task.toSlowRequest(outcome));
    }
  }

  /** Stops the running tasks of a query, and rejects its later tasks for a while. */
  public CancelQueryResponse cancel(long id) {
    List<QueryTask> tasks = new ArrayList<>();
    List<QueryTotals> known;
    synchronized (this) {
      cancelled.remove(id);
      putEvictingOldest(cancelled, id, Deadline.after(REJECTION_TIME, time), CANCELLED_MAX);
      known = all().filter(query -> query.id() == id).toList();
      for (QueryTotals query : known) {
        query.markCancelled();
        tasks.addAll(query.tasks());
      }
    }
    tasks.forEach(QueryTask::cancel);
    LOG.atInfo()
        .addKeyValue("query", "%016x".formatted(id))
        .addKeyValue("stoppedTasks", tasks.size())
        .log("Query cancelled");
    return CancelQueryResponse.newBuilder()
        .setKnown(!known.isEmpty())
        .setStoppedTasks(tasks.size())
        .build();
  }

  /**
   * Returns the running queries, then the finished ones.
   *
   * @param withValues whether to include keys and the literals of plans
   */
  public synchronized List<QuerySummary> list(boolean withValues) {
    long now = time.wallMillis();
    return all().map(query -> query.summary(now, withValues)).toList();
  }

  private Stream<QueryTotals> all() {
    return Stream.of(running, expensive, cheap).flatMap(queries -> queries.values().stream());
  }

  private static Key keyOf(QueryTask task) {
    return new Key(task.subject().queryId(), task.subject().origin().getCertificate());
  }

  private static <K, V> void putEvictingOldest(Map<K, V> map, K key, V value, int sizeMax) {
    map.put(key, value);
    if (map.size() > sizeMax) {
      map.remove(map.keySet().iterator().next());
    }
  }
}

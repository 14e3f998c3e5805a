package io.arrowraft.server.activity;

import com.google.protobuf.ByteString;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanPrinter;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.activity.QuerySummary;
import io.arrowraft.proto.activity.RequestOrigin;
import io.arrowraft.proto.activity.ScanSummary;
import io.arrowraft.server.slowlog.RequestFields;
import io.arrowraft.table.row.KeyOwner;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The totals of one query's tasks on this store. Guarded by the lock of {@link QueryRegistry}. */
final class QueryTotals {
  /** The tasks on further tables and indexes can be cancelled, but are not counted. */
  private static final int SCANS_MAX = 16;

  private static final int PLAN_CHARS_MAX = 2000;

  private final long id;
  private final RequestOrigin origin;
  private final long startMillis;
  private final Map<KeyOwner, ScanTotals> scans = new LinkedHashMap<>();
  private final Set<QueryTask> tasks = new LinkedHashSet<>();
  private long endMillis;
  private boolean cancelled;

  /** The totals of the tasks on one table or index. */
  static final class ScanTotals {
    private volatile String plan = "";
    private volatile String planWithoutLiterals = "";
    private Bytes start;
    private Bytes end;
    private long tasks;
    private QueryTask.Progress finished = QueryTask.Progress.NONE;

    /** Keeps the plan as text. May be called without the lock. */
    void describe(Plan first) {
      plan = abbreviated(PlanPrinter.print(first));
      planWithoutLiterals = abbreviated(PlanPrinter.printWithoutLiterals(first));
    }

    private static String abbreviated(String text) {
      return text.length() <= PLAN_CHARS_MAX ? text : text.substring(0, PLAN_CHARS_MAX) + "...";
    }

    private void add(KeyRange span) {
      boolean isFirst = tasks++ == 0;
      if (isFirst || span.start().compareTo(start) < 0) {
        start = RequestFields.truncated(span.start());
      }
      if (isFirst || span.end().isEmpty() || (!end.isEmpty() && span.end().compareTo(end) > 0)) {
        end = RequestFields.truncated(span.end());
      }
    }
  }

  QueryTotals(long id, RequestOrigin origin, long startMillis) {
    this.id = id;
    this.origin = origin;
    this.startMillis = startMillis;
  }

  long id() {
    return id;
  }

  /** Returns the running tasks. */
  Set<QueryTask> tasks() {
    return tasks;
  }

  void markCancelled() {
    cancelled = true;
  }

  /** Adds a task. Returns the totals of its scan if it is the scan's first task. */
  Optional<ScanTotals> begin(QueryTask task) {
    tasks.add(task);
    KeyOwner owner = task.subject().owner();
    if (scans.size() == SCANS_MAX && !scans.containsKey(owner)) {
      return Optional.empty();
    }
    ScanTotals scan = scans.computeIfAbsent(owner, absent -> new ScanTotals());
    scan.add(task.subject().span());
    return scan.tasks == 1 ? Optional.of(scan) : Optional.empty();
  }

  void end(QueryTask task, long nowMillis) {
    tasks.remove(task);
    endMillis = nowMillis;
    ScanTotals scan = scans.get(task.subject().owner());
    if (scan != null) {
      scan.finished = scan.finished.plus(task.progress());
    }
  }

  /** Returns the CPU time of the finished tasks. */
  long cpuNanos() {
    return scans.values().stream().mapToLong(scan -> scan.finished.cpuNanos()).sum();
  }

  QuerySummary summary(long nowMillis, boolean withValues) {
    QuerySummary.Builder summary =
        QuerySummary.newBuilder()
            .setId(id)
            .setOrigin(origin)
            .setStartMs(startMillis)
            .setEndMs(tasks.isEmpty() ? endMillis : nowMillis)
            .setRunningTasks(tasks.size())
            .setCancelled(cancelled);
    scans.forEach((owner, scan) -> summary.addScans(summary(owner, scan, withValues)));
    return summary.build();
  }

  private ScanSummary summary(KeyOwner owner, ScanTotals scan, boolean withValues) {
    QueryTask.Progress total =
        tasks.stream()
            .filter(task -> task.subject().owner().equals(owner))
            .map(QueryTask::progress)
            .reduce(scan.finished, QueryTask.Progress::plus);
    ScanSummary.Builder summary =
        ScanSummary.newBuilder()
            .setTableId(owner.tableId())
            .setIndexId(owner.indexId())
            .setPlan(withValues ? scan.plan : scan.planWithoutLiterals)
            .setTasks(scan.tasks)
            .setRowsFromChunks(total.rowsFromChunks())
            .setRowsFromRows(total.rowsScanned() - total.rowsFromChunks())
            .setRowsReturned(total.rowsReturned())
            .setCpuNs(total.cpuNanos());
    if (withValues) {
      summary
          .setStartKey(ByteString.copyFrom(scan.start.unsafeArray()))
          .setEndKey(ByteString.copyFrom(scan.end.unsafeArray()));
    }
    return summary.build();
  }
}

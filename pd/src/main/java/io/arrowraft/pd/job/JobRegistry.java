package io.arrowraft.pd.job;

import io.arrowraft.proto.pd.JobReport;
import io.arrowraft.runtime.TimeSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Keeps the last report of the most recently reported jobs. */
public final class JobRegistry {
  private static final int JOBS_MAX = 256;

  /**
   * The last report of a job.
   *
   * @param owner the identity of the reporting client; empty without TLS
   * @param reportedMillis the wall-clock time at which the report arrived
   */
  public record Entry(JobReport report, String owner, long reportedMillis) {}

  /** Includes the owner, so that a client cannot overwrite the reports of another. */
  private record Key(String owner, long id) {}

  private final TimeSource time;

  /** In order of the last report. */
  private final Map<Key, Entry> entries = new LinkedHashMap<>();

  public JobRegistry(TimeSource time) {
    this.time = time;
  }

  /** Records a report, unless it was delayed beyond the job's final report. */
  public void record(JobReport report, String owner) {
    Key key = new Key(owner, report.getId());
    Entry known = entries.get(key);
    if (known != null && known.report().getState() != JobReport.State.RUNNING) {
      return;
    }
    entries.remove(key);
    entries.put(key, new Entry(report, owner, time.wallMillis()));
    if (entries.size() > JOBS_MAX) {
      evict();
    }
  }

  /** Evicts the oldest job of the owner with the most, so that a client cannot hide other jobs. */
  private void evict() {
    Map<String, Integer> counts = new HashMap<>();
    entries.keySet().forEach(key -> counts.merge(key.owner(), 1, Integer::sum));
    int most = Collections.max(counts.values());
    entries.remove(
        entries.keySet().stream()
            .filter(key -> counts.get(key.owner()) == most)
            .findFirst()
            .orElseThrow());
  }

  /** Returns all jobs, least recently reported first. */
  public List<Entry> all() {
    return List.copyOf(entries.values());
  }
}

package io.arrowraft.dashboard.jobs;

import io.arrowraft.catalog.label.KeyLabel;
import io.arrowraft.dashboard.page.Paged;
import io.arrowraft.dashboard.source.Observed;
import java.util.List;

/**
 * The view of the page "GC and jobs". Times are wall-clock milliseconds since the epoch.
 *
 * @param safePointMillis null if garbage collection has not run yet
 * @param holder the service safe point that holds garbage collection back; null if there is none
 * @param services oldest first
 * @param unresolved ranges whose locks keep the safe point from reaching its target
 * @param jobs running jobs first
 * @param catalog null if the catalog, which contains the schema changes and backups, is readable
 */
public record JobsView(
    long nowMillis,
    boolean gcEnabled,
    long lifeTimeMillis,
    Long safePointMillis,
    ServiceRow holder,
    Paged<ServiceRow> services,
    List<KeyLabel> unresolved,
    List<JobRow> jobs,
    Observed.Staleness catalog) {
  /**
   * A service safe point.
   *
   * @param purpose the kind of job that uses such a name
   * @param expiresMillis null if it never expires
   */
  public record ServiceRow(
      String name, String purpose, String owner, long safePointMillis, Long expiresMillis) {}

  /**
   * A job.
   *
   * @param state {@code running}, {@code finished}, {@code failed}, {@code no contact}, or the
   *     phase of a schema change
   * @param total 0 if unknown
   * @param progress the progress as a phrase
   * @param elapsedMillis null if unknown
   */
  public record JobRow(
      String kind,
      String subject,
      String owner,
      String state,
      long done,
      long total,
      String progress,
      Long elapsedMillis) {}
}

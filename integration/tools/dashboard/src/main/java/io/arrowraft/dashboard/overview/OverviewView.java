package io.arrowraft.dashboard.overview;

import io.arrowraft.dashboard.load.LoadInterval;
import io.arrowraft.dashboard.page.TimeChart;
import io.arrowraft.dashboard.source.Observed;
import java.util.List;

/**
 * The view of the Overview page.
 *
 * @param problems most severe first
 * @param load the last sample; null if there is none
 * @param lastBackupAgeMillis null if no backup is recorded, or the catalog has not been read
 * @param lastBackupPartial whether the last backup contains only selected tables
 * @param logBackupLagMillis the age of the newest checkpoint of a log backup; null if there is none
 * @param catalog null if the catalog is readable
 * @param minutes the time that the charts cover
 */
public record OverviewView(
    List<Problem> problems,
    int stores,
    long storesUp,
    int regions,
    long capacityBytes,
    long availableBytes,
    LoadInterval.Load load,
    Long lastBackupAgeMillis,
    boolean lastBackupPartial,
    Long logBackupLagMillis,
    Observed.Staleness catalog,
    int minutes,
    List<TimeChart> charts) {
  /** A problem and its remedy, as sentences in which backticks enclose commands. */
  public record Problem(boolean critical, String text, String remedy) {}
}

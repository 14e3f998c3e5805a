package io.arrowraft.cli.backup;

import io.arrowraft.backup.directory.BackupSummary;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.log.LogWindow;
import io.arrowraft.cli.progress.ProgressBars;
import io.arrowraft.keys.Timestamps;
import java.time.Instant;
import java.util.Locale;
import me.tongfei.progressbar.ProgressBar;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The output of backup and restore: progress and notes on standard error, results on standard
 * output. Called by one thread at a time.
 */
final class BackupOutput implements BackupListener, AutoCloseable {
  private final CommandSpec spec;
  private ProgressBar bar;

  BackupOutput(CommandSpec spec) {
    this.spec = spec;
  }

  @Override
  public void begin(String phase, long expected) {
    close();
    bar = ProgressBars.of(phase, expected > 0 ? expected : -1);
  }

  @Override
  public void reached(long steps) {
    bar.stepTo(steps);
  }

  @Override
  public void note(String text) {
    // On a terminal, the progress bar leaves the cursor at the end of its line, so start a new
    // line.
    spec.commandLine().getErr().println((bar == null ? "" : System.lineSeparator()) + text);
  }

  void result(String text) {
    close();
    spec.commandLine().getOut().println(text);
  }

  /** Prints the times that the log can restore. */
  void result(LogWindow window) {
    if (window.intervals().isEmpty()) {
      result("The log has no restorable time yet.");
      return;
    }
    window.intervals().forEach(interval -> result("Restorable with --at: " + interval));
    window.gaps().forEach(gap -> result("Incomplete: " + gap));
    result("Compared with the cluster up to " + Timestamps.describe(window.verifiedUpTo().value()));
  }

  /** Prints a one-line summary of a point-in-time restore. */
  void replayed(String prefix, BackupSummary state) {
    result(
        "%sbackup %d and the log up to %s: %s with %s, %s, %s"
            .formatted(
                prefix,
                state.number(),
                Timestamps.describe(state.timestamp().value()),
                count(state.tables(), "table"),
                count(state.rows(), "row"),
                count(state.keys(), "other key"),
                count(state.rawKeys(), "raw key")));
  }

  /** Prints a one-line summary of a backup. */
  void result(String prefix, BackupSummary backup) {
    result(
        String.format(
            Locale.ROOT,
            "%sbackup %d of %s (%s, %,d bytes): %s with %s, %s, %s",
            prefix,
            backup.number(),
            Instant.ofEpochMilli(backup.timestamp().physicalMillis()),
            backup.incremental() ? "incremental" : "full",
            backup.fileBytes(),
            count(backup.tables(), "table"),
            count(backup.rows(), "row"),
            count(backup.keys(), "other key"),
            count(backup.rawKeys(), "raw key")));
  }

  void warnOfRawKeys(BackupSummary backup) {
    if (backup.rawKeys() > 0) {
      note(
          "Raw keys are not a snapshot: each has the value and expiry that it had when it was read.");
    }
  }

  private static String count(long count, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
  }

  @Override
  public void close() {
    if (bar != null) {
      bar.close();
      bar = null;
    }
  }
}

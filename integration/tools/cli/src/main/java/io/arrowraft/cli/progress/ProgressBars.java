package io.arrowraft.cli.progress;

import java.io.PrintStream;
import java.util.concurrent.TimeUnit;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarConsumer;
import me.tongfei.progressbar.ProgressBarStyle;

/**
 * Displays progress on standard error. On a terminal, it shows an animated bar that is cleared on
 * completion. Otherwise, it prints a line every few seconds.
 */
public final class ProgressBars {
  /**
   * The system property, set by the launcher, that specifies whether standard error is a terminal.
   */
  private static final String TERMINAL = "arrowraft.terminal";

  private static final int UPDATE_MILLIS = 500;
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(4);
  private static final int LINE_LENGTH = 100;

  private ProgressBars() {}

  /**
   * Starts a progress display, which ends when it is closed.
   *
   * @param expected the approximate number of steps, or -1 if unknown
   */
  public static ProgressBar of(String task, long expected) {
    ProgressBarBuilder builder =
        new ProgressBarBuilder()
            .setTaskName("   " + task)
            .setInitialMax(expected)
            .setStyle(ProgressBarStyle.ASCII)
            .setUpdateIntervalMillis(UPDATE_MILLIS)
            .continuousUpdate()
            .clearDisplayOnFinish();
    if (!Boolean.getBoolean(TERMINAL)) {
      builder.setConsumer(new Lines(System.err));
    }
    return builder.build();
  }

  /** A long-running task that returns a result. */
  public interface Step<T> {
    T run() throws Exception;
  }

  /** Runs a task of unknown duration while displaying progress. */
  public static <T> T during(String task, Step<T> step) throws Exception {
    try (ProgressBar bar = of(task, -1)) {
      return step.run();
    }
  }

  /**
   * Prints progress when standard error is not a terminal. A task that finishes within a few
   * seconds prints nothing.
   */
  private static final class Lines implements ProgressBarConsumer {
    private final PrintStream out;
    private long last = System.nanoTime();

    Lines(PrintStream out) {
      this.out = out;
    }

    @Override
    public void accept(String line) {
      long now = System.nanoTime();
      if (now - last >= SILENCE_NANOS) {
        last = now;
        out.println(line.stripTrailing());
      }
    }

    @Override
    public int getMaxRenderedLength() {
      return LINE_LENGTH;
    }

    @Override
    public void close() {
      // There is nothing to close.
    }
  }
}

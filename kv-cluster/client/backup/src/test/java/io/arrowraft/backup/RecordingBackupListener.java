package io.arrowraft.backup;

import io.arrowraft.backup.job.BackupListener;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * A listener that records notes and progress, and runs a callback at each step of the copy phase.
 */
class RecordingBackupListener implements BackupListener {
  final List<String> notes = new ArrayList<>();
  final List<Long> steps = new ArrayList<>();
  private final LongConsumer atStep;
  private boolean copying;

  RecordingBackupListener() {
    this(step -> {});
  }

  RecordingBackupListener(LongConsumer atStep) {
    this.atStep = atStep;
  }

  static RecordingBackupListener failingAt(long keys) {
    return new RecordingBackupListener(
        step -> {
          if (step >= keys) {
            throw new IllegalStateException("interrupted");
          }
        });
  }

  /** Called on the caller's thread when the copy phase starts. */
  void copying() {}

  @Override
  public void begin(String phase, long expected) {
    copying = phase.endsWith("keys");
    if (copying) {
      copying();
    }
  }

  @Override
  public void reached(long step) {
    if (copying) {
      steps.add(step);
      atStep.accept(step);
    }
  }

  @Override
  public void note(String text) {
    notes.add(text);
  }
}

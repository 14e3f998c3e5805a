package io.arrowraft.backup.log;

import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.keys.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * An external sort that keeps the last added version of each key, including deletions. Memory use
 * is limited to one buffer and a logarithmic number of open files.
 */
public final class LogMerge {
  private static final int FAN_IN = 32;

  /** Estimated heap overhead of a buffered version. */
  private static final int VERSION_OVERHEAD_BYTES = 200;

  /**
   * A sorted temporary file.
   *
   * @param level the number of merges that its versions have been through
   */
  private record Run(String name, int level) {}

  private final BackupStorage scratch;
  private final long bufferBytesMax;
  private final TreeMap<Bytes, LogVersion> buffer = new TreeMap<>();

  /** Oldest first, so levels never increase along the list. */
  private final List<Run> runs = new ArrayList<>();

  private long bufferBytes;
  private int files;

  public LogMerge(BackupStorage scratch, long bufferBytesMax) {
    this.scratch = scratch;
    this.bufferBytesMax = bufferBytesMax;
  }

  void add(LogVersion version) throws IOException {
    LogVersion replaced = buffer.put(version.key(), version);
    bufferBytes +=
        version.bytes() + (replaced == null ? VERSION_OVERHEAD_BYTES : -replaced.bytes());
    if (bufferBytes >= bufferBytesMax) {
      spill();
    }
  }

  /** Returns the result in key order. The caller closes it. */
  public Sorted finish() throws IOException {
    spill();
    return new Sorted(runs);
  }

  private void spill() throws IOException {
    runs.add(write(buffer.values().iterator(), 0));
    buffer.clear();
    bufferBytes = 0;
    while (runs.size() >= FAN_IN
        && runs.get(runs.size() - FAN_IN).level() == runs.get(runs.size() - 1).level()) {
      List<Run> inputs = runs.subList(runs.size() - FAN_IN, runs.size());
      Run merged;
      try (Sorted sorted = new Sorted(inputs)) {
        merged = write(sorted, inputs.get(0).level() + 1);
      }
      inputs.clear();
      runs.add(merged);
    }
  }

  private Run write(Iterator<LogVersion> versions, int level) throws IOException {
    Run run = new Run("runs/" + files++, level);
    LogFile.write(scratch, run.name(), versions, Long.MAX_VALUE);
    return run;
  }

  private record Head(LogVersion version, int run) {}

  /** Merges runs, and deletes them when it is closed. */
  public final class Sorted implements Iterator<LogVersion>, Closeable {
    private final List<Run> inputs;
    private final List<LogFile> readers = new ArrayList<>();
    private final PriorityQueue<Head> heads =
        new PriorityQueue<>(
            Comparator.comparing((Head head) -> head.version().key())
                .thenComparingInt(head -> -head.run()));

    private Sorted(List<Run> inputs) {
      this.inputs = List.copyOf(inputs);
      for (Run run : inputs) {
        readers.add(new LogFile(scratch, run.name()));
        advance(readers.size() - 1);
      }
    }

    private void advance(int run) {
      if (readers.get(run).hasNext()) {
        heads.add(new Head(readers.get(run).next(), run));
      }
    }

    @Override
    public boolean hasNext() {
      return !heads.isEmpty();
    }

    public LogVersion peek() {
      return heads.element().version();
    }

    @Override
    public LogVersion next() {
      LogVersion newest = peek();
      while (hasNext() && peek().key().equals(newest.key())) {
        advance(heads.remove().run());
      }
      return newest;
    }

    @Override
    public void close() throws IOException {
      for (int i = 0; i < readers.size(); i++) {
        readers.get(i).close();
        scratch.delete(inputs.get(i).name());
      }
    }
  }
}

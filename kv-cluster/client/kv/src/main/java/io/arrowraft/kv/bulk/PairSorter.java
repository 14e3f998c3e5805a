package io.arrowraft.kv.bulk;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

/**
 * An external merge sort of pairs by key. Each run is sorted in memory; if there is more than one,
 * the runs are spilled to files and merged. Not thread-safe.
 */
public final class PairSorter implements AutoCloseable {
  private static final Comparator<KeyValue> BY_KEY =
      Comparator.comparing(KeyValue::key, Bytes::compareTo);

  /**
   * Estimated heap overhead of a pair (object and array headers), in addition to its key and value.
   */
  private static final int PAIR_OVERHEAD_BYTES = 96;

  private final long bufferBytesMax;
  private final Optional<Path> directory;
  private final List<SpilledRun> runs = new ArrayList<>();
  private List<KeyValue> buffer = new ArrayList<>();
  private long bufferedBytes;
  private int at;
  private PriorityQueue<Head> merge;

  private record Head(KeyValue pair, SpilledRun run) {}

  /** Creates a sorter that spills to a directory, or else to that of temporary files. */
  public PairSorter(long bufferBytesMax, Optional<Path> directory) {
    this.bufferBytesMax = bufferBytesMax;
    this.directory = directory;
  }

  public void add(KeyValue pair) {
    buffer.add(pair);
    bufferedBytes += pair.key().length() + pair.value().length() + PAIR_OVERHEAD_BYTES;
    if (bufferedBytes >= bufferBytesMax) {
      spill();
    }
  }

  private void spill() {
    buffer.sort(BY_KEY);
    runs.add(
        SpilledRun.write(
            directory.orElseGet(() -> Path.of(System.getProperty("java.io.tmpdir"))), buffer));
    releaseBuffer();
  }

  void releaseBuffer() {
    buffer = new ArrayList<>();
    bufferedBytes = 0;
  }

  /** Ends the input. */
  public void finish() {
    if (runs.isEmpty()) {
      buffer.sort(BY_KEY);
      return;
    }
    if (!buffer.isEmpty()) {
      spill();
    }
    merge = new PriorityQueue<>(Comparator.comparing(Head::pair, BY_KEY));
    runs.forEach(this::advance);
  }

  private void advance(SpilledRun run) {
    KeyValue next = run.next();
    if (next != null) {
      merge.add(new Head(next, run));
    }
  }

  /** Returns the next pair in key order, or null after the last one. Requires {@link #finish}. */
  public KeyValue next() {
    if (merge == null) {
      return at < buffer.size() ? buffer.set(at++, null) : null;
    }
    Head smallest = merge.poll();
    if (smallest == null) {
      return null;
    }
    advance(smallest.run());
    return smallest.pair();
  }

  /** Returns the number of spill files. */
  public int spilledRuns() {
    return runs.size();
  }

  @Override
  public void close() {
    runs.forEach(SpilledRun::close);
  }
}

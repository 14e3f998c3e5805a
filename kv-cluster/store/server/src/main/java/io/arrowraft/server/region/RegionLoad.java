package io.arrowraft.server.region;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts the requests to a region, and samples their keys while a load-based split point is being
 * chosen. The overhead for an idle region is negligible. Thread-safe.
 */
public final class RegionLoad {
  private static final QueryKind[] KINDS = QueryKind.values();
  private static final int KEYS_READ = KINDS.length;
  private static final int BYTES_READ = KINDS.length + 1;
  private static final int WRITES = KINDS.length + 2;
  private static final int SLOTS = KINDS.length + 3;
  private static final int SAMPLES_MAX = 512;

  private volatile AtomicLongArray slots;
  private volatile KeySamples samples;

  /** Counts a request. Reads use {@link #onRead} instead. */
  public void onRequest(QueryKind kind) {
    slots().getAndIncrement(kind.ordinal());
  }

  /** Counts a completed read. */
  public void onRead(QueryKind kind, long keys, long bytes) {
    AtomicLongArray counted = slots();
    counted.getAndIncrement(kind.ordinal());
    counted.getAndAdd(KEYS_READ, keys);
    counted.getAndAdd(BYTES_READ, bytes);
  }

  /** Counts a write request and samples its first key if needed. */
  public void onWrite(List<WriteBatch.Operation> mutations) {
    slots().getAndIncrement(WRITES);
    if (!mutations.isEmpty() && isSampleWanted()) {
      sample(spanOf(mutations.get(0)));
    }
  }

  private static KeyRange spanOf(WriteBatch.Operation operation) {
    if (operation instanceof WriteBatch.Put put) {
      return KeyRange.point(put.key());
    }
    if (operation instanceof WriteBatch.Delete delete) {
      return KeyRange.point(delete.key());
    }
    WriteBatch.DeleteRange range = (WriteBatch.DeleteRange) operation;
    return KeyRange.of(range.start(), range.end());
  }

  /** Returns whether the current request's keys should be passed to {@link #sample}. */
  public boolean isSampleWanted() {
    KeySamples wanted = samples;
    return wanted != null && wanted.wantsNext();
  }

  public void sample(KeyRange span) {
    KeySamples wanted = samples;
    if (wanted != null) {
      wanted.add(span);
    }
  }

  /** Starts sampling and discards any previous samples. */
  public void startSampling() {
    samples = new KeySamples(SAMPLES_MAX);
  }

  public void stopSampling() {
    samples = null;
  }

  /** Returns the samples collected so far, or an empty list if sampling is off. */
  public List<KeyRange> samples() {
    KeySamples wanted = samples;
    return wanted == null ? List.of() : wanted.all();
  }

  /** Returns the counts since the previous call and resets them. */
  public LoadCounts take() {
    LoadCounts taken = new LoadCounts();
    AtomicLongArray counted = slots;
    if (counted != null) {
      for (QueryKind kind : KINDS) {
        taken.addRequests(kind, counted.getAndSet(kind.ordinal(), 0));
      }
      taken.addRead(counted.getAndSet(KEYS_READ, 0), counted.getAndSet(BYTES_READ, 0));
      taken.addWrites(counted.getAndSet(WRITES, 0));
    }
    return taken;
  }

  private AtomicLongArray slots() {
    AtomicLongArray present = slots;
    return present != null ? present : createSlots();
  }

  private synchronized AtomicLongArray createSlots() {
    if (slots == null) {
      slots = new AtomicLongArray(SLOTS);
    }
    return slots;
  }
}

package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.KeyValueValidator;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.region.RegionCalls;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * A read-only view of the data as of one timestamp. It holds no resources and need not be closed.
 */
public final class SnapshotReader implements TransactionalReader {
  private final RegionCalls calls;
  private final LockResolvingReader reads;
  private final KeyValueValidator rules;
  private final Timestamp timestamp;
  private final String caller;
  private final boolean stale;

  SnapshotReader(
      RegionCalls calls, LockResolver resolver, Timestamp timestamp, String caller, boolean stale) {
    this.stale = stale;
    this.caller = caller;
    this.calls = calls;
    this.reads = new LockResolvingReader(calls, resolver, timestamp.value());
    this.rules = new KeyValueValidator(calls.options().limits());
    this.timestamp = timestamp;
  }

  @Override
  public Timestamp timestamp() {
    return timestamp;
  }

  /** Returns whether this is a {@linkplain Transactions#staleSnapshot stale snapshot}. */
  public boolean isStale() {
    return stale;
  }

  @Override
  public CompletableFuture<Optional<Bytes>> get(Bytes key) {
    return calls.operation(
        backoff -> reads.get(rules.key(key), backoff.onBehalfOf(caller).stale(stale)));
  }

  @Override
  public CompletableFuture<Map<Bytes, Bytes>> batchGet(Collection<Bytes> keys) {
    List<Bytes> ordered = List.copyOf(new TreeSet<>(keys));
    return calls.operation(
        backoff -> {
          ordered.forEach(rules::key);
          Map<Bytes, Bytes> found = new TreeMap<>();
          return reads
              .batchGet(ordered, found, backoff.onBehalfOf(caller).stale(stale))
              .thenApply(done -> found);
        });
  }

  @Override
  public CompletableFuture<ScanPage> scan(ScanRange range, int limit) {
    return calls.operation(
        backoff ->
            reads.scan(range, rules.scanLimit(limit), backoff.onBehalfOf(caller).stale(stale)));
  }
}

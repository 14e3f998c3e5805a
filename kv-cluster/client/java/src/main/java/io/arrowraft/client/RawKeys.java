package io.arrowraft.client;

import io.arrowraft.client.data.CasResult;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.options.LostResponsePolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.bulk.Imports;
import io.arrowraft.kv.bulk.PairSource;
import io.arrowraft.kv.job.ReportedJob;
import io.arrowraft.kv.raw.AsyncRawClient;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Keys and values that bypass transactions, for the lowest latency. They keep no history, may
 * expire, and are stored separately from tables and transactional keys. Only operations on a single
 * key are atomic. Obtain it from {@link Database#raw}.
 */
public final class RawKeys {
  private final Waits waits;
  private final AsyncRawClient raw;
  private final Imports imports;

  RawKeys(Database database) {
    this.waits = database.waits();
    this.raw = database.client().raw();
    this.imports = database.client().imports();
  }

  /** Returns the value of a key, or empty if the key does not exist. */
  public Optional<Bytes> get(Bytes key) {
    return waits.read(() -> raw.get(key));
  }

  /** Returns the values of the given keys, in key order. Keys that do not exist are omitted. */
  public Map<Bytes, Bytes> getAll(Collection<Bytes> keys) {
    return waits.read(() -> raw.batchGet(keys));
  }

  /** Returns the time until a key expires: zero if it never does, or empty if it does not exist. */
  public Optional<Duration> timeToLive(Bytes key) {
    return waits.read(() -> raw.getKeyTtl(key));
  }

  /**
   * Returns a scan of a range of keys. It is not a snapshot: it may see concurrent writes.
   *
   * @param start the first key, inclusive; {@link Bytes#EMPTY} for no lower bound
   * @param end the last key, exclusive; {@link Bytes#EMPTY} for no upper bound
   */
  public Scan<KeyValue> scan(Bytes start, Bytes end) {
    return new Scan<>(
        () -> Cursor.ofKeys(start, end, (range, rows) -> waits.read(() -> raw.scan(range, rows))));
  }

  /** Returns a scan of the keys that start with {@code prefix}. */
  public Scan<KeyValue> scanPrefix(Bytes prefix) {
    return scan(prefix, KeyRange.prefixEnd(prefix.toByteArray()));
  }

  /** Stores a value. {@link LostResponsePolicy} determines what happens if the response is lost. */
  public void put(Bytes key, Bytes value) {
    waits.write(() -> raw.put(key, value));
  }

  /**
   * Stores a value that expires.
   *
   * @param timeToLive a whole number of seconds, at least one
   */
  public void put(Bytes key, Bytes value, Duration timeToLive) {
    waits.write(() -> raw.put(key, value, timeToLive));
  }

  /** Stores several values. After a failure, some of them may have been stored. */
  public void putAll(Map<Bytes, Bytes> pairs) {
    waits.write(() -> raw.batchPut(pairs));
  }

  /**
   * Atomically stores a value if the key does not exist.
   *
   * @throws OutcomeUnknownException if the response was lost
   */
  public CasResult putIfAbsent(Bytes key, Bytes value) {
    return waits.write(() -> raw.compareAndSwap(key, Optional.empty(), value));
  }

  /**
   * Atomically stores a value if the key's current value equals {@code expected}.
   *
   * @throws OutcomeUnknownException if the response was lost
   */
  public CasResult compareAndSwap(Bytes key, Bytes expected, Bytes value) {
    return waits.write(() -> raw.compareAndSwap(key, Optional.of(expected), value));
  }

  /** Deletes a key. Succeeds even if the key does not exist. */
  public void delete(Bytes key) {
    waits.write(() -> raw.delete(key));
  }

  /** Deletes several keys. After a failure, some of them may have been deleted. */
  public void deleteAll(Collection<Bytes> keys) {
    waits.write(() -> raw.batchDelete(keys));
  }

  /**
   * Deletes a range of keys, one region at a time.
   *
   * @param start the first key, inclusive; {@link Bytes#EMPTY} for no lower bound
   * @param end the last key, exclusive; {@link Bytes#EMPTY} for no upper bound
   */
  public void deleteRange(Bytes start, Bytes end) {
    waits.write(() -> raw.deleteRange(start, end));
  }

  /** Returns a loader, which stores any number of pairs and overwrites existing values. */
  public Loader<KeyValue> loader() {
    return new Loader<>(
        waits,
        (feed, importing) ->
            importing.isEmpty()
                ? feed.forEachBatch(this::putBatch)
                : feed.run(
                    Function.identity(),
                    (pairs, progress) -> {
                      ReportedJob job = imports.report("raw keys", "keys");
                      return job.endingWith(
                          imports.raw(
                              PairSource.of(pairs),
                              importing.get(),
                              progress.andThen(done -> job.progress(done, 0))));
                    }));
  }

  private void putBatch(List<KeyValue> batch) {
    Map<Bytes, Bytes> pairs = new TreeMap<>();
    batch.forEach(pair -> pairs.put(pair.key(), pair.value()));
    putAll(pairs);
  }
}

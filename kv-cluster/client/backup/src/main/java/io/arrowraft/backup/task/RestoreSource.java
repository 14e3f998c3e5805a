package io.arrowraft.backup.task;

import io.arrowraft.backup.directory.MergedPairs;
import io.arrowraft.backup.format.PartId;
import io.arrowraft.backup.format.SavedRawPair;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.kv.bulk.PairSource;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Supplies one import of a restore with the pairs of a part between two checkpoints. Called by the
 * client's encoder threads, one at a time. Imports do not support TTLs, so raw pairs that expire
 * are buffered and written with puts after the import.
 */
public final class RestoreSource implements PairSource {
  /** Estimated heap overhead of a buffered pair. */
  private static final int HELD_PAIR_BYTES = 128;

  /** Resume mode is set because the target range is not empty after the first checkpoint. */
  public static final ImportOptions IMPORT = ImportOptions.defaults().ofSortedPairs().resuming();

  /** How long an import may go without reading a pair. Its requests have their own timeouts. */
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(15);

  private final BackupTask.Context context;
  private final AsyncClient client;
  private final RestoreRecord restore;
  private final MergedPairs pairs;
  private final byte[] prefix;
  private final boolean raw;
  private final List<SavedRawPair> expiring = new ArrayList<>();
  private final AtomicLong bytesLeft;
  private Bytes lastKey;
  private boolean exhausted;

  public RestoreSource(
      BackupTask.Context context,
      RestoreRecord restore,
      PartId part,
      MergedPairs pairs,
      long bytes) {
    this.context = context;
    this.client = context.client();
    this.restore = restore;
    this.pairs = pairs;
    this.prefix =
        part.inTable() ? TableKeys.tablePrefix(restore.tableIds().get(part.table())) : new byte[0];
    this.raw = part.equals(PartId.RAW);
    this.bytesLeft = new AtomicLong(bytes);
  }

  /**
   * Runs the import, and returns the position after it. Blocks the calling thread.
   *
   * @param progress receives the number of pairs imported so far
   */
  public RestoreRecord.Position run(ImportOptions options, LongConsumer progress) {
    KeyRange range = KeyRange.prefix(prefix);
    CompletableFuture<Long> running =
        raw
            ? context.imports().raw(this, options, progress)
            : context.imports().versions(range.start(), range.end(), this, options, progress);
    try {
      long imported = await(running);
      putExpiring(put -> progress.accept(imported + put));
      return after(imported);
    } finally {
      running.cancel(false);
    }
  }

  /** Waits as long as the import progresses, because a rate limit can make it arbitrarily slow. */
  private long await(CompletableFuture<Long> running) {
    while (true) {
      long before = bytesLeft.get();
      try {
        return client.await(running, STALL_TIMEOUT);
      } catch (OutcomeUnknownException timeout) {
        if (running.isCompletedExceptionally() || bytesLeft.get() == before) {
          throw timeout;
        }
      }
    }
  }

  /**
   * Checks that this run still owns the restore. The import already has its commit timestamp at
   * this point. If the check passes, any data that this run sends, however late, is older than all
   * writes made after another run has completed the restore.
   */
  @Override
  public CompletableFuture<Void> prepare() {
    return client.snapshot().thenCompose(restore::requireOwnership);
  }

  @Override
  public KeyValue next() {
    return raw ? nextWithoutTtl() : nextSaved();
  }

  private KeyValue nextWithoutTtl() {
    for (KeyValue pair = nextSaved(); pair != null; pair = nextSaved()) {
      SavedRawPair saved = SavedRawPair.decode(pair);
      if (!saved.expires()) {
        return saved.pair();
      }
      expiring.add(saved);
      bytesLeft.addAndGet(-HELD_PAIR_BYTES);
    }
    return null;
  }

  private KeyValue nextSaved() {
    if (bytesLeft.get() <= 0) {
      return null;
    }
    KeyValue pair = pairs.next();
    if (pair == null) {
      exhausted = true;
      return null;
    }
    lastKey = pair.key();
    long bytes = (long) pair.key().length() + pair.value().length();
    bytesLeft.addAndGet(-bytes);
    context.throttle().accept(bytes);
    // Only the key prefix needs rewriting. Values contain no table id, and index values refer to
    // rows by handle.
    byte[] key = pair.key().toByteArray();
    System.arraycopy(prefix, 0, key, 0, prefix.length);
    return new KeyValue(Bytes.wrap(key), pair.value());
  }

  /**
   * Writes the buffered expiring pairs after the import has finished. Blocks the calling thread.
   *
   * @param progress receives the number of these pairs processed so far
   */
  private void putExpiring(LongConsumer progress) {
    for (int from = 0; from < expiring.size(); from += SavedRawPair.IN_FLIGHT_MAX) {
      int to = Math.min(expiring.size(), from + SavedRawPair.IN_FLIGHT_MAX);
      client.await(prepare());
      Timestamp now = client.await(client.timestamp());
      client.await(
          CompletableFuture.allOf(
              expiring.subList(from, to).stream()
                  .map(pair -> pair.putUnlessExpired(client.raw(), now))
                  .toArray(CompletableFuture<?>[]::new)));
      progress.accept(to);
    }
  }

  /** Returns the restore position after this source's pairs have been written. */
  private RestoreRecord.Position after(long imported) {
    RestoreRecord.Position before = restore.position();
    long done = before.pairs() + imported + expiring.size();
    return exhausted
        ? new RestoreRecord.Position(before.part() + 1, "", done)
        : new RestoreRecord.Position(
            before.part(), HexFormat.of().formatHex(lastKey.next().unsafeArray()), done);
  }
}

package io.arrowraft.kv.bulk;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.KeyValueValidator;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionTask;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.SharedDefaults;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes runs (sorted lists of pairs) to a {@link StagedRange}: large runs as SST files and small
 * runs as transactions. A file must reach the stores of all peers, whereas a transaction needs only
 * a majority, so a run whose files cannot be uploaded falls back to transactions.
 *
 * <p>Only one run may be written at a time. Until the run's future completes, the client's event
 * loop owns the writer's state.
 */
public final class RunWriter {
  private static final Logger LOG = LoggerFactory.getLogger(RunWriter.class);

  /**
   * Approximate size of the keys and values in one transaction. Smaller runs are not written as
   * files.
   */
  private static final int TRANSACTION_BYTES = 256 << 10;

  /**
   * Number of bytes written before this writer splits off a new region. It is below the size at
   * which a store splits automatically, because a split invalidates in-flight SST files.
   */
  private static final long REGION_BYTES = SharedDefaults.REGION_SPLIT_BYTES / 2;

  /** Minimum size of a run that triggers a region split. */
  private static final long SPLIT_BYTES_MIN = 1 << 20;

  /** Maximum number of attempts to ingest a file before falling back to transactions. */
  private static final int ATTEMPTS_MAX = 8;

  private final RegionCalls calls;
  private final RunLog log;
  private final KeyValueValidator rules;
  private final RandomGenerator names;
  private final List<Long> runs = new ArrayList<>();

  private long bytesSinceSplit = REGION_BYTES;
  private int parts;

  RunWriter(RegionCalls calls, RunLog log) {
    this.calls = calls;
    this.log = log;
    this.rules = new KeyValueValidator(calls.options().limits());
    this.names = calls.environment().random().generator("bulk-import");
  }

  /**
   * Writes a run.
   *
   * @param pairs the pairs in key order; the writer takes ownership of the list
   * @throws InvalidRequestException with {@link ErrorCode#KEY_EXISTS} if two pairs have the same
   *     key
   */
  public CompletableFuture<Void> write(List<KeyValue> pairs) {

    long bytes = 0;
    Bytes before = null;
    for (KeyValue pair : pairs) {
      if (pair.key().equals(before)) {
        throw RunAudit.duplicateKey(before);
      }
      before = pair.key();
      bytes += rules.key(pair.key()).length() + rules.value(pair.value()).length();
    }
    if (bytes < TRANSACTION_BYTES) {
      return commit(pairs);
    }
    return splitIfDue(pairs.get(0).key(), bytes)
        .thenCompose(split -> log.transactions().timestamp())
        .thenComposeAsync(run -> ingest(run.value(), pairs), calls.loop()::run)
        .exceptionallyCompose(failure -> commitInstead(pairs, Async.cause(failure)));
  }

  /** Returns the ids of the runs that together contain every written pair exactly once. */
  public List<Long> runs() {
    return List.copyOf(runs);
  }

  private CompletableFuture<Void> splitIfDue(Bytes key, long bytes) {
    bytesSinceSplit += bytes;
    if (bytesSinceSplit <= REGION_BYTES || bytes < SPLIT_BYTES_MIN) {
      return CompletableFuture.completedFuture(null);
    }
    bytesSinceSplit = bytes;
    return BulkImport.splitAt(calls, KeySpace.TRANSACTIONAL, key);
  }

  private CompletableFuture<Void> ingest(long run, List<KeyValue> pairs) {
    RegionImport<?, ?> regions =
        new RegionImport<>(
            calls, new ImportKind.Transactional(run), ImportOptions.defaults(), names);
    Map<Bytes, Integer> attempts = new TreeMap<>();
    RegionTask<KeyValue> send =
        (batch, backoff) -> {
          if (attempts.merge(batch.items().get(0).key(), 1, Integer::sum) > ATTEMPTS_MAX) {
            return CompletableFuture.failedFuture(
                new RoutingException(
                    ErrorCode.REGION_UNAVAILABLE,
                    "Failed to upload SST files to all stores of " + batch.region()));
          }
          // The region epoch is fixed before the log is checked, so any later split invalidates the
          // file.
          return announce(run, true, batch.items())
              .thenCompose(open -> regions.run(batch, backoff));
        };
    // Allow busy stores more than the operation timeout: falling back to transactions would add to
    // their load.
    return calls
        .forEachRegion(
            pairs,
            BulkImport.wholeRegions(KeySpace.TRANSACTIONAL),
            send,
            calls.batchBackoff(ImportOptions.defaults().sliceTimeout()))
        .thenRun(() -> runs.add(run));
  }

  private CompletableFuture<Void> commitInstead(List<KeyValue> pairs, Throwable cause) {
    if (!(cause instanceof ArrowraftException failure)
        || failure instanceof InvalidRequestException
        || failure.code() == ErrorCode.STALLED) {
      return CompletableFuture.failedFuture(cause);
    }
    LOG.warn(
        "Failed to ingest SST files, falling back to slower transactional writes: reason={}",
        cause.toString());

    return commit(pairs);
  }

  private CompletableFuture<Void> commit(List<KeyValue> pairs) {
    if (pairs.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    int count = 0;
    for (long bytes = 0; count < pairs.size() && bytes < TRANSACTION_BYTES; count++) {
      bytes += pairs.get(count).key().length() + pairs.get(count).value().length();
    }
    List<KeyValue> some = pairs.subList(0, count);
    return log.transactions()
        .retrying(
            transaction -> {
              long run = transaction.timestamp().value();
              transaction.markAsBatchWrite();
              transaction.lock(log.fence(run));
              some.forEach(pair -> transaction.put(pair.key(), pair.value()));
              return announce(run, false, some).thenApply(open -> run);
            })
        .thenAccept(runs::add)
        .thenCompose(committed -> commit(pairs.subList(some.size(), pairs.size())));
  }

  private CompletableFuture<Void> announce(long run, boolean ingested, List<KeyValue> pairs) {
    return log.announce(
        new RunLog.Entry(
            run, parts++, ingested, pairs.get(0).key(), pairs.get(pairs.size() - 1).key()));
  }
}

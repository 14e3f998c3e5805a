package io.arrowraft.client.bulk;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.client.keyvalue.KeyRules;
import io.arrowraft.client.keyvalue.KeyValue;
import io.arrowraft.client.region.KeySpace;
import io.arrowraft.client.region.RegionCalls;
import io.arrowraft.client.region.RegionTask;
import io.arrowraft.keys.Bytes;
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
 * Writer of runs into a {@link StagedRange}: large ones as files, small ones in transactions. Files
 * need the stores of all peers and transactions only a majority, so a run whose files do not get
 * through goes in transactions, too.
 *
 * <p>One run at a time: its future hands the state on between the caller and the client's loop.
 */
public final class RunWriter {
  private static final Logger LOG = LoggerFactory.getLogger(RunWriter.class);

  /** Keys and values of a transaction, about; less is not worth a file. */
  private static final int TRANSACTION_BYTES = 256 << 10;

  /** Less than what a store splits by itself, which would void files that are on their way. */
  private static final long REGION_BYTES = SharedDefaults.REGION_SPLIT_BYTES / 2;

  /** A run of less does not begin a region. */
  private static final long SPLIT_BYTES_MIN = 1 << 20;

  /** How often a file is made before transactions take its place. */
  private static final int ATTEMPTS_MAX = 8;

  private final RegionCalls calls;
  private final RunLog log;
  private final KeyRules rules;
  private final RandomGenerator names;
  private final List<Long> runs = new ArrayList<>();

  private long bytesSinceSplit = REGION_BYTES;
  private int parts;

  RunWriter(RegionCalls calls, RunLog log) {
    this.calls = calls;
    this.log = log;
    this.rules = new KeyRules(calls.options().limits());
    this.names = calls.environment().random().generator("bulk-import");
  }

  /**
   * Sends a run.
   *
   * @param pairs in key order; this writer's from now on
   * @throws InvalidRequestException {@link ErrorCode#KEY_EXISTS} if two of them have one key
   */
  public CompletableFuture<Void> write(List<KeyValue> pairs) {

    long bytes = 0;
    Bytes before = null;
    for (KeyValue pair : pairs) {
      if (pair.key().equals(before)) {
        throw RunAudit.twice(before);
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

  /** The runs that hold all that was written, each pair once. */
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
                    "files do not get to all stores of " + batch.region()));
          }
          // The region and its epoch are chosen before the log is asked: a later split voids the
          // file.
          return announce(run, true, batch.items())
              .thenCompose(open -> regions.run(batch, backoff));
        };
    // Busy stores get more time than for an operation, since transactions would only add to their
    // load.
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
        "a run of an import goes in transactions, which is slower: reason={}", cause.toString());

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

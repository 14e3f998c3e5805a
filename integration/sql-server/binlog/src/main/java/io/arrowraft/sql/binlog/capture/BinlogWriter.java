package io.arrowraft.sql.binlog.capture;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.config.Configuration;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.bulk.ImportMarker;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.sql.catalog.metadata.SessionlessSpark;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.binlog.BinlogChanges;
import io.arrowraft.sql.session.binlog.BinlogCodec;
import io.arrowraft.sql.session.binlog.BinlogFile;
import io.arrowraft.sql.session.binlog.BinlogRecords;
import io.arrowraft.sql.session.binlog.BinlogState;
import io.arrowraft.sql.session.binlog.StoredBinlog;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.spark.sql.internal.SQLConf;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the binlog while this server holds its lease, and otherwise checks once a second whether
 * it must take over. Thread-safe.
 */
public final class BinlogWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BinlogWriter.class);
  private static final Duration STANDBY_INTERVAL = Duration.ofSeconds(1);
  private static final Duration IDLE_CHECKPOINT_INTERVAL = Duration.ofMillis(500);
  private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(5);
  private static final Duration FILE_AGE_MAX = Duration.ofHours(1);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
  private static final long SPAN_MILLIS_MIN = 10_000;
  private static final long SPAN_MILLIS_MAX = 3_600_000;
  private static final int DELETE_KEYS = 1_024;

  /** The log may itself have lost its newest files, whose names must not be reused. */
  private static final int FILES_SKIPPED_AT_RESTART = 10_000;

  private final KvClient client;
  private final Configuration settings;
  private final BinlogMeters meters;
  private final WriterLease lease;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final Thread thread = new Thread(this::run, "binlog-writer");

  /** The chunks of the files before this one are known to be deleted. */
  private long cleanBefore;

  /** Creates the writer of a server, which {@code SHOW BINLOG STATUS} lists with an address. */
  public BinlogWriter(EngineContext engine, String address) {
    this.client = engine.client();
    this.settings = engine.settings();
    this.meters = BinlogMeters.register(engine);
    this.lease = new WriterLease(client, address, () -> closing.getCount() == 0);
  }

  public void start() {
    if (settings.get(SqlSettings.BINLOG_WRITER)) {
      thread.setDaemon(true);
      thread.start();
    }
  }

  private void run() {
    // DDL shows the defaults of timestamps in the time zone of these settings.
    SQLConf.withExistingConf(
        SessionlessSpark.settings(ZoneOffset.UTC),
        () -> {
          boolean held = false;
          do {
            try {
              Optional<BinlogState> state = StoredBinlog.latest(client).state();
              meters
                  .checkpointMillis()
                  .set(
                      state
                          .filter(BinlogState::active)
                          .map(each -> new Timestamp(each.checkpoint()).physicalMillis())
                          .orElse(0L));
              state = state.isEmpty() ? state : lease.acquire();
              held = state.isPresent();
              state.ifPresent(this::lead);
            } catch (WriterLease.LostException lost) {
              LOG.info("Stopped writing the binlog");
            } catch (RuntimeException | OutOfMemoryError failure) {
              LOG.warn("Failed to write the binlog; retrying from its checkpoint", failure);
              lease.setError(held ? failure.toString() : "");
              if (held) {
                // The cause may be local, such as a full disk, so other servers get the first try.
                release();
                held = false;
                pause(STANDBY_INTERVAL);
              }
            }
          } while (pause(STANDBY_INTERVAL));
          if (held) {
            release();
          }
          return null;
        });
  }

  /** Returns false if the server is closing. */
  private boolean pause(Duration time) {
    try {
      return !closing.await(time.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void release() {
    try {
      lease.release();
    } catch (RuntimeException failure) {
      LOG.warn("Failed to release the lease of the binlog, which will expire", failure);
    }
  }

  private void lead(BinlogState state) {
    // A log that keeps failing can also be turned off.
    if (!state.active() || deactivate(state)) {
      retire(state);
      return;
    }
    LOG.atInfo().addKeyValue("position", state.end()).log("Started writing the binlog");
    state.updateSafePoint(client);
    // An earlier writer may have stored a part of a transaction.
    deleteChunks(
        BinlogRecords.chunk(state.end().file(), state.end().offset()),
        BinlogRecords.chunk(Long.MAX_VALUE, 0));
    try {
      follow(state);
    } catch (ArrowraftException failure) {
      BinlogState current = StoredBinlog.latest(client).state().orElse(state);
      if (failure.code() != ErrorCode.TIMESTAMP_TOO_OLD
          || !client
              .awaitRead(client.transactions().safePoint())
              .isAfter(new Timestamp(current.checkpoint()))) {
        throw failure;
      }
      restart(
          current, "garbage collection has removed changes while no SQL server wrote the binlog");
    }
  }

  private void follow(BinlogState state) {
    if (restartedAfterRecovery(state, new Timestamp(state.checkpoint()))) {
      return;
    }
    BinlogAppender log =
        appender(state, StoredBinlog.latest(client).file(state.end().file()).orElseThrow());
    RowFormat.Cache formats = new RowFormat.Cache();
    long sortBytes = settings.get(SqlSettings.BINLOG_SORT_MEMORY);
    long fileAgeMillis =
        Math.min(FILE_AGE_MAX.toMillis(), settings.get(SqlSettings.BINLOG_RETENTION).toMillis());
    Timestamp checkpoint = new Timestamp(state.checkpoint());
    CaptureRound.Result done =
        new CaptureRound.Result(checkpoint, LoggedCatalog.at(client, checkpoint), 0);
    long spanMillis = SPAN_MILLIS_MIN;
    long maintainedMillis = 0;
    boolean current;
    do {
      Timestamp now = client.awaitRead(client.timestamp());
      // A backlog is divided into rounds that usually fit in memory.
      Timestamp limit = Timestamp.of(done.to().physicalMillis() + spanMillis, 0);
      // This precedes the round, which may publish a checkpoint after the recovery.
      if (restartedAfterRecovery(log.published(), done.to())) {
        return;
      }
      done =
          new CaptureRound(client, log, formats, done, limit.isAfter(now) ? now : limit)
              .run(sortBytes);
      current = done.to().equals(now);
      spanMillis =
          current || done.bytes() > sortBytes
              ? Math.max(SPAN_MILLIS_MIN, spanMillis / 2)
              : Math.min(SPAN_MILLIS_MAX, 2 * spanMillis);

      long millis = done.to().physicalMillis();
      log.rotateIfOlder(done.to(), millis - fileAgeMillis);
      lease.setError("");
      if (log.hasUnpublished()
          || millis - new Timestamp(log.published().checkpoint()).physicalMillis()
              >= IDLE_CHECKPOINT_INTERVAL.toMillis()) {
        log.publish(done.to(), transaction -> {});
      }
      if (done.catalog().isOff() && deactivate(log.published())) {
        retire(log.published());
        return;
      } else if (millis - maintainedMillis >= MAINTENANCE_INTERVAL.toMillis()) {
        maintain(log.published(), done);
        maintainedMillis = millis;
      }
    } while (pause(current ? settings.get(SqlSettings.BINLOG_POLL_INTERVAL) : Duration.ZERO));
  }

  private BinlogAppender appender(BinlogState state, BinlogFile file) {
    return new BinlogAppender(
        lease, meters, settings.get(SqlSettings.BINLOG_FILE_SIZE), state, file);
  }

  private void maintain(BinlogState state, CaptureRound.Result done) {
    state.updateSafePoint(client);
    long millis = done.to().physicalMillis();
    for (ImportMarker marker : done.catalog().imports().values()) {
      if (marker.expiresAtMillis() < millis) {
        client.await(marker.deleteIfUnchanged(client.transactions()));
      }
    }
    StoredBinlog log = StoredBinlog.latest(client);
    long first = log.firstFile().number();
    Predicate<BinlogFile> closedEarly =
        successor ->
            successor.createdMillis()
                < millis - settings.get(SqlSettings.BINLOG_RETENTION).toMillis();
    if (log.file(first + 1).filter(closedEarly).isPresent()) {
      BinlogChanges.purge(client, closedEarly);
    }
    deleteChunks(BinlogRecords.chunk(cleanBefore, 0), BinlogRecords.chunk(first, 0));
    cleanBefore = first;
  }

  private void deleteChunks(Bytes start, Bytes end) {
    Optional<Bytes> rest = Optional.of(start).filter(key -> key.compareTo(end) < 0);
    while (rest.isPresent()) {
      ScanRange range = ScanRange.of(rest.get(), end).withoutValues();
      rest =
          lease.fenced(
              transaction -> {
                ScanPage page = client.awaitRead(transaction.scan(range, DELETE_KEYS));
                page.pairs().forEach(pair -> transaction.delete(pair.key()));
                return page.continuation();
              });
    }
  }

  private void deleteFiles(OptimisticTransaction transaction) {
    new StoredBinlog(client, transaction)
        .files()
        .forEach(file -> transaction.delete(BinlogRecords.file(file.number())));
  }

  /** Turns the log off and returns true, unless a database has been turned on again. */
  private boolean deactivate(BinlogState state) {
    return lease.fenced(
        transaction -> {
          boolean unused = new StoredBinlog(client, transaction).databases().isEmpty();
          if (unused) {
            deleteFiles(transaction);
            transaction.put(BinlogRecords.STATE, BinlogCodec.encode(state.deactivated()));
          }
          return unused;
        });
  }

  /** Releases all that an inactive log holds. */
  private void retire(BinlogState state) {
    state.deactivated().updateSafePoint(client);
    deleteChunks(BinlogRecords.chunk(0, 0), BinlogRecords.chunk(Long.MAX_VALUE, 0));
    lease.fenced(transaction -> transaction.delete(BinlogRecords.LEASE));
  }

  private boolean restartedAfterRecovery(BinlogState state, Timestamp since) {
    boolean recovered =
        client.awaitRead(client.transactions().lastRecovery(KeyRange.ALL)).isAfter(since);
    if (recovered) {
      restart(state, "an unsafe recovery may have lost committed changes");
    }
    return recovered;
  }

  /** Replaces a log that cannot continue with one whose first GTID is a gap. */
  private void restart(BinlogState lost, String reason) {
    Timestamp now = client.awaitRead(client.timestamp());
    BinlogFile file =
        new BinlogFile(lost.end().file() + FILES_SKIPPED_AT_RESTART, 0, now.physicalMillis(), 0);
    BinlogAppender log =
        appender(
            new BinlogState(UUID.randomUUID().toString(), true, now.value(), file.start(), ""),
            file);
    log.gap(now, reason);
    log.publish(
        now,
        transaction -> {
          deleteFiles(transaction);
          transaction.put(BinlogRecords.file(file.number()), BinlogCodec.encode(file));
        });
    log.published().updateSafePoint(client);
  }

  /** Stops writing, and lets another server take over. */
  @Override
  public void close() {
    closing.countDown();
    try {
      thread.join(CLOSE_TIMEOUT.toMillis());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    thread.interrupt();
  }
}

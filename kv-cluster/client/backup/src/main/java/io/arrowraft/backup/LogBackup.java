package io.arrowraft.backup;

import io.arrowraft.backup.directory.BackupDirectory;
import io.arrowraft.backup.directory.BackupSafePoints;
import io.arrowraft.backup.directory.Manifest;
import io.arrowraft.backup.format.PartId;
import io.arrowraft.backup.job.BackupException;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.job.BackupOptions;
import io.arrowraft.backup.log.LogAudit;
import io.arrowraft.backup.log.LogFolder;
import io.arrowraft.backup.log.LogRound;
import io.arrowraft.backup.log.LogState;
import io.arrowraft.backup.log.LogState.Gap;
import io.arrowraft.backup.log.LogState.Span;
import io.arrowraft.backup.log.LogTakenOverException;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.BackupStatus;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.txn.ServiceSafePoint;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Continuously copies a cluster's commits to a backup location. Each call of {@link #advance} moves
 * the checkpoint to the present. Only {@link #report} is thread-safe; the other methods block.
 */
public final class LogBackup {
  /** The kind of the job in {@link BackupStatus}. Its {@code done} is the checkpoint's time. */
  public static final String JOB = "log";

  private final AsyncClient client;
  private final BackupDirectory directory;
  private final LogFolder folder;
  private final Duration hold;
  private final BackupListener listener;

  /** The last state that is known to be stored. */
  private volatile LogState state;

  private LogBackup(
      AsyncClient client,
      BackupStorage storage,
      Duration hold,
      BackupListener listener,
      LogState state) {
    this.client = client;
    this.directory = new BackupDirectory(storage);
    this.folder = new LogFolder(storage);
    this.hold = hold;
    this.listener = listener;
    this.state = state;
  }

  /**
   * Starts the log of a location, or takes it over from the previous process, which then stops.
   *
   * @param hold how long garbage collection is held back at the checkpoint if it does not advance
   * @throws BackupException if the location belongs to another cluster or to selected tables
   */
  public static LogBackup open(
      AsyncClient client, BackupStorage storage, Duration hold, BackupListener listener)
      throws IOException {
    String cluster = Long.toUnsignedString(client.await(client.placement().clusterId()));
    LogFolder folder = new LogFolder(storage);
    Optional<LogState> stored = folder.state();
    Optional<Manifest> newest = newest(new BackupDirectory(storage));
    if (stored.filter(log -> !log.cluster().equals(cluster)).isPresent()
        || newest
            .filter(last -> !last.cluster().equals(cluster) || !last.only().isEmpty())
            .isPresent()) {
      throw new BackupException(
          "%s contains backups of another cluster, or of selected tables. A log backup needs backups of the whole cluster %s. Check --pd, or use another location."
              .formatted(storage.describe(""), cluster));
    }
    if (newest.isEmpty()) {
      // Also rejects a location with other files, before the log adds its own.
      Backup.run(client, storage, BackupOptions.defaults().withHold(hold), listener);
    }
    long owner = client.await(client.timestamp()).value();
    LogState state = stored.orElse(LogState.empty(cluster, owner)).ownedBy(owner);
    folder.write(state);
    folder.deleteStatesBefore(owner);
    LogBackup log = new LogBackup(client, storage, hold, listener, state);
    if (newest.isEmpty()) {
      log.inheritSafePoint(newest(log.directory).orElseThrow());
    }
    return log;
  }

  private static Optional<Manifest> newest(BackupDirectory directory) throws IOException {
    TreeSet<Integer> numbers = directory.numbers();
    return numbers.isEmpty() ? Optional.empty() : Optional.of(directory.manifest(numbers.last()));
  }

  /**
   * Logs all commits up to now, and returns the new checkpoint. If garbage collection has passed
   * the previous one, or an unsafe recovery has happened since, first takes a new backup. May be
   * called again after a failure.
   *
   * @throws LogTakenOverException if another process owns the log
   */
  public Timestamp advance() throws IOException {
    requireOwnership();
    // The TTL counts from the last progress, so that a failing log does not hold back GC forever.
    boolean continues = state.current().isPresent() && canContinue(state.current().get().end());
    LogState before = continues ? state : withNewSpan();
    long from = before.current().orElseThrow().end();
    LogRound.Progress renew =
        () -> {
          requireOwnership();
          BackupSafePoints.require(client, safePoint(from), hold);
        };
    Timestamp to = client.await(client.timestamp());
    LogState after = new LogRound(client, folder, before, to, renew).run();
    Optional<String> loss = Backup.findLossSince(client, from);
    if (loss.isPresent()) {
      throw new BackupException(
          "The log cannot continue from its checkpoint: "
              + loss.get()
              + ". A retry starts with a full backup.");
    }
    if (after.sinceCatalog() == 0 && before.sinceCatalog() > 0) {
      after = after.since(directory.manifest(directory.requireNumbers().first()).timestamp());
    }
    folder.write(after);
    after.gaps().stream()
        .filter(gap -> before.gaps().stream().noneMatch(known -> known.after() == gap.after()))
        .forEach(gap -> listener.note("The log is incomplete: " + gap.describe()));
    state = after;
    // A new owner may have read an older checkpoint, which it still needs.
    requireOwnership();
    BackupSafePoints.require(client, safePoint(to.value()), hold);
    return to;
  }

  /** Publishes the checkpoint for monitoring. Call it more often than the job expires. */
  public CompletableFuture<Void> report() {
    LogState stored = state;
    long checkpoint = stored.current().map(Span::end).orElse(0L);
    return client
        .backupStatus()
        .recordJob(
            now ->
                new BackupStatus.Job(
                    JOB,
                    folder.storage().address().absoluteLocation(),
                    Timestamps.physicalMillis(stored.owner()),
                    now,
                    checkpoint == 0 ? "starting" : "checkpoint " + Timestamps.describe(checkpoint),
                    Timestamps.physicalMillis(checkpoint),
                    0));
  }

  private void requireOwnership() throws IOException {
    if (folder.owner() > state.owner()) {
      throw new LogTakenOverException(folder.storage().describe(""));
    }
  }

  private ServiceSafePoint safePoint(long timestamp) {
    return client.serviceSafePoint("backup-log-" + state.id(), new Timestamp(timestamp));
  }

  private boolean isRetained(long timestamp) {
    return client.await(
        client
            .serviceSafePoint("backup-log-probe-" + timestamp, new Timestamp(timestamp))
            .register(Duration.ZERO));
  }

  /** Returns whether the changes after a checkpoint lead to the current state, or notes why not. */
  private boolean canContinue(long checkpoint) {
    Optional<String> obstacle =
        isRetained(checkpoint)
            ? Backup.findLossSince(client, checkpoint)
                .map(loss -> "The log is interrupted: " + loss)
            : Optional.of("Garbage collection has passed the log's checkpoint");
    obstacle.ifPresent(
        reason ->
            listener.note(
                reason
                    + ". Times from "
                    + Timestamps.describe(checkpoint)
                    + " until the next backup cannot be restored."));
    return obstacle.isEmpty();
  }

  /** Starts a span at the newest backup, or at a new one if the log cannot continue from it. */
  private LogState withNewSpan() throws IOException {
    Optional<Manifest> base = newest(directory);
    if (base.isEmpty()
        || Backup.findLossSince(client, base.get().timestamp()).isPresent()
        || !client.await(safePoint(base.get().timestamp()).register(hold))) {
      Backup.run(client, folder.storage(), BackupOptions.defaults().withHold(hold), listener);
      base = newest(directory);
      inheritSafePoint(base.orElseThrow());
    }
    long start = base.get().timestamp();
    List<Span> spans = new ArrayList<>(state.spans());
    spans.add(new Span(start, start, 0));
    long ended = state.current().map(Span::end).orElse(0L);
    List<Gap> gaps = state.gaps().stream().map(gap -> gap.closedAt(ended)).toList();
    return new LogState(
        LogState.VERSION,
        state.cluster(),
        state.id(),
        state.owner(),
        spans,
        gaps,
        base.get().parts().stream()
            .filter(part -> !part.id().equals(PartId.RAW))
            .map(part -> new LogState.Part(part.id(), part.keys()))
            .toList(),
        LogAudit.startingAt(start),
        0,
        state.clock());
  }

  /** Replaces the service safe point of a backup that this process has taken with the log's. */
  private void inheritSafePoint(Manifest backup) {
    BackupSafePoints.require(client, safePoint(backup.timestamp()), hold);
    client.await(BackupSafePoints.completed(client, backup).release());
  }
}

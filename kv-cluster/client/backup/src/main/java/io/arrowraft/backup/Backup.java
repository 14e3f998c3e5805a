package io.arrowraft.backup;

import io.arrowraft.backup.directory.BackupChain;
import io.arrowraft.backup.directory.BackupDirectory;
import io.arrowraft.backup.directory.BackupFolder;
import io.arrowraft.backup.directory.BackupJob;
import io.arrowraft.backup.directory.BackupSafePoints;
import io.arrowraft.backup.directory.BackupSummary;
import io.arrowraft.backup.directory.Manifest;
import io.arrowraft.backup.directory.SavedCatalog;
import io.arrowraft.backup.format.BackupPart;
import io.arrowraft.backup.format.Rewrites;
import io.arrowraft.backup.job.BackupException;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.job.BackupOptions;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.backup.storage.StorageAddress;
import io.arrowraft.backup.task.TaskRunner;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.record.MetaCounter;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.table.TableName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Runs one backup into a location. Decides whether the backup is resumed, incremental or full, and
 * manages its service safe points. Blocks the calling thread.
 */
public final class Backup {
  private static final Duration RENEWAL_INTERVAL = Duration.ofMinutes(1);

  private final AsyncClient client;
  private final BackupDirectory directory;
  private final BackupOptions options;
  private final BackupJob job;
  private final String cluster;
  private final List<String> only;
  private final TaskRunner runner;

  /** The backup whose service safe point is renewed, and when the next renewal is due. */
  private Manifest running;

  private Deadline renewal;

  private Backup(
      AsyncClient client, BackupDirectory directory, BackupOptions options, BackupJob job) {
    this.client = client;
    this.directory = directory;
    this.options = options;
    this.job = job;
    this.runner = new TaskRunner(client, directory, options.transfer(), job, this::renewSafePoint);
    this.cluster = Long.toUnsignedString(client.await(client.placement().clusterId()));
    this.only = options.tables().stream().map(TableName::toString).toList();
  }

  /**
   * Adds a backup to a location, or completes an interrupted backup in it.
   *
   * @throws BackupException if the location is in use or contains anything other than backups of
   *     the same data
   */
  public static BackupSummary run(
      AsyncClient client, BackupStorage storage, BackupOptions options, BackupListener listener)
      throws IOException {
    BackupDirectory directory = new BackupDirectory(storage);
    try (BackupJob job = BackupJob.backup(client, directory, listener)) {
      BackupSummary written = new Backup(client, directory, options, job).run();
      job.completed(written, options.tables().isEmpty());
      return written;
    }
  }

  /** Adds a backup to an unencrypted directory. */
  public static BackupSummary run(
      AsyncClient client, Path directory, BackupOptions options, BackupListener listener)
      throws IOException {
    try (BackupStorage storage = StorageAddress.of(directory).open()) {
      return run(client, storage, options, listener);
    }
  }

  /** Returns the completed backups in a location, oldest first. */
  public static List<BackupSummary> list(BackupStorage storage) throws IOException {
    BackupDirectory backups = new BackupDirectory(storage);
    List<BackupSummary> all = new ArrayList<>();
    for (int number : backups.requireNumbers()) {
      Manifest manifest = backups.manifest(number);
      all.add(BackupSummary.of(manifest, manifest.parts()));
    }
    return all;
  }

  private BackupSummary run() throws IOException {
    if (only.isEmpty()) {
      requireNoKeyspaces();
    }
    Optional<Manifest> checkpoint = directory.recover(job);
    TreeSet<Integer> numbers = directory.numbers();
    Optional<Manifest> before =
        numbers.isEmpty() ? Optional.empty() : Optional.of(directory.manifest(numbers.last()));
    before.ifPresent(this::requireSameSource);
    Manifest started =
        checkpoint.isPresent() && resume(checkpoint.get(), before)
            ? checkpoint.get()
            : begin(before);
    if (options.hold().compareTo(BackupSafePoints.WHILE_RUNNING) > 0) {
      // If a quota rejects the hold, fail now instead of after copying the data.
      BackupSafePoints.require(client, BackupSafePoints.running(client, started), options.hold());
      protect(started);
    }
    Manifest done =
        new BackupWriter(runner, started, options.fileBytes(), job)
            .write(before.filter(base -> base.timestamp() == started.base()));
    Optional<String> loss = findInconsistency(started);
    if (loss.isPresent()) {
      throw new BackupException(
          "The backup cannot be completed: " + loss.get() + ". Run the backup again.");
    }
    // Register the new backup's service safe point before releasing the old ones, so that the
    // newest backup has one after a crash at any step.
    if (!options.hold().isZero()) {
      BackupSafePoints.require(client, BackupSafePoints.completed(client, done), options.hold());
    }
    directory.finish(done);
    before.ifPresent(last -> client.await(BackupSafePoints.completed(client, last).release()));
    client.await(BackupSafePoints.running(client, done).release());
    return BackupSummary.of(done, done.parts());
  }

  /**
   * Describes an unsafe recovery after a timestamp. The writes that it lost are not recorded as
   * deletions, so the state at that timestamp plus the later changes is not the current state.
   */
  static Optional<String> findLossSince(AsyncClient client, long timestamp) {
    long recovery =
        client
            .awaitRead(client.transactions().lastRecovery(new KeyRange(Bytes.EMPTY, Bytes.EMPTY)))
            .value();
    return recovery > timestamp
        ? Optional.of(
            "the unsafe recovery at " + Timestamps.describe(recovery) + " may have lost writes")
        : Optional.empty();
  }

  /** Describes why what a backup has read so far may not be the state at its timestamp. */
  private Optional<String> findInconsistency(Manifest backup) {
    return findLossSince(client, backup.oldestRead())
        .or(
            () ->
                Rewrites.since(client, backup.at())
                    .among(backup.plan(), backup.catalog().lastTableId())
                    .stream()
                    .findFirst()
                    .map(
                        part ->
                            "another client's import or range deletion has changed "
                                + backup.folderOf(part)
                                + " since the backup began"));
  }

  private void protect(Manifest backup) {
    BackupSafePoints.require(
        client, BackupSafePoints.running(client, backup), BackupSafePoints.WHILE_RUNNING);
    running = backup;
    renewal = Deadline.after(RENEWAL_INTERVAL, client.calls().environment().time());
  }

  private void renewSafePoint() {
    if (renewal.isExpired(client.calls().environment().time())) {
      protect(running);
    }
  }

  private void requireNoKeyspaces() {
    if (client.await(client.placement().stores()).stream()
        .anyMatch(store -> store.meta().getApiVersion() > 1)) {
      throw new BackupException(
          "The cluster uses API V2, whose keyspaces cannot be backed up. Select the tables to back"
              + " up with --table.");
    }
  }

  private void requireSameSource(Manifest other) {
    if (!other.cluster().equals(cluster)) {
      throw new BackupException(
          directory.describe()
              + " contains backups of cluster "
              + other.cluster()
              + ", but this is cluster "
              + cluster
              + ". Check --pd, or use another directory.");
    }
    if (!other.only().equals(only)) {
      throw new BackupException(
          directory.describe()
              + " contains backups of "
              + scope(other.only())
              + ", not of "
              + scope(only)
              + ". Select the same tables, or use another directory.");
    }
  }

  private static String scope(List<String> tables) {
    return tables.isEmpty() ? "the whole cluster" : String.join(", ", tables);
  }

  private static int numberAfter(Optional<Manifest> before) {
    return before.map(Manifest::number).orElse(0) + 1;
  }

  /** Returns whether an interrupted backup can be resumed, and deletes it otherwise. */
  private boolean resume(Manifest checkpoint, Optional<Manifest> before) throws IOException {
    requireSameSource(checkpoint);
    String which = "the interrupted backup of " + Timestamps.describe(checkpoint.timestamp());
    Optional<String> obstacle = obstacle(checkpoint, before);
    if (obstacle.isEmpty()) {
      job.note("Resuming " + which);
      return true;
    }
    job.note("Discarding " + which + ": " + obstacle.get());
    client.await(BackupSafePoints.running(client, checkpoint).release());
    directory.discard(checkpoint.number());
    return false;
  }

  private Optional<String> obstacle(Manifest checkpoint, Optional<Manifest> before)
      throws IOException {
    boolean incremental = checkpoint.base() != 0;
    if (checkpoint.format() != options.format() || (incremental && options.full())) {
      return Optional.of("it was started with different options");
    }
    if (checkpoint.number() != numberAfter(before)
        || (incremental && checkpoint.base() != before.orElseThrow().timestamp())) {
      return Optional.of("the previous backup no longer exists");
    }
    Optional<String> loss = findInconsistency(checkpoint);
    if (loss.isPresent()) {
      return loss;
    }
    if (!client.await(
        BackupSafePoints.running(client, checkpoint).register(BackupSafePoints.WHILE_RUNNING))) {
      return Optional.of("garbage collection has passed its timestamp");
    }
    protect(checkpoint);
    BackupFolder folder = directory.folder(checkpoint.number());
    return runner
        .check(
            checkpoint.parts().stream()
                .map(part -> new BackupChain.Layer(folder, checkpoint, part))
                .toList(),
            job)
        .stream()
        .findFirst();
  }

  private Manifest begin(Optional<Manifest> before) throws IOException {
    Timestamp now = client.await(client.timestamp());
    SavedCatalog catalog = SavedCatalog.read(client, now, options.tables());
    // A table that is restored with a reverted counter would overwrite its own rows.
    Timestamp recovery = client.awaitRead(client.transactions().lastRecovery(MetaKeys.issuedIds()));
    client.awaitRead(
        MetaCounter.requireRepaired(client.snapshotAt(now), recovery, "take a backup"));
    long base =
        !options.full() && before.isPresent() && canBuildOn(before.get(), now)
            ? before.get().timestamp()
            : 0;
    Manifest started =
        new Manifest(
            Manifest.VERSION,
            numberAfter(before),
            cluster,
            now.value(),
            base,
            only,
            options.format(),
            catalog,
            List.of());
    protect(started);
    directory.checkpoint(started);
    return started;
  }

  /**
   * Returns whether an incremental backup can be based on {@code before}. Returns false instead of
   * failing if an earlier backup in the chain is missing or corrupt, so that a full backup is
   * taken.
   */
  private boolean canBuildOn(Manifest before, Timestamp now) throws IOException {
    Optional<String> obstacle = findLossSince(client, before.timestamp());
    if (obstacle.isEmpty()) {
      obstacle = findChainProblem(before);
    }
    if (obstacle.isEmpty()
        && !client.await(
            BackupSafePoints.running(client, now.value(), before.timestamp())
                .register(BackupSafePoints.WHILE_RUNNING))) {
      obstacle =
          Optional.of(
              "garbage collection has passed backup "
                  + before.number()
                  + "; use --hold to retain the changes between backups");
    }
    obstacle.ifPresent(reason -> job.note("Taking a full backup: " + reason));
    return obstacle.isEmpty();
  }

  private Optional<String> findChainProblem(Manifest before) throws IOException {
    try {
      TreeMap<Integer, List<BackupPart.DataFile>> files = new TreeMap<>();
      for (BackupChain.Layer layer : new BackupChain(directory, before).layers(before.parts())) {
        files
            .computeIfAbsent(layer.manifest().number(), number -> new ArrayList<>())
            .addAll(layer.part().files());
      }
      for (Map.Entry<Integer, List<BackupPart.DataFile>> backup : files.entrySet()) {
        Optional<String> problem = directory.folder(backup.getKey()).checkSizes(backup.getValue());
        if (problem.isPresent()) {
          return problem;
        }
      }
      return Optional.empty();
    } catch (BackupException broken) {
      return Optional.of(broken.getMessage());
    }
  }
}

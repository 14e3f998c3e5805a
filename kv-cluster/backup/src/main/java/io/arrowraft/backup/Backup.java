package io.arrowraft.backup;

import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.client.internal.AsyncClient;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.table.TableName;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Runs one backup into a directory. Decides whether the backup is resumed, incremental or full, and
 * manages its service safe points. Blocks the calling thread.
 */
public final class Backup {
  private final AsyncClient client;
  private final BackupDirectory directory;
  private final BackupOptions options;
  private final BackupListener listener;
  private final String cluster;
  private final List<String> only;

  private Backup(
      AsyncClient client, Path directory, BackupOptions options, BackupListener listener) {
    this.client = client;
    this.directory = new BackupDirectory(directory);
    this.options = options;
    this.listener = listener;
    this.cluster = Long.toUnsignedString(client.await(client.placement().clusterId()));
    this.only = options.tables().stream().map(TableName::toString).toList();
  }

  /**
   * Adds a backup to a directory, or completes an interrupted backup in it.
   *
   * @throws BackupException if the directory is in use or contains anything other than backups of
   *     the same data
   */
  public static BackupSummary run(
      AsyncClient client, Path directory, BackupOptions options, BackupListener listener)
      throws IOException {
    return new Backup(client, directory, options, listener).run();
  }

  /** Same as {@link #run(AsyncClient, Path, BackupOptions, BackupListener)}, for a storage. */
  static BackupSummary run(
      AsyncClient client, BackupStorage storage, BackupOptions options, BackupListener listener)
      throws IOException {
    return run(client, BackupDirectory.pathOf(storage), options, listener);
  }

  /** Returns the completed backups in a directory, oldest first. */
  public static List<BackupSummary> list(Path directory) throws IOException {
    BackupDirectory backups = new BackupDirectory(directory);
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
    } else if (!directory.unfinished().exists()) {
      // Validate the table names first, so that a wrong name leaves no directory behind.
      SavedCatalog.read(client, client.await(client.timestamp()), options.tables());
    }
    try (Closeable lock = directory.lock()) {
      TreeSet<Integer> numbers = directory.numbers();
      Optional<Manifest> before =
          numbers.isEmpty() ? Optional.empty() : Optional.of(directory.manifest(numbers.last()));
      before.ifPresent(this::requireSameSource);
      Optional<Manifest> interrupted = resume(before);
      Manifest started = interrupted.isPresent() ? interrupted.get() : begin(before);
      Manifest done =
          new BackupWriter(client, directory.unfinished(), started, options.fileBytes(), listener)
              .write(before.filter(base -> base.timestamp() == started.base()));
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
          directory.path()
              + " contains backups of cluster "
              + other.cluster()
              + ", but this is cluster "
              + cluster
              + ". Check --pd, or use another directory.");
    }
    if (!other.only().equals(only)) {
      throw new BackupException(
          directory.path()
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

  /**
   * Returns the checkpoint of an interrupted backup. If that backup cannot be resumed, deletes it
   * and returns empty.
   */
  private Optional<Manifest> resume(Optional<Manifest> before) throws IOException {
    BackupFolder folder = directory.unfinished();
    if (folder.hasManifest()) {
      Manifest checkpoint = folder.manifest();
      requireSameSource(checkpoint);
      String which = "the interrupted backup of " + Timestamps.describe(checkpoint.timestamp());
      Optional<String> obstacle = obstacle(checkpoint, before);
      if (obstacle.isEmpty()) {
        listener.note("Resuming " + which);
        folder.trimTo(checkpoint);
        return Optional.of(checkpoint);
      }
      listener.note("Discarding " + which + ": " + obstacle.get());
      client.await(BackupSafePoints.running(client, checkpoint).release());
    }
    if (folder.exists()) {
      folder.delete();
    }
    return Optional.empty();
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
    if (!client.await(
        BackupSafePoints.running(client, checkpoint).register(BackupSafePoints.WHILE_RUNNING))) {
      return Optional.of("garbage collection has passed its timestamp");
    }
    return BackupChain.check(
            checkpoint.parts().stream()
                .map(part -> new BackupChain.Layer(directory.unfinished(), checkpoint, part))
                .toList(),
            listener)
        .stream()
        .findFirst();
  }

  private Manifest begin(Optional<Manifest> before) throws IOException {
    Timestamp now = client.await(client.timestamp());
    SavedCatalog catalog = SavedCatalog.read(client, now, options.tables());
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
    directory.unfinished().checkpoint(started);
    BackupSafePoints.require(
        client, BackupSafePoints.running(client, started), BackupSafePoints.WHILE_RUNNING);
    return started;
  }

  /**
   * Returns whether an incremental backup can be based on {@code before}. Returns false instead of
   * failing if an earlier backup in the chain is missing or corrupt, so that a full backup is
   * taken.
   */
  private boolean canBuildOn(Manifest before, Timestamp now) throws IOException {
    Optional<String> obstacle = findChainProblem(before);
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
    obstacle.ifPresent(reason -> listener.note("Taking a full backup: " + reason));
    return obstacle.isEmpty();
  }

  private Optional<String> findChainProblem(Manifest before) throws IOException {
    try {
      for (BackupChain.Layer layer : new BackupChain(directory, before).layers(before.parts())) {
        for (BackupPart.DataFile file : layer.part().files()) {
          Optional<String> problem = layer.folder().checkSize(file);
          if (problem.isPresent()) {
            return problem;
          }
        }
      }
      return Optional.empty();
    } catch (BackupException broken) {
      return Optional.of(broken.getMessage());
    }
  }
}

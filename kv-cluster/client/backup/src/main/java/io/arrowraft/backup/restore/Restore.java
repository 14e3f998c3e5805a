package io.arrowraft.backup.restore;

import io.arrowraft.backup.directory.BackupChain;
import io.arrowraft.backup.directory.BackupDirectory;
import io.arrowraft.backup.directory.BackupJob;
import io.arrowraft.backup.directory.BackupSummary;
import io.arrowraft.backup.directory.MergedPairs;
import io.arrowraft.backup.format.BackupPart;
import io.arrowraft.backup.format.KeyDigest;
import io.arrowraft.backup.format.PartId;
import io.arrowraft.backup.job.BackupException;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.job.BackupTransfer;
import io.arrowraft.backup.job.RestoreOptions;
import io.arrowraft.backup.log.PointInTime;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.backup.storage.StorageAddress;
import io.arrowraft.backup.task.BackupTask;
import io.arrowraft.backup.task.RestoreRecord;
import io.arrowraft.backup.task.RestoreSource;
import io.arrowraft.backup.task.TaskRunner;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.reclaim.DeleteRangeTasks;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.txn.ServiceSafePoint;
import io.arrowraft.table.row.TableKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/** Restores a backup by importing its data. Blocks the calling thread. */
public final class Restore {
  private final AsyncClient client;
  private final RestorePlan plan;
  private final RestoreTarget target;
  private final TaskRunner runner;
  private final long checkpointBytes;
  private final BackupListener listener;

  /** The last checkpoint. */
  private RestoreRecord restore;

  private Restore(
      TaskRunner runner, RestorePlan plan, long checkpointBytes, BackupListener listener) {
    this.client = runner.local().client();
    this.plan = plan;
    this.target = new RestoreTarget(client, plan);
    this.runner = runner;
    this.checkpointBytes = checkpointBytes;
    this.listener = listener;
  }

  /**
   * Restores a backup, or resumes the same restore if it was interrupted. Does not modify the
   * backup location.
   *
   * @throws BackupException if a file is corrupt or missing, or if existing data would be
   *     overwritten; thrown before the cluster is modified
   */
  public static BackupSummary run(
      AsyncClient client, BackupStorage storage, RestoreOptions options, BackupListener listener)
      throws IOException {
    BackupDirectory directory = new BackupDirectory(storage);
    return run(client, directory, RestorePlan.of(directory, options, listener), options, listener);
  }

  /** Restores a backup from an unencrypted directory. */
  public static BackupSummary run(
      AsyncClient client, Path directory, RestoreOptions options, BackupListener listener)
      throws IOException {
    try (BackupStorage storage = StorageAddress.of(directory).open()) {
      return run(client, storage, options, listener);
    }
  }

  /**
   * Restores the state at a point in time from a backup and the log that follows it. The summary
   * has the number of that backup.
   */
  public static BackupSummary run(
      AsyncClient client,
      BackupStorage storage,
      PointInTime point,
      RestoreOptions options,
      BackupListener listener)
      throws IOException {
    try (ReplayedBackup replayed = new ReplayedBackup(storage, point)) {
      RestorePlan plan = replayed.plan(options, listener);
      // The replayed log is in a temporary directory, which the stores cannot read.
      BackupTransfer local = new BackupTransfer(false, false, options.transfer().bytesPerSecond());
      return run(client, new BackupDirectory(storage), plan, options.withTransfer(local), listener)
          .ofBase();
    }
  }

  private static BackupSummary run(
      AsyncClient client,
      BackupDirectory directory,
      RestorePlan plan,
      RestoreOptions options,
      BackupListener listener)
      throws IOException {
    try (BackupJob job = BackupJob.restore(client, directory, listener)) {
      TaskRunner runner = new TaskRunner(client, directory, options.transfer(), job, () -> {});
      return new Restore(runner, plan, options.checkpointBytes(), job).restoreAll();
    }
  }

  /** Verifies all files that a point-in-time restore would need. Does not require a cluster. */
  public static BackupSummary check(
      BackupStorage storage, PointInTime point, RestoreOptions options, BackupListener listener)
      throws IOException {
    try (ReplayedBackup replayed = new ReplayedBackup(storage, point)) {
      RestorePlan plan = replayed.plan(options, listener);
      plan.checkFiles(listener);
      plan.checkKeys(listener);
      return plan.summary().ofBase();
    }
  }

  /**
   * Verifies all files that a restore would need. Does not require a cluster.
   *
   * @throws BackupException listing the files that are corrupt or missing
   */
  public static BackupSummary check(
      BackupStorage storage, RestoreOptions options, BackupListener listener) throws IOException {
    RestorePlan plan = RestorePlan.of(new BackupDirectory(storage), options, listener);
    plan.checkFiles(listener);
    plan.checkKeys(listener);
    return plan.summary();
  }

  /**
   * Aborts the cluster's unfinished restore. The space of its tables is reclaimed as for dropped
   * tables. Restored keys outside tables remain.
   *
   * @return a human-readable description of the aborted restore, or empty if there was none
   */
  public static Optional<String> abort(AsyncClient client) {
    DeleteRangeTasks reclaims = new DeleteRangeTasks(client.transactions());
    return client.transact(
        transaction -> {
          Optional<RestoreRecord> found = client.await(RestoreRecord.find(transaction));
          if (found.isPresent()) {
            for (long id : found.get().tableIds().values()) {
              client.await(reclaims.add(transaction, KeyRange.prefix(TableKeys.tablePrefix(id))));
            }
            transaction.delete(MetaKeys.restore());
          }
          return found.map(RestoreRecord::description);
        });
  }

  private BackupSummary restoreAll() throws IOException {
    // Starting the restore repeats this check. Checking here reports a conflict before the slow
    // verification of all files.
    target
        .requireNoConflicts(client.await(client.snapshot()))
        .ifPresent(
            begun ->
                listener.note(
                    String.format(
                        Locale.ROOT,
                        "Resuming the restore after %,d keys",
                        begun.position().pairs())));
    plan.requireIntact(runner.check(plan.chain().layers(plan.parts()), listener));
    restore = target.takeOwnership(runner.local().directory());
    listener.begin(
        "restoring keys", plan.parts().stream().mapToLong(part -> part.keys().count()).sum());
    if (runner.usesStores()) {
      // Other keys are visible at once, so they are imported only after the tables are verified.
      loadInStores(PartId::inTable);
      loadInStores(PartId.KEYS::equals);
    }
    // Raw keys have no timestamps, so a late attempt in a store could overwrite a newer value.
    while (restore.position().part() < plan.parts().size()) {
      loadLocally(restore.position().part());
    }
    target.publish(restore);
    return plan.summary();
  }

  private void loadLocally(int index) throws IOException {
    PartId part = plan.parts().get(index).id();
    try (MergedPairs pairs =
        new MergedPairs(plan.chain().layers(part), restore.position().in(index))) {
      while (restore.position().part() == index) {
        long before = restore.position().pairs();
        checkpoint(
            new RestoreSource(runner.local(), restore, part, pairs, checkpointBytes)
                .run(RestoreSource.IMPORT, imported -> listener.reached(before + imported)));
      }
    }
  }

  /** Imports the next parts, as long as they match, with one task per file. */
  private void loadInStores(Predicate<PartId> matching) throws IOException {
    List<BackupTask.Load> tasks = new ArrayList<>();
    for (int i = restore.position().part();
        i < plan.parts().size() && matching.test(plan.parts().get(i).id());
        i++) {
      tasks.addAll(tasksOf(i));
    }
    runner.run(
        tasks,
        (task, result) -> {
          int part = restore.position().part();
          long pairs = restore.position().pairs() + result.pairs();
          String end = ((BackupTask.Load) task).keys().end();
          String next = result.part() == part ? result.key() : end;
          checkpoint(new RestoreRecord.Position(next.isEmpty() ? part + 1 : part, next, pairs));
          listener.reached(pairs);
        });
  }

  /** Splits the rest of a part at the file boundaries of the layer that has the most files. */
  private List<BackupTask.Load> tasksOf(int index) throws IOException {
    PartId part = plan.parts().get(index).id();
    List<BackupChain.Layer> layers = plan.chain().layers(part);
    List<BackupPart.DataFile> files =
        Collections.max(layers, Comparator.comparingInt(layer -> layer.part().files().size()))
            .part()
            .files();
    List<Bytes> bounds =
        files.stream().limit(Math.max(0, files.size() - 1)).map(BackupPart.DataFile::end).toList();
    RestoreRecord start = restore.forPart(index, part);
    return TaskRunner.split(new KeyRange(restore.position().in(index), Bytes.EMPTY), bounds)
        .stream()
        .map(
            keys ->
                new BackupTask.Load(
                    start,
                    layers.stream()
                        .map(layer -> layer.manifest().reducedTo(layer.part().within(keys.range())))
                        .toList(),
                    keys,
                    checkpointBytes))
        .toList();
  }

  private void checkpoint(RestoreRecord.Position position) throws IOException {
    RestoreRecord reached = restore.at(position);
    if (position.part() > restore.position().part()) {
      verify(restore.position().part(), reached);
    }
    restore = target.checkpoint(reached);
  }

  /**
   * Checks that a fully imported part has as many entries as the manifest records. Runs before the
   * checkpoint that marks the part as restored.
   */
  private void verify(int index, RestoreRecord reached) throws IOException {
    BackupPart part = plan.parts().get(index);
    long before = plan.parts().stream().limit(index).mapToLong(each -> each.keys().count()).sum();
    String remedy =
        "No table was restored. Run `restore --abort`, then check the backup with `restore"
            + " --check`";
    plan.requireCount(part, reached.position().pairs() - before, "its files contain", remedy);
    // Keys outside tables are visible already, so they may expire or be changed by applications.
    if (part.id().inTable()) {
      PartId id = part.id();
      PartId restored = new PartId(id.kind(), reached.tableIds().get(id.table()), id.index());
      ServiceSafePoint hold = client.await(client.imports().hold());
      try {
        KeyDigest stored =
            runner
                .digests(List.of(restored), 0, client.await(client.timestamp()), keys -> {})
                .get(restored);
        plan.requireCount(part, stored.count(), "the cluster contains", remedy);
      } finally {
        hold.close();
      }
    }
  }
}

package io.arrowraft.backup;

import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.client.internal.AsyncClient;
import io.arrowraft.client.internal.bulk.ImportOptions;
import io.arrowraft.client.internal.table.change.DeleteRangeTasks;
import io.arrowraft.client.internal.table.schema.MetaKeys;
import io.arrowraft.client.internal.txn.ServiceSafePoint;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.TableKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** Restores a backup by importing its data. Blocks the calling thread. */
public final class Restore {
  /**
   * Import options for a restore. Resume mode is set because the target range is not empty after
   * the first checkpoint.
   */
  private static final ImportOptions IMPORT = ImportOptions.defaults().ofSortedPairs().resuming();

  private final AsyncClient client;
  private final RestorePlan plan;
  private final RestoreTarget target;
  private final long checkpointBytes;
  private final BackupListener listener;

  private Restore(
      AsyncClient client, RestorePlan plan, long checkpointBytes, BackupListener listener) {
    this.client = client;
    this.plan = plan;
    this.target = new RestoreTarget(client, plan);
    this.checkpointBytes = checkpointBytes;
    this.listener = listener;
  }

  /**
   * Restores a backup, or resumes the same restore if it was interrupted. Does not modify the
   * backup directory.
   *
   * @throws BackupException if a file is corrupt or missing, or if existing data would be
   *     overwritten; thrown before the cluster is modified
   */
  public static BackupSummary run(
      AsyncClient client, Path directory, RestoreOptions options, BackupListener listener)
      throws IOException {
    return new Restore(
            client,
            RestorePlan.of(directory, options, listener),
            options.checkpointBytes(),
            listener)
        .run(directory);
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
      return new Restore(client, plan, options.checkpointBytes(), listener)
          .run(BackupDirectory.pathOf(storage))
          .ofBase();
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
  public static BackupSummary check(Path directory, RestoreOptions options, BackupListener listener)
      throws IOException {
    RestorePlan plan = RestorePlan.of(directory, options, listener);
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

  private BackupSummary run(Path directory) throws IOException {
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
    plan.checkFiles(listener);
    RestoreRecord restore = target.takeOwnership(directory);
    listener.begin(
        "restoring keys", plan.parts().stream().mapToLong(part -> part.keys().count()).sum());
    for (int i = restore.position().part(); i < plan.parts().size(); i++) {
      PartId part = plan.parts().get(i).id();
      try (MergedPairs pairs =
          new MergedPairs(plan.chain().layers(part), restore.position().in(i))) {
        while (restore.position().part() == i) {
          RestoreRecord reached = importUntilCheckpoint(restore, part, pairs);
          if (reached.position().part() > i) {
            verify(i, reached);
          }
          restore = target.checkpoint(reached);
        }
      }
    }
    target.publish(restore);
    return plan.summary();
  }

  /**
   * Checks that a fully imported part has as many entries as the manifest records. Runs before the
   * checkpoint that marks the part as restored.
   */
  private void verify(int index, RestoreRecord reached) {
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
            new ClusterReader(client, () -> {})
                .digest(restored.ranges(0), client.await(client.timestamp()), () -> {});
        plan.requireCount(part, stored.count(), "the cluster contains", remedy);
      } finally {
        hold.close();
      }
    }
  }

  /** Runs one import and returns the record for the next checkpoint. */
  private RestoreRecord importUntilCheckpoint(
      RestoreRecord restore, PartId part, MergedPairs pairs) {
    RestoreSource source = new RestoreSource(client, restore, part, pairs, checkpointBytes);
    LongConsumer progress = imported -> listener.reached(restore.position().pairs() + imported);
    CompletableFuture<Long> running =
        part.equals(PartId.RAW)
            ? client.imports().raw(source, IMPORT, progress)
            : client
                .imports()
                .versions(source.range().start(), source.range().end(), source, IMPORT, progress);
    try {
      long slices = checkpointBytes / IMPORT.sliceBytes() + 2;
      long imported = client.await(running, IMPORT.sliceTimeout().multipliedBy(slices));
      source.putExpiring(put -> progress.accept(imported + put));
      return restore.at(source.after(imported));
    } finally {
      running.cancel(false);
    }
  }
}

package io.arrowraft.backup;

import io.arrowraft.backup.directory.Manifest;
import io.arrowraft.backup.format.BackupPart;
import io.arrowraft.backup.format.ClusterReader;
import io.arrowraft.backup.format.KeyDigest;
import io.arrowraft.backup.format.PartId;
import io.arrowraft.backup.format.Rewrites;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.task.BackupTask;
import io.arrowraft.backup.task.TaskRunner;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.table.row.TableKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes the parts of a backup with one task per region, starting from its checkpoint. Blocks the
 * calling thread.
 */
final class BackupWriter {
  private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(5);

  /** A checkpoint lists all files, so its interval grows by one step for this many of them. */
  private static final int FILES_PER_STEP = 1024;

  private final AsyncClient client;
  private final TaskRunner runner;
  private final Manifest started;
  private final long fileBytes;
  private final BackupListener listener;
  private final List<BackupPart> parts;

  /** The number of parts, from the start, that have received a result or are in the checkpoint. */
  private int begun;

  private long keysRead;
  private long files;
  private long bytesSinceCheckpoint;
  private long checkpointNanos;

  BackupWriter(TaskRunner runner, Manifest started, long fileBytes, BackupListener listener) {
    this.client = runner.local().client();
    this.runner = runner;
    this.started = started;
    this.fileBytes = fileBytes;
    this.listener = listener;
    this.parts = new ArrayList<>(started.parts());
    this.begun = parts.size();
    this.keysRead = parts.stream().mapToLong(part -> part.keys().count()).sum();
    this.checkpointNanos = nanos();
    this.files = started.files().size();
  }

  /**
   * Writes the remaining parts.
   *
   * @param base the base backup, if this backup is incremental
   * @return the manifest with all parts
   */
  Manifest write(Optional<Manifest> base) throws IOException {
    listener.begin(
        "reading keys",
        base.map(before -> before.parts().stream().mapToLong(part -> part.keys().count()).sum())
            .orElseGet(this::estimate));
    List<PartId> plan = started.plan();
    List<PartId> remaining = plan.subList(begun, plan.size());
    Map<PartId, KeyDigest> incremental =
        base.isPresent() ? usableBases(base.get(), remaining) : Map.of();
    for (PartId id : remaining) {
      parts.add(
          new BackupPart(
              id,
              !incremental.containsKey(id),
              incremental.getOrDefault(id, KeyDigest.EMPTY),
              List.of()));
    }
    List<BackupTask.Write> tasks = new ArrayList<>();
    for (BackupPart part : parts.subList(Math.max(0, begun - 1), parts.size())) {
      PartId id = part.id();
      Manifest backup = started.reducedTo(new BackupPart(id, part.whole(), part.keys(), List.of()));
      Bytes from = part.end();
      runner
          .byRegion(
              id.space(), ClusterReader.from(from, id.ranges(started.catalog().lastTableId())))
          .forEach(
              keys -> tasks.add(new BackupTask.Write(backup, id, part.whole(), keys, fileBytes)));
    }
    runner.run(tasks, (task, written) -> add(((BackupTask.Write) task).part(), written));
    return started.withParts(parts);
  }

  /**
   * Returns the digests of the parts that can be backed up incrementally, after comparing them with
   * the cluster at the base timestamp. Two operations rewrite history and so do not appear as
   * changes: an import that ran during the previous backup, whose pairs carry the import's start
   * timestamp, and a range deletion that removes all versions. The digest is a safeguard against
   * those that are not among the {@link Rewrites}.
   */
  private Map<PartId, KeyDigest> usableBases(Manifest base, List<PartId> ids) throws IOException {
    List<PartId> candidates =
        ids.stream().filter(id -> !id.equals(PartId.RAW) && base.part(id).isPresent()).toList();
    Map<PartId, KeyDigest> found =
        runner.digests(
            candidates,
            started.catalog().lastTableId(),
            new Timestamp(started.base()),
            this::countKeys);
    List<PartId> rewritten =
        Rewrites.since(client, base.at())
            .andImportsAt(client, base.at())
            .among(candidates, started.catalog().lastTableId());
    Map<PartId, KeyDigest> usable = new HashMap<>();
    for (PartId id : candidates) {
      if (!rewritten.contains(id) && base.part(id).orElseThrow().keys().equals(found.get(id))) {
        usable.put(id, found.get(id));
      } else {
        listener.note(
            "Copying all of "
                + started.folderOf(id)
                + ": an import or a range deletion has changed it, bypassing transactions");
      }
    }
    return usable;
  }

  private void add(PartId id, BackupTask.Written written) throws IOException {
    while (begun == 0 || !parts.get(begun - 1).id().equals(id)) {
      begun++;
    }
    if (written.file() == null) {
      return;
    }
    BackupPart part = parts.get(begun - 1);
    parts.set(begun - 1, part.with(written.file(), part.keys().plus(written.growth())));
    bytesSinceCheckpoint += written.bytes();
    long steps = 1 + ++files / FILES_PER_STEP;
    if (bytesSinceCheckpoint / steps >= fileBytes
        || (nanos() - checkpointNanos) / steps >= CHECKPOINT_INTERVAL.toNanos()) {
      runner.local().directory().checkpoint(started.withParts(parts.subList(0, begun)));
      bytesSinceCheckpoint = 0;
      checkpointNanos = nanos();
    }
    countKeys(written.file().entries());
  }

  private long nanos() {
    return client.calls().environment().time().nanos();
  }

  private void countKeys(long count) {
    keysRead += count;
    listener.reached(keysRead);
  }

  /** Estimates the number of keys from the placement driver's statistics. */
  private long estimate() {
    Stream<KeyRange> ranges =
        started.only().isEmpty()
            ? Stream.of(KeyRange.ALL)
            : started.catalog().tables().stream()
                .map(
                    table ->
                        Memcomparable.encode(KeyRange.prefix(TableKeys.tablePrefix(table.id()))));
    return ranges
        .mapToLong(
            range ->
                client
                    .await(client.placement().rangeStatistics(range.start(), range.end()))
                    .approximateKeys())
        .sum();
  }
}

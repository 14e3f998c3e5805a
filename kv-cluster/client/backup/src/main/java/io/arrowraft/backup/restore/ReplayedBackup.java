package io.arrowraft.backup.restore;

import io.arrowraft.backup.directory.BackupChain;
import io.arrowraft.backup.directory.BackupDirectory;
import io.arrowraft.backup.directory.BackupFolder;
import io.arrowraft.backup.directory.Manifest;
import io.arrowraft.backup.directory.MergedPairs;
import io.arrowraft.backup.format.BackupPart;
import io.arrowraft.backup.format.FileFormat;
import io.arrowraft.backup.format.KeyDigest;
import io.arrowraft.backup.format.PartId;
import io.arrowraft.backup.format.PartRanges;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.job.RestoreOptions;
import io.arrowraft.backup.log.LogMerge;
import io.arrowraft.backup.log.LogReplay;
import io.arrowraft.backup.log.LogVersion;
import io.arrowraft.backup.log.PointInTime;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.backup.storage.StorageAddress;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The temporary incremental backup that a {@link LogReplay} produces. Closing deletes it. */
final class ReplayedBackup implements Closeable {
  private static final long FILE_BYTES = 64 << 20;

  private final BackupStorage storage;
  private final PointInTime point;
  private final Path root;
  private final BackupStorage scratch;
  private final BackupFolder folder;

  ReplayedBackup(BackupStorage storage, PointInTime point) throws IOException {
    this.storage = storage;
    this.point = point;
    this.root = Files.createTempDirectory(point.temporary(), "arrowraft-restore-");
    StorageAddress local = StorageAddress.of(root);
    this.scratch =
        new StorageAddress(local.location(), local.s3(), storage.address().dataKey()).open();
    this.folder = new BackupFolder(scratch, "replayed");
  }

  /** Reads the log and returns the plan that restores the result. */
  RestorePlan plan(RestoreOptions options, BackupListener listener) throws IOException {
    BackupDirectory directory = new BackupDirectory(storage);
    LogReplay replay = new LogReplay(directory, storage, point);
    Manifest empty = replay.manifest(options.tables());
    boolean complete = replay.checkComplete(empty.plan(), listener);
    LogMerge merge = new LogMerge(scratch, point.bufferBytes());
    Map<PartId, BackupPart> parts = replay.collect(empty, merge, listener);
    PartRanges ranges = LogReplay.rangesOf(empty);
    try (LogMerge.Sorted sorted = merge.finish()) {
      while (sorted.hasNext()) {
        PartId id = ranges.find(sorted.peek().key()).orElseThrow();
        parts.put(id, writeFile(empty, parts.get(id), sorted, ranges));
      }
    }
    Manifest manifest = empty.withParts(empty.plan().stream().map(parts::get).toList());
    if (!complete) {
      manifest = recounted(manifest, new BackupChain(directory, manifest, folder));
    }
    return RestorePlan.of(manifest, new BackupChain(directory, manifest, folder), options);
  }

  /** Writes the next versions while they belong to the part, and returns the updated part. */
  private BackupPart writeFile(
      Manifest manifest, BackupPart part, LogMerge.Sorted sorted, PartRanges ranges)
      throws IOException {
    FileFormat format = manifest.formatOf(part.id());
    String name = manifest.folderOf(part.id()) + "/" + part.files().size() + format.extension();
    BackupFolder.Entries entries =
        new BackupFolder.Entries() {
          private long bytes;

          @Override
          public FileFormat.Entry next() throws IOException {
            if (bytes >= FILE_BYTES
                || !sorted.hasNext()
                || !ranges.find(sorted.peek().key()).equals(Optional.of(part.id()))) {
              return null;
            }
            LogVersion version = sorted.next();
            bytes += version.bytes();
            return new FileFormat.Entry(version.key(), version.value());
          }
        };
    return part.with(folder.write(name, format, entries), part.keys());
  }

  /** Replaces the digests that follow from the log, which do not hold in a gap. */
  private static Manifest recounted(Manifest manifest, BackupChain chain) throws IOException {
    List<BackupPart> parts = new ArrayList<>();
    for (BackupPart part : manifest.parts()) {
      KeyDigest keys = KeyDigest.EMPTY;
      try (MergedPairs pairs = new MergedPairs(chain.layers(part.id()), Bytes.EMPTY)) {
        for (KeyValue pair = pairs.next(); pair != null; pair = pairs.next()) {
          keys = keys.plus(pair.key(), 1);
        }
      }
      parts.add(new BackupPart(part.id(), part.whole(), keys, part.files()));
    }
    return manifest.withParts(parts);
  }

  @Override
  public void close() throws IOException {
    try (scratch) {
      scratch.discardIncomplete("");
      for (BackupStorage.StoredFile file : scratch.list("")) {
        scratch.delete(file.name());
      }
    }
    Files.delete(root);
  }
}

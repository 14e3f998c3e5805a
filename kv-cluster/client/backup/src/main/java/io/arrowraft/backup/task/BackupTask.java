package io.arrowraft.backup.task;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.arrowraft.backup.directory.BackupChain;
import io.arrowraft.backup.directory.BackupDirectory;
import io.arrowraft.backup.directory.BackupFolder;
import io.arrowraft.backup.directory.Manifest;
import io.arrowraft.backup.directory.MergedPairs;
import io.arrowraft.backup.format.BackupPart;
import io.arrowraft.backup.format.ClusterReader;
import io.arrowraft.backup.format.FileFormat;
import io.arrowraft.backup.format.KeyDigest;
import io.arrowraft.backup.format.PartId;
import io.arrowraft.backup.job.BackupException;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.kv.bulk.Imports;
import io.arrowraft.kv.region.KeySpace;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * A unit of work of a backup or restore, which runs in a store or in the command's process. A task
 * can be repeated, even while an earlier attempt is still running. Tasks and results are sent as
 * JSON, so a task whose fields change needs a new name.
 *
 * @param <R> the result
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "task")
@JsonSubTypes({
  @JsonSubTypes.Type(value = BackupTask.Digest.class, name = "digest"),
  @JsonSubTypes.Type(value = BackupTask.Write.class, name = "write"),
  @JsonSubTypes.Type(value = BackupTask.Check.class, name = "check"),
  @JsonSubTypes.Type(value = BackupTask.Load.class, name = "load")
})
public sealed interface BackupTask<R> {
  /**
   * The process in which a task runs.
   *
   * @param imports runs sources on threads that may block
   * @param throttle counts processed bytes; may block, or throw to stop the task
   */
  record Context(
      AsyncClient client, BackupDirectory directory, Imports imports, LongConsumer throttle) {
    ClusterReader reader() {
      return new ClusterReader(client, () -> {});
    }
  }

  /** A key range in hexadecimal. */
  record Keys(String start, String end) {
    static Keys of(Bytes start, Bytes end) {
      HexFormat hex = HexFormat.of();
      return new Keys(hex.formatHex(start.unsafeArray()), hex.formatHex(end.unsafeArray()));
    }

    public KeyRange range() {
      return new KeyRange(Bytes.ofHex(start), Bytes.ofHex(end));
    }

    /** Returns the keys from {@code key} on, unless there are none. */
    Optional<Keys> from(Bytes key) {
      return end.isEmpty() || key.compareTo(Bytes.ofHex(end)) < 0
          ? Optional.of(of(key, Bytes.ofHex(end)))
          : Optional.empty();
    }
  }

  R run(Context context) throws IOException;

  Class<R> resultType();

  /** Returns a key of the region whose leader should run the task. */
  default Optional<Bytes> regionKey() {
    return Optional.empty();
  }

  /** Returns the task that continues this one, if the result covers only a part of the work. */
  default Optional<BackupTask<R>> rest(R result) {
    return Optional.empty();
  }

  /** Computes the digest of the transactional keys in a range. */
  record Digest(PartId part, Keys keys, long at) implements BackupTask<KeyDigest> {
    @Override
    public KeyDigest run(Context context) {
      return context.reader().digest(List.of(keys.range()), new Timestamp(at), context.throttle());
    }

    @Override
    public Class<KeyDigest> resultType() {
      return KeyDigest.class;
    }

    @Override
    public Optional<Bytes> regionKey() {
      return Optional.of(KeySpace.TRANSACTIONAL.regionKey(keys.range().start()));
    }
  }

  /**
   * The result of {@link Write}.
   *
   * @param file null if the range has no entries
   * @param growth the change of the part's digest
   * @param bytes the size of the keys and values
   * @param more whether the range has entries after the file
   */
  record Written(BackupPart.DataFile file, KeyDigest growth, long bytes, boolean more) {}

  /** Writes the first file of a range, under a name that no other attempt uses. */
  record Write(Manifest backup, PartId part, boolean whole, Keys keys, long fileBytes)
      implements BackupTask<Written> {
    @Override
    public Written run(Context context) throws IOException {
      List<KeyRange> range = List.of(keys.range());
      Iterator<ClusterReader.Found> found =
          whole
              ? context.reader().scanAll(part, range, backup.at())
              : context.reader().changes(range, new Timestamp(backup.base()), backup.at());
      if (!found.hasNext()) {
        return new Written(null, KeyDigest.EMPTY, 0, false);
      }
      BackupFolder folder = context.directory().folder(backup.number());
      if (!context.directory().unfinished().contains(backup.number())) {
        throw new BackupException("The checkpoint of " + folder.describe() + " is missing");
      }
      FileFormat format = backup.formatOf(part);
      long unique = context.client().await(context.client().timestamp()).value();
      String name = backup.folderOf(part) + "/" + unique + format.extension();
      var entries =
          new BackupFolder.Entries() {
            KeyDigest growth = KeyDigest.EMPTY;
            long bytes;

            @Override
            public FileFormat.Entry next() {
              if (bytes >= fileBytes || !found.hasNext()) {
                return null;
              }
              ClusterReader.Found next = found.next();
              growth = growth.plus(next.entry().key(), next.growth());
              bytes += next.entry().bytes();
              context.throttle().accept(next.entry().bytes());
              return next.entry();
            }
          };
      try {
        BackupPart.DataFile file = folder.write(name, format, entries);
        return new Written(file, entries.growth, entries.bytes, found.hasNext());
      } catch (IOException failed) {
        throw new BackupException(
            "Cannot write %s: %s. Fix the cause, then run the backup again to resume it."
                .formatted(folder.describe(name), failed),
            failed);
      }
    }

    @Override
    public Class<Written> resultType() {
      return Written.class;
    }

    @Override
    public Optional<Bytes> regionKey() {
      return Optional.of(part.space().regionKey(keys.range().start()));
    }

    @Override
    public Optional<BackupTask<Written>> rest(Written result) {
      return result.more()
          ? keys.from(result.file().end())
              .map(rest -> new Write(backup, part, whole, rest, fileBytes))
          : Optional.empty();
    }
  }

  /** Verifies a file. The result describes the problem, or is empty. */
  record Check(int number, BackupPart.DataFile file) implements BackupTask<String> {
    @Override
    public String run(Context context) throws IOException {
      return context.directory().folder(number).check(file, context.throttle()).orElse("");
    }

    @Override
    public Class<String> resultType() {
      return String.class;
    }
  }

  /**
   * Imports the first {@code bytes} of a range of a part.
   *
   * @param restore has the index of the part, and counts no pairs yet
   * @param layers the manifests of the part's layers, newest first, reduced to the part and range
   */
  record Load(RestoreRecord restore, List<Manifest> layers, Keys keys, long bytes)
      implements BackupTask<RestoreRecord.Position> {
    /** Small slices, because a store's heap is not sized for imports. */
    private static final ImportOptions IMPORT =
        RestoreSource.IMPORT.withSlices(2 << 20, 2, RestoreSource.IMPORT.messageBytes());

    @Override
    public RestoreRecord.Position run(Context context) throws IOException {
      List<BackupChain.Layer> files =
          layers.stream()
              .map(
                  layer ->
                      new BackupChain.Layer(
                          context.directory().folder(layer.number()), layer, layer.parts().get(0)))
              .toList();
      try (MergedPairs pairs = new MergedPairs(files, keys.range())) {
        return new RestoreSource(context, restore, files.get(0).part().id(), pairs, bytes)
            .run(IMPORT, imported -> {});
      }
    }

    @Override
    public Class<RestoreRecord.Position> resultType() {
      return RestoreRecord.Position.class;
    }

    @Override
    public Optional<BackupTask<RestoreRecord.Position>> rest(RestoreRecord.Position result) {
      return result.part() == restore.position().part()
          ? keys.from(Bytes.ofHex(result.key())).map(rest -> new Load(restore, layers, rest, bytes))
          : Optional.empty();
    }
  }
}

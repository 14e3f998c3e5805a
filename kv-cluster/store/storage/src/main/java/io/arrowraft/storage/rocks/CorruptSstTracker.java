package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactionJobInfo;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks SST files that a compaction could not read. After such a failure RocksDB rejects all
 * writes, which stops the process, and the next run would fail on the same file. The compaction's
 * input files are therefore recorded in the instance's directory. While that record exists, the
 * instance opens with compactions disabled, until the corrupt files have been discarded.
 */
final class CorruptSstTracker extends AbstractEventListener {
  private static final Logger LOG = LoggerFactory.getLogger(CorruptSstTracker.class);

  /**
   * Name of the file that lists the suspect SST files, one path per line. RocksDB ignores files
   * with unknown names.
   */
  private static final String RECORD = "unreadable-tables";

  private final Path directory;

  CorruptSstTracker(Path directory) {
    super(EnabledEventCallback.ON_COMPACTION_COMPLETED);
    this.directory = directory;
  }

  /**
   * Records the input files of a compaction that failed on corrupt data. Called on a RocksDB
   * background thread, before writes start failing.
   */
  @Override
  public void onCompactionCompleted(RocksDB db, CompactionJobInfo job) {
    if (job.status().getCode() != Status.Code.Corruption) {
      return;
    }
    List<String> files = job.inputFiles();
    LOG.atError()
        .addKeyValue("directory", directory)
        .addKeyValue("files", files)
        .addKeyValue("problem", job.status().getState())
        .log("Compaction failed on a corrupt SST file");
    try {
      DurableFile.write(directory.resolve(RECORD), String.join("\n", files));
    } catch (IOException failure) {
      LOG.atError()
          .addKeyValue("directory", directory)
          .setCause(failure)
          .log(
              "Failed to record the corrupt SST files; the next startup will not be able to discard"
                  + " them");
    }
  }

  /** Returns whether a compaction in an earlier run failed on a corrupt file. */
  boolean hasSuspectFiles() {
    return Files.exists(directory.resolve(RECORD));
  }

  /**
   * Removes the corrupt files and enables compactions.
   *
   * @param onDiscard called with each file's key range before any file is removed
   * @throws CorruptDataException if a corrupt file is in level 0, whose files cannot be removed
   *     individually
   */
  void discard(
      RocksDB db,
      List<ColumnFamilyHandle> handles,
      Consumer<CorruptDataException.CorruptRange> onDiscard) {
    if (!hasSuspectFiles()) {
      return;
    }
    try {
      List<String> suspects = Files.readAllLines(directory.resolve(RECORD), StandardCharsets.UTF_8);
      List<LiveFileMetaData> unreadable = new ArrayList<>();
      for (LiveFileMetaData file : db.getLiveFilesMetaData()) {
        if (suspects.contains(pathOf(file)) && !isReadable(pathOf(file))) {
          requireRemovable(file);
          unreadable.add(file);
        }
      }
      unreadable.forEach(file -> onDiscard.accept(keysOf(file)));
      for (LiveFileMetaData file : unreadable) {
        db.deleteFilesInRanges(
            handleOf(file, handles), List.of(file.smallestKey(), file.largestKey()), true);
        LOG.atWarn()
            .addKeyValue("file", pathOf(file))
            .addKeyValue("keys", keysOf(file))
            .log("Discarded a corrupt SST file");
      }
      Files.delete(directory.resolve(RECORD));
      db.enableAutoCompaction(handles);
    } catch (RocksDBException e) {
      throw RocksErrors.translate("discarding the corrupt SST files of " + directory, e);
    } catch (IOException e) {
      throw new EngineException(
          EngineException.Kind.IO, "Failed to read or delete " + directory.resolve(RECORD), e);
    }
  }

  static boolean isReadable(String path) {
    try (Options options = new Options();
        SstFileReader table = new SstFileReader(options)) {
      table.open(path);
      table.verifyChecksum();
      return true;
    } catch (RocksDBException unreadable) {
      return false;
    }
  }

  /**
   * Throws if a corrupt SST file is in level 0. Level-0 files overlap, and RocksDB cannot delete
   * them individually.
   */
  private static void requireRemovable(LiveFileMetaData file) {
    if (file.level() == 0) {
      throw CorruptDataException.withoutLocation(
          "Corrupt SST file "
              + pathOf(file)
              + " cannot be discarded, because it is in level 0 and holds the newest data of "
              + keysOf(file),
          null);
    }
  }

  private static String pathOf(LiveFileMetaData file) {
    return file.path() + file.fileName();
  }

  private static CorruptDataException.CorruptRange keysOf(LiveFileMetaData file) {
    byte[] last = file.largestKey();
    return new CorruptDataException.CorruptRange(
        familyOf(file), file.smallestKey(), Arrays.copyOf(last, last.length + 1));
  }

  private static ColumnFamily familyOf(LiveFileMetaData file) {
    String name = new String(file.columnFamilyName(), StandardCharsets.US_ASCII);
    return Arrays.stream(ColumnFamily.values())
        .filter(family -> family.familyName().equals(name))
        .findFirst()
        .orElseThrow(
            () -> CorruptDataException.withoutLocation("Unknown column family " + name, null));
  }

  private static ColumnFamilyHandle handleOf(
      LiveFileMetaData file, List<ColumnFamilyHandle> handles) throws RocksDBException {
    for (ColumnFamilyHandle handle : handles) {
      if (Arrays.equals(handle.getName(), file.columnFamilyName())) {
        return handle;
      }
    }
    throw CorruptDataException.withoutLocation(
        "SST file " + pathOf(file) + " does not belong to an open column family", null);
  }
}

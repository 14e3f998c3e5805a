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
 * The table files of one instance that a compaction could not read. RocksDB takes no write any more
 * after that, which ends the process, and the next one would meet the same file again. So the names
 * of what was compacted are kept beside the files: as long as they are there, an instance opens
 * without compactions, until the data of the unreadable ones has been given up.
 */
final class UnreadableTables extends AbstractEventListener {
  private static final Logger LOG = LoggerFactory.getLogger(UnreadableTables.class);

  /** One path a line. RocksDB passes over names that it does not know. */
  private static final String RECORD = "unreadable-tables";

  private final Path directory;

  UnreadableTables(Path directory) {
    super(EnabledEventCallback.ON_COMPACTION_COMPLETED);
    this.directory = directory;
  }

  /** On a thread of RocksDB's, before writes begin to fail. */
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
        .log("a compaction met a table that cannot be read");
    try {
      DurableFile.write(directory.resolve(RECORD), String.join("\n", files));
    } catch (IOException failure) {
      LOG.atError()
          .addKeyValue("directory", directory)
          .setCause(failure)
          .log("the next start will not know which tables cannot be read");
    }
  }

  /** Whether there may be any, since the last compaction of an earlier run could not read one. */
  boolean areSuspected() {
    return Files.exists(directory.resolve(RECORD));
  }

  /**
   * Removes them, and lets compactions begin.
   *
   * @param told of the keys of each, before any is removed
   * @throws CorruptDataException if one is of the newest level, which is read and removed as a
   *     whole or not at all
   */
  void discard(
      RocksDB db, List<ColumnFamilyHandle> handles, Consumer<CorruptDataException.Damage> told) {
    if (!areSuspected()) {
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
      unreadable.forEach(file -> told.accept(keysOf(file)));
      for (LiveFileMetaData file : unreadable) {
        db.deleteFilesInRanges(
            handleOf(file, handles), List.of(file.smallestKey(), file.largestKey()), true);
        LOG.atWarn()
            .addKeyValue("file", pathOf(file))
            .addKeyValue("keys", keysOf(file))
            .log("a table that cannot be read is given up");
      }
      Files.delete(directory.resolve(RECORD));
      db.enableAutoCompaction(handles);
    } catch (RocksDBException e) {
      throw RocksErrors.translate("giving up unreadable tables of " + directory, e);
    } catch (IOException e) {
      throw new EngineException(
          EngineException.Kind.IO, "cannot read or remove " + directory.resolve(RECORD), e);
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

  /** Tables of level 0 lie over one another, and RocksDB removes none of them alone. */
  private static void requireRemovable(LiveFileMetaData file) {
    if (file.level() == 0) {
      throw CorruptDataException.unplaced(
          pathOf(file) + " cannot be read, and holds the newest data of " + keysOf(file), null);
    }
  }

  private static String pathOf(LiveFileMetaData file) {
    return file.path() + file.fileName();
  }

  private static CorruptDataException.Damage keysOf(LiveFileMetaData file) {
    byte[] last = file.largestKey();
    return new CorruptDataException.Damage(
        familyOf(file), file.smallestKey(), Arrays.copyOf(last, last.length + 1));
  }

  private static ColumnFamily familyOf(LiveFileMetaData file) {
    String name = new String(file.columnFamilyName(), StandardCharsets.US_ASCII);
    return Arrays.stream(ColumnFamily.values())
        .filter(family -> family.familyName().equals(name))
        .findFirst()
        .orElseThrow(() -> CorruptDataException.unplaced("there is no family " + name, null));
  }

  private static ColumnFamilyHandle handleOf(
      LiveFileMetaData file, List<ColumnFamilyHandle> handles) throws RocksDBException {
    for (ColumnFamilyHandle handle : handles) {
      if (Arrays.equals(handle.getName(), file.columnFamilyName())) {
        return handle;
      }
    }
    throw CorruptDataException.unplaced(pathOf(file) + " is of no family that is open", null);
  }
}

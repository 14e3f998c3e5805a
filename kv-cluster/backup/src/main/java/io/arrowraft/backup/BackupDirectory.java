package io.arrowraft.backup;

import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.runtime.files.LocalFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A directory of backups. Backups are numbered from 1, and each has a separate folder. */
record BackupDirectory(Path path) {
  private static final Pattern FINISHED = Pattern.compile("backup-(\\d{6,9})");
  private static final String PRUNED = "backup-pruned";
  private static final String LOCK = "backup.lock";
  private static final String UNFINISHED = "backup-unfinished";

  BackupDirectory {
    try {
      LocalFiles.requireLocal(path);
    } catch (IllegalArgumentException url) {
      throw new BackupException(url.getMessage(), url);
    }
  }

  BackupDirectory(BackupStorage storage) {
    this(pathOf(storage));
  }

  /** Returns the directory of a storage, and rejects one that backups cannot be written to. */
  static Path pathOf(BackupStorage storage) {
    if (storage.address().isS3() || storage.address().dataKey().isPresent()) {
      throw new BackupException(
          storage.describe("") + " is in S3 or encrypted. Specify an unencrypted directory.");
    }
    return Path.of(storage.address().location());
  }

  /** Deletes a completed backup. The rename removes it from the list atomically. */
  void delete(int number) throws IOException {
    deleteRemains();
    Files.move(folder(number).path(), path.resolve(PRUNED), StandardCopyOption.ATOMIC_MOVE);
    BackupFolder.sync(path);
    deleteRemains();
  }

  /** Completes an interrupted {@link #delete}. */
  void deleteRemains() throws IOException {
    BackupFolder remains = new BackupFolder(path.resolve(PRUNED));
    if (remains.exists()) {
      remains.delete();
    }
  }

  BackupFolder folder(int number) {
    return new BackupFolder(path.resolve(String.format(Locale.ROOT, "backup-%06d", number)));
  }

  /** Returns the folder of the backup in progress. */
  BackupFolder unfinished() {
    return new BackupFolder(path.resolve(UNFINISHED));
  }

  /** Returns the numbers of the completed backups. */
  TreeSet<Integer> numbers() throws IOException {
    return names().stream()
        .map(FINISHED::matcher)
        .filter(Matcher::matches)
        .map(name -> Integer.valueOf(name.group(1)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Like {@link #numbers}, but fails if there is no completed backup. */
  TreeSet<Integer> requireNumbers() throws IOException {
    if (!Files.isDirectory(path)) {
      throw new BackupException(
          "The directory " + path + " does not exist. Specify a directory that contains backups.");
    }
    TreeSet<Integer> numbers = numbers();
    if (numbers.isEmpty()) {
      throw new BackupException(
          path
              + (unfinished().exists()
                  ? " contains only an unfinished backup. Run the backup again to finish it."
                  : new BackupFolder(path).hasManifest()
                      ? " is the folder of a single backup. Specify its parent directory, and"
                          + " select the backup with --backup."
                      : " contains no backup. Specify a directory that a backup was written to."));
    }
    return numbers;
  }

  /** Reads and verifies the manifest of a completed backup. */
  Manifest manifest(int number) throws IOException {
    Manifest manifest = folder(number).checkedManifest();
    if (manifest.number() != number) {
      throw new BackupException(
          folder(number).path()
              + " contains backup "
              + manifest.number()
              + ". Restore the folder's original name.");
    }
    return manifest;
  }

  /**
   * Creates the directory if necessary and locks it against other backups until the result is
   * closed or the process exits.
   */
  Closeable lock() throws IOException {
    if (!Files.isDirectory(path)) {
      LocalFiles.createPrivateDirectories(path);
      BackupFolder.sync(path.toAbsolutePath().getParent());
    }
    List<String> names = names();
    if (!names.isEmpty() && !names.contains(LOCK) && numbers().isEmpty()) {
      throw new BackupException(
          path
              + " contains files that are not backups ("
              + SavedCatalog.abbreviate(names)
              + "). Specify a new or empty directory.");
    }
    Path lockFile = path.resolve(LOCK);
    if (!names.contains(LOCK)) {
      LocalFiles.createPrivateFile(lockFile);
    }
    FileChannel file = FileChannel.open(lockFile, StandardOpenOption.WRITE);
    String busy = "Another backup is writing to " + path + ". Wait until it has finished.";
    try {
      if (file.tryLock() == null) {
        throw new BackupException(busy);
      }
      return file;
    } catch (OverlappingFileLockException inThisProcess) {
      file.close();
      throw new BackupException(busy, inThisProcess);
    } catch (IOException | BackupException failed) {
      file.close();
      throw failed;
    }
  }

  /**
   * Writes the final manifest and checksums of the backup in progress, then atomically renames its
   * folder to the final name.
   */
  void finish(Manifest manifest) throws IOException {
    unfinished().seal(manifest);
    Files.move(
        unfinished().path(), folder(manifest.number()).path(), StandardCopyOption.ATOMIC_MOVE);
    BackupFolder.sync(path);
  }

  /** Lists the directory's entries, ignoring {@code lost+found}. */
  private List<String> names() throws IOException {
    try (Stream<Path> entries = Files.list(path)) {
      return entries
          .map(entry -> entry.getFileName().toString())
          .filter(name -> !name.equals("lost+found"))
          .sorted()
          .toList();
    }
  }
}

package io.arrowraft.backup.directory;

import io.arrowraft.backup.job.BackupException;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.storage.BackupStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The backups of a location. They are numbered from 1, and each has a separate folder. Object
 * storage cannot rename a folder, so a marker next to it hides a backup that is being written or
 * deleted.
 *
 * <pre>
 * backup-000001/  backup-000001.pruned        being deleted
 * backup-000002/                              completed
 * backup-000003/  backup-000003.unfinished    being written; the marker is its checkpoint
 * </pre>
 */
public record BackupDirectory(BackupStorage storage) {
  private static final Pattern NUMBERED = Pattern.compile("backup-(\\d{6,9})(.*)");
  private static final String UNFINISHED = ".unfinished";
  private static final String PRUNED = ".pruned";

  /** Returns the path or URL, for messages. */
  public String describe() {
    return storage.describe("");
  }

  public BackupFolder folder(int number) {
    return new BackupFolder(storage, String.format(Locale.ROOT, "backup-%06d", number));
  }

  /** Returns the numbers of the completed backups. */
  public TreeSet<Integer> numbers() throws IOException {
    List<String> names = storage.children("");
    TreeSet<Integer> numbers = new TreeSet<>();
    for (int number : numbered(names, "")) {
      if (isCompleted(number, names)) {
        numbers.add(number);
      }
    }
    return numbers;
  }

  boolean isCompleted(int number) throws IOException {
    return isCompleted(number, storage.children(""));
  }

  private boolean isCompleted(int number, List<String> names) throws IOException {
    BackupFolder folder = folder(number);
    return !names.contains(marker(number, UNFINISHED))
        && !names.contains(marker(number, PRUNED))
        && names.contains(folder.name())
        // Some services, such as SeaweedFS, still list a folder after its last file is deleted.
        && (folder.hasManifest() || !storage.list(folder.name()).isEmpty());
  }

  /** Returns the numbers of the backups that have a checkpoint. */
  public TreeSet<Integer> unfinished() throws IOException {
    return numbered(storage.children(""), UNFINISHED);
  }

  private static TreeSet<Integer> numbered(List<String> names, String suffix) {
    TreeSet<Integer> numbers = new TreeSet<>();
    for (String name : names) {
      Matcher matcher = NUMBERED.matcher(name);
      if (matcher.matches() && matcher.group(2).equals(suffix)) {
        numbers.add(Integer.valueOf(matcher.group(1)));
      }
    }
    return numbers;
  }

  /** Like {@link #numbers}, but fails if there is no completed backup. */
  public TreeSet<Integer> requireNumbers() throws IOException {
    TreeSet<Integer> numbers = numbers();
    if (!numbers.isEmpty()) {
      return numbers;
    }
    if (!storage.address().isS3() && !Files.isDirectory(Path.of(storage.address().location()))) {
      throw new BackupException(
          "The directory "
              + describe()
              + " does not exist. Specify a directory that contains backups.");
    }
    List<String> names = storage.children("");
    if (!numbered(names, UNFINISHED).isEmpty()) {
      throw new BackupException(
          describe() + " contains only an unfinished backup. Run the backup again to finish it.");
    }
    throw new BackupException(
        describe()
            + (names.contains(BackupFolder.MANIFEST)
                ? " is the folder of a single backup. Specify its parent directory, and select the"
                    + " backup with --backup."
                : " contains no backup. Specify a directory that a backup was written to."));
  }

  /** Reads and verifies the manifest of a completed backup. */
  public Manifest manifest(int number) throws IOException {
    Manifest manifest = folder(number).checkedManifest();
    if (manifest.number() != number) {
      throw new BackupException(
          folder(number).describe()
              + " contains backup "
              + manifest.number()
              + ". Restore the folder's original name.");
    }
    return manifest;
  }

  /**
   * Prepares the location for a backup, and completes an interrupted {@link #finish}.
   *
   * @return the checkpoint of the backup that remains unfinished
   * @throws BackupException if the location contains only other files
   */
  public Optional<Manifest> recover(BackupListener listener) throws IOException {
    List<String> names = storage.children("");
    if (!names.isEmpty()
        && numbered(names, "").isEmpty()
        && numbered(names, UNFINISHED).isEmpty()) {
      throw new BackupException(
          "%s contains files that are not backups (%s). Specify a new or empty directory."
              .formatted(describe(), SavedCatalog.abbreviate(names)));
    }

    Optional<Manifest> checkpoint = Optional.empty();
    for (int number : numbered(names, UNFINISHED)) {
      if (folder(number).hasManifest()) {
        publish(number);
      } else {
        checkpoint = Optional.of(folder(number).readManifest(marker(number, UNFINISHED)));
      }
    }
    return checkpoint;
  }

  /** Atomically creates or replaces the checkpoint of a backup. */
  public void checkpoint(Manifest manifest) throws IOException {
    if (folder(manifest.number()).hasManifest()) {
      throw overtaken(manifest);
    }
    storage.write(marker(manifest.number(), UNFINISHED), manifest.encode());
  }

  /** Deletes an unfinished backup. */
  public void discard(int number) throws IOException {
    folder(number).delete();
    storage.delete(marker(number, UNFINISHED));
  }

  /** Completes a backup. Of several concurrent runs, only one can succeed. */
  public void finish(Manifest manifest) throws IOException {
    BackupFolder folder = folder(manifest.number());
    Optional<String> problem = folder.checkSizes(manifest.files());
    if (problem.isPresent()) {
      throw new BackupException(
          "Cannot complete the backup: " + problem.get() + ". Run the backup again.");
    }
    boolean committed = folder.commit(manifest);
    publish(manifest.number());
    if (!committed) {
      throw overtaken(manifest);
    }
  }

  private void publish(int number) throws IOException {
    folder(number).seal();
    storage.delete(marker(number, UNFINISHED));
  }

  private BackupException overtaken(Manifest manifest) {
    return new BackupException(
        "Another run has completed "
            + folder(manifest.number()).describe()
            + ", so this run is stopping.");
  }

  /** Deletes a completed backup. The marker removes it from the list atomically. */
  public void delete(int number) throws IOException {
    storage.write(marker(number, PRUNED), new byte[0]);
    deleteRemains();
  }

  /** Completes an interrupted {@link #delete}. */
  public void deleteRemains() throws IOException {
    for (int number : numbered(storage.children(""), PRUNED)) {
      folder(number).delete();
      storage.delete(marker(number, PRUNED));
    }
  }

  private String marker(int number, String suffix) {
    return folder(number).name() + suffix;
  }
}

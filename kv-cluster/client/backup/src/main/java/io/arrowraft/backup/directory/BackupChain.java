package io.arrowraft.backup.directory;

import io.arrowraft.backup.format.BackupPart;
import io.arrowraft.backup.format.PartId;
import io.arrowraft.backup.job.BackupException;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.keys.Timestamps;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * A backup and the earlier backups that it depends on, whose manifests are loaded lazily. Not
 * thread-safe.
 */
public final class BackupChain {
  private final BackupDirectory directory;
  private final BackupFolder newestFolder;
  private final List<Manifest> newestFirst = new ArrayList<>();

  /**
   * The files that one backup in the chain stores for a {@code BackupPart}, such as a table's rows
   * or an index.
   */
  public record Layer(BackupFolder folder, Manifest manifest, BackupPart part) {}

  public BackupChain(BackupDirectory directory, Manifest newest) {
    this(directory, newest, directory.folder(newest.number()));
  }

  /** Creates a chain whose newest backup is stored outside the directory. */
  public BackupChain(BackupDirectory directory, Manifest newest, BackupFolder newestFolder) {
    this.directory = directory;
    this.newestFolder = newestFolder;
    newestFirst.add(newest);
  }

  /**
   * Returns each backup's data for the given part, from the newest backup back to the most recent
   * full copy of the part.
   */
  public List<Layer> layers(PartId id) throws IOException {
    List<Layer> layers = new ArrayList<>();
    BackupPart part;
    do {
      Manifest manifest = manifest(layers.size());
      part = manifest.part(id).orElseThrow();
      BackupFolder folder = layers.isEmpty() ? newestFolder : directory.folder(manifest.number());
      layers.add(new Layer(folder, manifest, part));
    } while (!part.whole());
    return layers;
  }

  /** Returns the layers of all the given parts. */
  public List<Layer> layers(List<BackupPart> parts) throws IOException {
    List<Layer> layers = new ArrayList<>();
    for (BackupPart part : parts) {
      layers.addAll(layers(part.id()));
    }
    return layers;
  }

  /** Verifies all files of the layers and returns the problems found. */
  public static List<String> check(
      List<Layer> layers, BackupListener listener, LongConsumer eachRead) throws IOException {
    listener.begin(
        "checking files", layers.stream().mapToLong(layer -> layer.part().files().size()).sum());
    List<String> problems = new ArrayList<>();
    long checked = 0;
    for (Layer layer : layers) {
      for (BackupPart.DataFile file : layer.part().files()) {
        layer.folder().check(file, eachRead).ifPresent(problems::add);
        listener.reached(++checked);
      }
    }
    return problems;
  }

  private Manifest manifest(int depth) throws IOException {
    if (depth == newestFirst.size()) {
      Manifest after = newestFirst.get(depth - 1);
      String folder = directory.folder(after.number() - 1).describe();
      if (!directory.isCompleted(after.number() - 1)) {
        throw new BackupException(
            folder
                + " is missing, and backup "
                + after.number()
                + " depends on it. Restore the folder from a copy.");
      }
      Manifest before = directory.manifest(after.number() - 1);
      if (before.timestamp() != after.base() || !before.cluster().equals(after.cluster())) {
        throw new BackupException(
            folder
                + " is not the backup that backup "
                + after.number()
                + " depends on. Replace it with the backup of "
                + Timestamps.describe(after.base())
                + ".");
      }
      newestFirst.add(before);
    }
    return newestFirst.get(depth);
  }
}

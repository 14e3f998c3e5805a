package io.arrowraft.backup.directory;

import io.arrowraft.backup.format.BackupPart;
import io.arrowraft.backup.format.FileFormat;
import io.arrowraft.backup.job.BackupException;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Merges the layers of a part into pairs in key order. The newest entry of each key takes
 * precedence. Keeps one file open per layer, and is used by one thread at a time.
 *
 * <pre>
 * backup 2         b deleted   c=4
 * backup 1   a=1   b=2         c=3
 * merged     a=1               c=4
 * </pre>
 */
public final class MergedPairs implements Closeable {
  private final List<Cursor> cursors = new ArrayList<>();
  private final PriorityQueue<Cursor> heads =
      new PriorityQueue<>(
          Comparator.<Cursor, Bytes>comparing(cursor -> cursor.head.key())
              .thenComparingInt(cursor -> cursor.age));
  private final KeyRange range;
  private boolean started;

  /**
   * @param layers the layers, newest first
   * @param from the first key to return; smaller keys are skipped
   */
  public MergedPairs(List<BackupChain.Layer> layers, Bytes from) {
    this(layers, new KeyRange(from, Bytes.EMPTY));
  }

  /** Merges only the keys in a range. */
  public MergedPairs(List<BackupChain.Layer> layers, KeyRange range) {
    this.range = range;
    layers.forEach(layer -> cursors.add(new Cursor(layer, cursors.size())));
  }

  /** Returns the next pair, or null at the end. */
  public KeyValue next() {
    if (!started) {
      started = true;
      cursors.forEach(Cursor::advance);
    }
    while (!heads.isEmpty()) {
      FileFormat.Entry newest = heads.peek().head;
      if (!range.end().isEmpty() && newest.key().compareTo(range.end()) >= 0) {
        return null;
      }
      while (!heads.isEmpty() && heads.peek().head.key().equals(newest.key())) {
        heads.poll().advance();
      }
      if (newest.value().isPresent() && range.contains(newest.key())) {
        return new KeyValue(newest.key(), newest.value().get());
      }
    }
    return null;
  }

  @Override
  public void close() throws IOException {
    for (Cursor cursor : cursors) {
      cursor.closeFile();
    }
  }

  private final class Cursor {
    private final BackupFolder folder;
    private final FileFormat format;
    private final Iterator<BackupPart.DataFile> files;
    private final int age;
    private String file;
    private FileFormat.Reader reader;
    private long entriesLeft;
    private FileFormat.Entry head;

    Cursor(BackupChain.Layer layer, int age) {
      this.folder = layer.folder();
      this.format = layer.manifest().formatOf(layer.part().id());
      this.files = layer.part().within(range).files().iterator();
      this.age = age;
    }

    /** Reads the next entry, if there is one, and adds this cursor to the merge heap. */
    void advance() {
      try {
        if (entriesLeft == 0) {
          closeFile();
          if (!files.hasNext()) {
            return;
          }
          BackupPart.DataFile next = files.next();
          file = next.path();
          reader = format.open(folder.storage(), folder.file(file));
          entriesLeft = next.entries();
        }
        head = reader.read();
        entriesLeft--;
        heads.add(this);
      } catch (IOException failure) {
        throw new BackupException(
            "Cannot read "
                + folder.describe(file)
                + ": "
                + failure
                + ". Fix the cause, then run the restore again.",
            failure);
      }
    }

    void closeFile() throws IOException {
      if (reader != null) {
        reader.close();
        reader = null;
      }
    }
  }
}

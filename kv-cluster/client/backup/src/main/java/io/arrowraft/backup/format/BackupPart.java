package io.arrowraft.backup.format;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import java.util.List;
import java.util.stream.Stream;

/**
 * A sorted run of pairs in a backup: the rows of a table, one index, the transactional keys outside
 * tables, or the raw keys.
 *
 * @param whole whether the files contain all pairs, as opposed to only the changes since the
 *     previous backup
 * @param keys the digest of all keys at the backup's timestamp, whether or not they changed
 * @param files the data files, in key order
 */
public record BackupPart(PartId id, boolean whole, KeyDigest keys, List<DataFile> files) {
  /**
   * A data file of a part.
   *
   * @param path the path relative to the backup's folder
   * @param lastKey the file's last key, in hex
   */
  public record DataFile(String path, long bytes, String sha256, long entries, String lastKey) {
    /** Returns the file's exclusive end key. */
    public Bytes end() {
      return Bytes.ofHex(lastKey).next();
    }
  }

  public BackupPart {
    files = List.copyOf(files);
  }

  public BackupPart with(DataFile file, KeyDigest keysAfterIt) {
    return new BackupPart(
        id, whole, keysAfterIt, Stream.concat(files.stream(), Stream.of(file)).toList());
  }

  /** Returns the part with only the files that can contain keys of a range. */
  public BackupPart within(KeyRange range) {
    int first = firstEndingAfter(range.start());
    int last = range.end().isEmpty() ? files.size() : firstEndingAfter(range.end()) + 1;
    return new BackupPart(id, whole, keys, files.subList(first, Math.min(last, files.size())));
  }

  private int firstEndingAfter(Bytes key) {
    int low = 0;
    int high = files.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (files.get(middle).end().compareTo(key) > 0) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** Returns the exclusive end key of the part's files, or an empty key if it has no files. */
  public Bytes end() {
    return files.isEmpty() ? Bytes.EMPTY : files.get(files.size() - 1).end();
  }
}

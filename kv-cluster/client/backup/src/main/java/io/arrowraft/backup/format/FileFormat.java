package io.arrowraft.backup.format;

import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.keys.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/** A format of backup data files. Writers and readers are used by one thread at a time. */
public interface FileFormat {
  /** Returns the file name extension. */
  String extension();

  /** Returns a writer, which closes the stream when it is closed. */
  Writer create(OutputStream out) throws IOException;

  Reader open(BackupStorage storage, String file) throws IOException;

  interface Writer extends Closeable {
    void write(Entry entry) throws IOException;
  }

  interface Reader extends Closeable {
    /** Reads the next entry, which must exist. The manifest records the number of entries. */
    Entry read() throws IOException;
  }

  /**
   * An entry of a backup's file.
   *
   * @param value empty if the key was deleted
   */
  record Entry(Bytes key, Optional<Bytes> value) {
    public long bytes() {
      return (long) key.length() + value.map(Bytes::length).orElse(0);
    }
  }
}

package io.arrowraft.backup.log;

import io.arrowraft.backup.format.PairFormat;
import io.arrowraft.backup.storage.BackupStorage;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.zip.GZIPInputStream;

/** Reads a gzip-compressed file of {@link LogVersion}s. Its checksum is verified at its end. */
final class LogFile implements Iterator<LogVersion>, Closeable {
  private static final int BUFFER_BYTES = 64 << 10;

  private final String location;
  private final InputStream stored;
  private DataInputStream in;
  private LogVersion next;

  LogFile(BackupStorage storage, String name) {
    location = storage.describe(name);
    try {
      stored = storage.open(name);
    } catch (IOException failed) {
      throw LogFolder.unreadable(location, failed);
    }
  }

  /** Writes versions to a new file until they have {@code bytesMax} before compression. */
  static void write(
      BackupStorage storage, String name, Iterator<LogVersion> versions, long bytesMax)
      throws IOException {
    storage.create(
        name,
        file -> {
          try (DataOutputStream out =
              new DataOutputStream(
                  new BufferedOutputStream(
                      new PairFormat.FastGzipOutputStream(file), BUFFER_BYTES))) {
            for (long bytes = 0; bytes < bytesMax && versions.hasNext(); ) {
              LogVersion version = versions.next();
              version.write(out);
              bytes += version.bytes();
            }
          }
        });
  }

  @Override
  public boolean hasNext() {
    try {
      if (in == null) {
        in =
            new DataInputStream(
                new BufferedInputStream(new GZIPInputStream(stored, BUFFER_BYTES), BUFFER_BYTES));
      }
      if (next == null) {
        next = LogVersion.read(in);
      }
      return next != null;
    } catch (IOException failed) {
      throw LogFolder.unreadable(location, failed);
    }
  }

  @Override
  public LogVersion next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    LogVersion version = next;
    next = null;
    return version;
  }

  @Override
  public void close() throws IOException {
    (in == null ? stored : in).close();
  }
}

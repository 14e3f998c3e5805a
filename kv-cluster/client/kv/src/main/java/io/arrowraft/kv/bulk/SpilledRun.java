package io.arrowraft.kv.bulk;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/** A sorted run of pairs in a temporary file, which is deleted on close. Not thread-safe. */
final class SpilledRun implements AutoCloseable {
  private static final int BUFFER_BYTES = 256 << 10;

  private final Path file;
  private DataInputStream in;

  /** Checksums that detect a file that was truncated or modified between writing and reading. */
  private final CRC32C written = new CRC32C();

  private final CRC32C reread = new CRC32C();
  private int pairsLeft;

  private SpilledRun(Path file, int pairs) {
    this.pairsLeft = pairs;
    this.file = file;
  }

  static SpilledRun write(Path directory, List<KeyValue> sorted) {
    Path file;
    try {
      file = Files.createTempFile(directory, "arrowraft-import-", ".run");
    } catch (IOException e) {
      throw failed("create a file in " + directory, e);
    }
    SpilledRun run = new SpilledRun(file, sorted.size());
    try (DataOutputStream out =
        new DataOutputStream(
            new BufferedOutputStream(
                new CheckedOutputStream(Files.newOutputStream(file), run.written), BUFFER_BYTES))) {
      for (KeyValue pair : sorted) {
        write(out, pair.key());
        write(out, pair.value());
      }
    } catch (IOException e) {
      run.close();
      throw failed("write to " + file, e);
    }
    return run;
  }

  private static void write(DataOutputStream out, Bytes bytes) throws IOException {
    out.writeInt(bytes.length());
    out.write(bytes.unsafeArray());
  }

  /** Returns the next pair, or null at the end of the run. */
  KeyValue next() {
    try {
      if (in == null) {
        in =
            new DataInputStream(
                new BufferedInputStream(
                    new CheckedInputStream(Files.newInputStream(file), reread), BUFFER_BYTES));
      }
      if (pairsLeft == 0) {
        if (reread.getValue() != written.getValue()) {
          throw new IOException("the file is corrupt");
        }
        return null;
      }
      pairsLeft--;
      Bytes key = read(in.readInt());
      return new KeyValue(key, read(in.readInt()));
    } catch (IOException e) {
      throw failed("read " + file, e);
    }
  }

  private Bytes read(int length) throws IOException {
    byte[] bytes = in.readNBytes(Math.max(0, length));
    if (bytes.length != length) {
      throw new IOException("the file is truncated or corrupt");
    }
    return Bytes.wrap(bytes);
  }

  private static UncheckedIOException failed(String action, IOException cause) {
    return new UncheckedIOException("Failed to " + action + " while sorting: " + cause, cause);
  }

  @Override
  public void close() {
    try {
      if (in != null) {
        in.close();
      }
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw failed("delete " + file, e);
    }
  }
}

package io.arrowraft.backup.format;

import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.keys.Bytes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * A gzip-compressed file format for key-value pairs in their stored encoding. Each entry consists
 * of the key length, the value length, the key and the value.
 *
 * <pre>
 * 00000001 00000002 6b 76 31    k is v1
 * 00000001 ffffffff 6c          l was deleted
 * </pre>
 */
public final class PairFormat implements FileFormat {
  private static final int DELETED = -1;
  private static final int BUFFER_BYTES = 64 << 10;

  @Override
  public String extension() {
    return ".kv.gz";
  }

  @Override
  public Writer create(OutputStream out) throws IOException {
    // The inner buffer absorbs the gzip header, so no write can fail before the caller is able to
    // close the file.
    return new PairWriter(
        new DataOutputStream(
            new BufferedOutputStream(
                new FastGzipOutputStream(new BufferedOutputStream(out)), BUFFER_BYTES)));
  }

  @Override
  public Reader open(BackupStorage storage, String file) throws IOException {
    InputStream in = storage.open(file);
    try {
      return new PairReader(
          new DataInputStream(
              new BufferedInputStream(new GZIPInputStream(in, BUFFER_BYTES), BUFFER_BYTES)));
    } catch (IOException noGzip) {
      in.close();
      throw noGzip;
    }
  }

  private record PairWriter(DataOutputStream out) implements Writer {
    @Override
    public void write(Entry entry) throws IOException {
      out.writeInt(entry.key().length());
      out.writeInt(entry.value().map(Bytes::length).orElse(DELETED));
      out.write(entry.key().unsafeArray());
      out.write(entry.value().orElse(Bytes.EMPTY).unsafeArray());
    }

    @Override
    public void close() throws IOException {
      out.close();
    }
  }

  private record PairReader(DataInputStream in) implements Reader {
    @Override
    public Entry read() throws IOException {
      int keyLength = in.readInt();
      int valueLength = in.readInt();
      return new Entry(
          bytes(keyLength),
          valueLength == DELETED ? Optional.empty() : Optional.of(bytes(valueLength)));
    }

    private Bytes bytes(int length) throws IOException {
      byte[] bytes = new byte[length];
      in.readFully(bytes);
      return Bytes.wrap(bytes);
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }

  public static final class FastGzipOutputStream extends GZIPOutputStream {
    public FastGzipOutputStream(OutputStream out) throws IOException {
      super(out, BUFFER_BYTES);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }
}

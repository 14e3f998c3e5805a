package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineException;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Records, in a file outside a RocksDB instance's directory, how much of the instance is known to
 * be durable. RocksDB treats a missing or shortened end of its write-ahead log (WAL) or manifest as
 * the result of a crash and opens without it. The mark distinguishes that case from the loss of
 * synced data.
 *
 * <p>The mark only names data that has already been synced, so it needs no fsync of its own: a
 * power loss can leave an older mark, but never one that is ahead of the data. It is overwritten in
 * place, within one disk sector. Thread-safe.
 */
final class HighWaterMark {
  private static final int VERSION = 1;
  private static final int BYTES = 4 * Integer.BYTES + 3 * Long.BYTES;
  private static final String MANIFEST = "MANIFEST-";

  private final Path file;
  private final Path directory;

  /** Checksum of the instance's {@code IDENTITY} file. */
  private int identity;

  /** Every write up to this RocksDB sequence number has been synced. */
  private long sequence;

  /** File number of the RocksDB manifest, or 0 if no high-water mark has been recorded yet. */
  private long manifest;

  private long manifestBytes;
  private int manifestChecksum;

  /**
   * The running checksum of the first {@link #manifestBytes} bytes of the manifest; null until
   * recording starts.
   */
  private CRC32C manifestDigest;

  /**
   * Serializes reads of the manifest, which must not delay writers. Acquired before this object's
   * monitor.
   */
  private final Object manifestLock = new Object();

  /**
   * The open high-water mark file, or null if not recording. Not a {@code FileChannel}, which would
   * be closed if any writer thread were interrupted.
   */
  private RandomAccessFile output;

  private HighWaterMark(Path file, Path directory) {
    this.file = file;
    this.directory = directory;
  }

  /**
   * Reads the mark of an instance that is not open, and verifies everything except the sequence
   * number. Changes no file.
   *
   * @param mustExist whether the instance is known to have been created, even if it has no mark
   * @throws CorruptDataException if a file of the instance is missing or is not the marked one
   */
  static HighWaterMark verify(Path file, Path directory, boolean mustExist) throws IOException {
    HighWaterMark mark = new HighWaterMark(file, directory);
    boolean marked = Files.exists(file);
    if (marked) {
      mark.read();
    }
    if (marked || mustExist) {
      mark.verifyFiles();
    }
    return mark;
  }

  private void read() throws IOException {
    ByteBuffer stored = ByteBuffer.wrap(Files.size(file) == BYTES ? content(file) : new byte[0]);
    if (stored.limit() != BYTES
        || stored.getInt() != checksum(stored.array(), Integer.BYTES)
        || stored.getInt() != VERSION) {
      throw lost(file + " is corrupt, so the completeness of " + directory + " cannot be verified");
    }
    identity = stored.getInt();
    manifestChecksum = stored.getInt();
    manifest = stored.getLong();
    manifestBytes = stored.getLong();
    sequence = stored.getLong();
  }

  private void verifyFiles() throws IOException {
    requirePresent(directory);
    long current = currentManifest();
    Path manifestFile = requirePresent(manifestFile(current));
    // At least one WAL file must exist, because RocksDB creates the next one before it deletes the
    // previous one.
    if (WalAudit.logs(directory).isEmpty()) {
      throw lost("the write-ahead log (the files NNNNNN.log) is missing from " + directory);
    }
    if (manifest == 0) {
      return;
    }
    // A missing IDENTITY file is not an error, because RocksDB restores it from the manifest.
    if (Files.exists(identityFile()) && identity != checksum(content(identityFile()), 0)) {
      throw lost(identityFile() + " is corrupt, or the directory was copied from another node");
    }
    if (current < manifest) {
      throw lost(
          "%s was replaced by an older copy: it uses %s, but %s was in use"
              .formatted(
                  directory, manifestFile.getFileName(), manifestFile(manifest).getFileName()));
    }
    if (current == manifest) {
      CRC32C digest = new CRC32C();
      if (Files.size(manifestFile) < manifestBytes
          || digest(manifestFile, 0, manifestBytes, digest) != manifestChecksum) {
        throw lost(
            "%s is truncated, corrupt or an older copy: it lacks the %d bytes that were synced"
                .formatted(manifestFile, manifestBytes));
      }
    }
  }

  /**
   * Returns whether recovery up to sequence number {@code recovered} includes all synced writes.
   */
  synchronized boolean isReachedBy(long recovered) {
    return recovered >= sequence;
  }

  /**
   * Verifies the last sequence number that RocksDB has recovered.
   *
   * @throws CorruptDataException if later writes had been synced
   */
  synchronized void requireReachedBy(long recovered) {
    if (!isReachedBy(recovered)) {
      throw lost(
          ("the write-ahead log (the files NNNNNN.log) in %s is incomplete: it ends at sequence"
                  + " number %d, but writes up to %d were synced")
              .formatted(directory, recovered, sequence));
    }
  }

  /** Starts recording the high-water mark of a RocksDB instance that has just been opened. */
  void start() throws IOException {
    synchronized (manifestLock) {
      followManifest(true);
      synchronized (this) {
        identity = checksum(content(identityFile()), 0);
        DurableFile.write(file, encode());
        output = new RandomAccessFile(file.toFile(), "rw");
      }
    }
  }

  /** Records that all writes up to a sequence number have been synced. Does not sync. */
  synchronized void advance(long synced) {
    if (output != null && synced > sequence) {
      sequence = synced;
      try {
        write();
      } catch (IOException e) {
        throw RocksErrors.translate("writing " + file, e);
      }
    }
  }

  /**
   * Advances the high-water mark to include what a flush or an ingestion has appended to the
   * RocksDB manifest.
   */
  void advanceManifest() throws IOException {
    synchronized (manifestLock) {
      if (manifestDigest != null) {
        followManifest(false);
      }
    }
  }

  synchronized void close() {
    if (output == null) {
      return;
    }
    try (RandomAccessFile closing = output) {
      output = null;
      closing.getFD().sync();
    } catch (IOException e) {
      throw RocksErrors.translate("closing " + file, e);
    }
  }

  private void followManifest(boolean first) throws IOException {
    long current = currentManifest();
    Path path = manifestFile(current);
    // Sync the manifest after reading its size, because a RocksDB thread may have appended a record
    // that is not synced yet.
    long size = Files.size(path);
    boolean continues = !first && current == manifest;
    if (continues && size == manifestBytes) {
      return;
    }
    try (FileInputStream in = new FileInputStream(path.toFile())) {
      in.getFD().sync();
    }
    CRC32C digest = continues ? manifestDigest : new CRC32C();
    // If reading fails, the running checksum is unusable and the last good values are kept.
    manifestDigest = null;
    int checksum = digest(path, continues ? manifestBytes : 0, size, digest);
    manifestDigest = digest;
    synchronized (this) {
      manifest = current;
      manifestBytes = size;
      manifestChecksum = checksum;
      if (output != null) {
        write();
      }
    }
  }

  /** Adds the bytes of a file between two offsets to a checksum, and returns its value. */
  private static int digest(Path path, long from, long to, CRC32C digest) throws IOException {
    try (FileInputStream in = new FileInputStream(path.toFile())) {
      in.skipNBytes(from);
      byte[] buffer = new byte[8192];
      for (long left = to - from; left != 0; ) {
        int read = left < 0 ? -1 : in.read(buffer, 0, (int) Math.min(left, buffer.length));
        if (read < 0) {
          throw new EOFException(path + " has been truncated");
        }
        digest.update(buffer, 0, read);
        left -= read;
      }
    }
    return (int) digest.getValue();
  }

  private void write() throws IOException {
    output.seek(0);
    output.write(encode());
  }

  private byte[] encode() {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES).putInt(0).putInt(VERSION).putInt(identity);
    bytes.putInt(manifestChecksum).putLong(manifest).putLong(manifestBytes).putLong(sequence);
    return bytes.putInt(0, checksum(bytes.array(), Integer.BYTES)).array();
  }

  private long currentManifest() throws IOException {
    Path current = requirePresent(directory.resolve("CURRENT"));
    String name = new String(content(current), StandardCharsets.US_ASCII).strip();
    if (!name.matches(MANIFEST + "\\d{1,18}")) {
      throw lost(current + " is corrupt: it does not name a manifest");
    }
    return Long.parseLong(name.substring(MANIFEST.length()));
  }

  private Path manifestFile(long number) {
    String digits = Long.toString(number);
    return directory.resolve(MANIFEST + "0".repeat(Math.max(0, 6 - digits.length())) + digits);
  }

  private Path identityFile() {
    return directory.resolve("IDENTITY");
  }

  /**
   * Reads up to 256 bytes of a small file, which is only a few dozen bytes long unless it is
   * corrupt.
   */
  private static byte[] content(Path small) throws IOException {
    try (FileInputStream in = new FileInputStream(small.toFile())) {
      return in.readNBytes(256);
    }
  }

  private static Path requirePresent(Path path) {
    if (Files.notExists(path)) {
      throw lost(path + " is missing");
    }
    return path;
  }

  private static int checksum(byte[] bytes, int from) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, bytes.length - from);
    return (int) crc.getValue();
  }

  private static EngineException lost(String message) {
    return CorruptDataException.withoutLocation(message, null);
  }
}

package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Distinguishes a write-ahead log (WAL) that was torn by a crash from one that was corrupted later.
 * RocksDB cannot: it either rejects both, or silently drops everything after the first unreadable
 * record, synced or not.
 *
 * <p>Each batch carries a mark: the last sequence number known to be durable when the batch was
 * written. Readable records may follow the first unreadable one, in blocks that happened to reach
 * the disk. If any of their marks covers the unreadable data, that data was durable and may have
 * been acknowledged. Otherwise it is the unsynced tail.
 *
 * <p>The format is defined by RocksDB's log_format.h: 32 KiB blocks of records, each with a masked
 * CRC-32C, a length, a type and a payload. Batches larger than a block are split into fragments.
 */
final class WalAudit {
  private static final int BLOCK_BYTES = 32 * 1024;
  private static final int HEADER_BYTES = 7;
  private static final int FULL = 1;
  private static final int FIRST = 2;
  private static final int LAST = 4;
  private static final int MASK_DELTA = 0xa282ead8;

  /**
   * Length of the batch prefix that is retained: sequence number, record count and durability mark.
   */
  private static final int HEAD_BYTES =
      RocksBatchEncoder.HEADER_BYTES + RocksBatchEncoder.MARK_BYTES;

  private final Path directory;

  /** The last sequence number before the first corruption; -1 until a record is read. */
  private long last = -1;

  private boolean corrupt;

  /**
   * Id of the engine run that wrote the last batch before the corruption; null until a batch has
   * been read.
   */
  private Long incarnation;

  /** The prefix of the batch whose fragments are being read. */
  private byte[] head;

  private WalAudit(Path directory) {
    this.directory = directory;
  }

  /**
   * Checks the WAL files of an instance that is not open.
   *
   * @return the last sequence number in the readable part of the WAL, or -1 if it is empty
   * @throws EngineException of kind CORRUPTION if previously durable data is unreadable, or IO on a
   *     disk error
   */
  static long check(Path directory) {
    WalAudit audit = new WalAudit(directory);
    try {
      for (Path log : logs(directory)) {
        audit.readLog(log);
      }
      return audit.last;
    } catch (IOException e) {
      throw new EngineException(
          EngineException.Kind.IO,
          "Failed to read the write-ahead log in " + directory + ": " + e,
          e);
    }
  }

  static List<Path> logs(Path directory) throws IOException {
    List<Path> logs = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      files
          .filter(file -> file.getFileName().toString().matches("\\d+\\.log"))
          .filter(Files::isRegularFile)
          .forEach(logs::add);
    }
    logs.sort(Comparator.comparingLong(WalAudit::number));
    return logs;
  }

  private static long number(Path log) {
    String name = log.getFileName().toString();
    return Long.parseLong(name.substring(0, name.indexOf('.')));
  }

  private void readLog(Path log) throws IOException {
    head = null;
    byte[] block = new byte[BLOCK_BYTES];
    try (InputStream in = Files.newInputStream(log)) {
      int read;
      while ((read = in.readNBytes(block, 0, BLOCK_BYTES)) > 0) {
        readBlock(ByteBuffer.wrap(block, 0, read).order(ByteOrder.LITTLE_ENDIAN), log);
      }
    }
    if (head != null) {
      corrupt = true; // the last batch is incomplete
    }
  }

  private void readBlock(ByteBuffer block, Path log) {
    boolean guessing = false;
    while (block.remaining() >= HEADER_BYTES) {
      int checksum = block.getInt();
      int length = Short.toUnsignedInt(block.getShort());
      int type = block.get();
      boolean plausible = type >= FULL && type <= LAST && length <= block.remaining();
      boolean intact = plausible && checksum == checksum(block, length);
      if (!intact) {
        corrupt = true;
        head = null;
        if (!plausible || guessing) {
          // The next known record boundary is the start of the next block.
          return;
        }
        // If only the payload is corrupt, the length still leads to the next record.
      } else {
        take(type, block, length, log);
      }
      guessing = !intact;
      block.position(block.position() + length);
    }
    if (block.hasRemaining() && block.limit() < BLOCK_BYTES) {
      corrupt = true;
    }
  }

  /**
   * Computes the checksum of a record's type and payload. It is masked as in RocksDB, which
   * checksums data that contains checksums.
   */
  private static int checksum(ByteBuffer block, int length) {
    CRC32C crc = new CRC32C();
    crc.update(block.array(), block.position() - 1, 1 + length);
    int value = (int) crc.getValue();
    return ((value >>> 15) | (value << 17)) + MASK_DELTA;
  }

  private void take(int type, ByteBuffer block, int length, Path log) {
    boolean begins = type == FULL || type == FIRST;
    if (begins == (head != null)) {
      corrupt = true; // a batch is missing its first or last fragment
    }
    if (begins) {
      head = new byte[0];
    }
    if (head != null && head.length < HEAD_BYTES) {
      // A fragment at the end of a block may be empty or shorter than the batch prefix.
      int from = block.arrayOffset() + block.position();
      int more = Math.min(length, HEAD_BYTES - head.length);
      int had = head.length;
      head = Arrays.copyOf(head, had + more);
      System.arraycopy(block.array(), from, head, had, more);
    }
    if (head != null && (type == FULL || type == LAST)) {
      batch(ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN), log);
      head = null;
    }
  }

  private void batch(ByteBuffer batch, Path log) {
    if (batch.remaining() < RocksBatchEncoder.HEADER_BYTES) {
      corrupt = true;
      return;
    }
    long first = batch.getLong();
    int count = batch.getInt();
    RocksBatchEncoder.Mark mark = RocksBatchEncoder.mark(batch);
    boolean reopened = mark != null && incarnation != null && incarnation != mark.incarnation();
    if (!corrupt || reopened) {
      // Either no corruption has been seen, or the instance was reopened after it and continued
      // from the recovered state. In both cases this batch is valid.
      corrupt = false;
      last = first + count - 1;
      incarnation = mark == null ? incarnation : Long.valueOf(mark.incarnation());
      return;
    }
    long durable = mark == null ? 0 : mark.durableSequence();
    // If no record precedes the corruption, the lost range ends just before this batch.
    long lost = last < 0 ? first - 1 : last + 1;
    if (durable >= lost && durable > 0) {
      throw CorruptDataException.withoutLocation(
          "The write-ahead log in "
              + directory
              + " is corrupt: sequence number "
              + lost
              + " is unreadable, but a later batch in "
              + log.getFileName()
              + " shows that writes up to "
              + durable
              + " had been synced",
          null);
    }
  }
}

package io.arrowraft.sql.binlog.dump;

import io.arrowraft.kv.KvClient;
import io.arrowraft.sql.binlog.event.EventHeader;
import io.arrowraft.sql.binlog.event.EventType;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.session.binlog.BinlogChunk;
import io.arrowraft.sql.session.binlog.BinlogFile;
import io.arrowraft.sql.session.binlog.BinlogPosition;
import io.arrowraft.sql.session.binlog.BinlogState;
import io.arrowraft.sql.session.binlog.StoredBinlog;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/** Reads the published events of the binlog in order, and holds no snapshot between its pages. */
final class EventReader {
  /** MySQL's limit. It keeps a wrong offset from causing a large allocation. */
  private static final int EVENT_BYTES_MAX = 1 << 30;

  private final KvClient client;
  private final String uuid;
  private final Deque<BinlogChunk> page = new ArrayDeque<>();
  private ByteBuffer chunk = ByteBuffer.allocate(0);
  private long file;
  private long offset;

  /** Creates a reader at an offset, which must not be after the end of its file. */
  EventReader(StoredBinlog log, BinlogState state, long file, long offset) {
    this.client = log.client();
    this.uuid = state.uuid();
    this.file = file;
    this.offset = offset;
    // The chunk at the end of the log is not published.
    if (file != state.end().file() || offset != state.end().offset()) {
      BinlogChunk first = log.chunkAt(file, offset).orElseThrow(this::purged);
      chunk =
          ByteBuffer.wrap(first.bytes().unsafeArray()).position((int) (offset - first.offset()));
    }
  }

  long file() {
    return file;
  }

  /** Returns the offset of the next event. */
  long offset() {
    return offset;
  }

  /** Returns whether an event is available now. The log always ends with a whole transaction. */
  boolean hasNext() {
    if (!chunk.hasRemaining() && page.isEmpty()) {
      StoredBinlog log = StoredBinlog.latest(client);
      BinlogState state =
          log.active()
              .filter(each -> each.uuid().equals(uuid))
              .orElseThrow(
                  () ->
                      SqlError.CANNOT_READ_BINLOG.exception(
                          "The binlog was turned off or restarted. See SHOW BINLOG STATUS, and take a new snapshot."));
      page.addAll(log.chunks(file, offset, state.end()));
      if (page.isEmpty() && (file != state.end().file() || offset != state.end().offset())) {
        throw purged();
      }
    }
    return chunk.hasRemaining() || !page.isEmpty();
  }

  /** Returns the next event. After a rotation, the reader is at the start of the next file. */
  StoredEvent next() {
    long start = offset;
    byte[] headerBytes = read(new byte[EventHeader.BYTES], 0, start);
    EventHeader header = EventHeader.decode(headerBytes);
    int length = header.length();
    if (length < EventHeader.BYTES
        || length > EVENT_BYTES_MAX
        || (int) header.end() != (int) (start + length)) {
      throw invalidOffset(file, start);
    }
    byte[] event = read(Arrays.copyOf(headerBytes, length), EventHeader.BYTES, start);
    if (header.type() == EventType.ROTATE) {
      file++;
      offset = BinlogPosition.FIRST_OFFSET;
    }
    return new StoredEvent(header.type(), event);
  }

  private byte[] read(byte[] target, int from, long start) {
    for (int done = from; done < target.length; ) {
      if (!hasNext()) {
        throw invalidOffset(file, start);
      } else if (!chunk.hasRemaining()) {
        BinlogChunk next = page.remove();
        if (next.file() != file || next.offset() != offset) {
          throw purged();
        }
        chunk = ByteBuffer.wrap(next.bytes().unsafeArray());
      }
      int length = Math.min(target.length - done, chunk.remaining());
      chunk.get(target, done, length);
      done += length;
      offset += length;
    }
    return target;
  }

  private SqlException purged() {
    return SqlError.CANNOT_READ_BINLOG.exception(
        "Position %s:%d has been purged from the binlog. Take a new snapshot.",
        BinlogFile.nameOf(file), offset);
  }

  static SqlException invalidOffset(long file, long offset) {
    return SqlError.CANNOT_READ_BINLOG.exception(
        "No event starts at %s:%d. Use a position from SHOW BINARY LOG STATUS.",
        BinlogFile.nameOf(file), offset);
  }
}

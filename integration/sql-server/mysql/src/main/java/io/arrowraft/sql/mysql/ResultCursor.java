package io.arrowraft.sql.mysql;

import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.mysql.value.RowEncoder;
import io.arrowraft.sql.mysql.wire.ConnectionMemory;
import io.arrowraft.sql.mysql.wire.PacketWriter;
import io.arrowraft.sql.result.RowStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.spark.sql.catalyst.InternalRow;

/**
 * The result of a prepared statement that the client fetches in portions. It streams from the
 * engine. A session runs only one statement at a time, so the remaining rows are buffered if the
 * client runs another statement before it has fetched them.
 */
final class ResultCursor implements AutoCloseable {
  private static final int ROW_OVERHEAD_BYTES = 32;

  private final RowStream rows;
  private final RowEncoder encoder;
  private final PacketWriter out;
  private final ConnectionMemory memory;
  private final Queue<byte[]> buffered = new ArrayDeque<>();
  private boolean streaming = true;

  /** The reason why not all rows could be buffered, or null. */
  private SqlException failure;

  ResultCursor(RowStream rows, RowEncoder encoder, PacketWriter out, ConnectionMemory memory) {
    this.rows = rows;
    this.encoder = encoder;
    this.out = out;
    this.memory = memory;
  }

  /** Writes up to {@code count} rows, and returns whether there may be more. */
  boolean fetch(long count) throws IOException {
    if (failure != null) {
      throw failure;
    }
    for (long i = 0; i < count; i++) {
      if (!streaming && !buffered.isEmpty()) {
        out.begin().bytes(takeBuffered()).end();
        continue;
      }
      InternalRow row = streaming ? rows.next() : null;
      if (row == null) {
        return false;
      }
      encoder.write(row, out).end();
    }
    return true;
  }

  /** Completes the statement. If that fails, the next fetch reports the error. */
  void bufferRest() {
    if (!streaming) {
      return;
    }
    streaming = false;
    try (RowStream rest = rows) {
      for (InternalRow row = rest.next(); row != null; row = rest.next()) {
        byte[] packet = encoder.write(row, out).take();
        memory.reserve(packet.length + (long) ROW_OVERHEAD_BYTES);
        buffered.add(packet);
      }
    } catch (SqlException incomplete) {
      failure = incomplete;
      close();
    }
  }

  private byte[] takeBuffered() {
    byte[] packet = buffered.remove();
    memory.release(packet.length + (long) ROW_OVERHEAD_BYTES);
    return packet;
  }

  @Override
  public void close() {
    while (!buffered.isEmpty()) {
      takeBuffered();
    }
    if (streaming) {
      streaming = false;
      rows.close();
    }
  }
}

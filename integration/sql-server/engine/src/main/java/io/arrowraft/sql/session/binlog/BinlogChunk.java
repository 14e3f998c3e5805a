package io.arrowraft.sql.session.binlog;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.WritableTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Consecutive bytes of a binlog file. An event may continue in the next chunk.
 *
 * @param starts the transactions that start in this chunk, in order
 */
public record BinlogChunk(long file, long offset, List<Start> starts, Bytes bytes) {
  private static final int START_BYTES = Long.BYTES + Integer.BYTES;

  /**
   * The start of a transaction. MySQL's events have no field for a timestamp of the cluster.
   *
   * @param index the position of its first event in the chunk's bytes
   */
  public record Start(long commit, int index) {}

  /** Returns the offset after the last byte. */
  public long end() {
    return offset + bytes.length();
  }

  public void put(WritableTransaction transaction) {
    ByteBuffer value =
        ByteBuffer.allocate(Integer.BYTES + START_BYTES * starts.size() + bytes.length());
    value.putInt(starts.size());
    starts.forEach(start -> value.putLong(start.commit()).putInt(start.index()));
    transaction.put(
        BinlogRecords.chunk(file, offset), Bytes.wrap(value.put(bytes.unsafeArray()).array()));
  }

  static BinlogChunk decode(KeyValue stored) {
    ByteBuffer value = ByteBuffer.wrap(stored.value().unsafeArray());
    List<Start> starts = new ArrayList<>();
    for (int count = value.getInt(); count > 0; count--) {
      starts.add(new Start(value.getLong(), value.getInt()));
    }
    ByteBuffer key = ByteBuffer.wrap(stored.key().unsafeArray());
    key.position(key.limit() - 2 * Long.BYTES);
    return new BinlogChunk(
        key.getLong(),
        key.getLong(),
        starts,
        Bytes.wrap(Arrays.copyOfRange(value.array(), value.position(), value.limit())));
  }
}

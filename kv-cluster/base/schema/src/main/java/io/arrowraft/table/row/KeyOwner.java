package io.arrowraft.table.row;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.encoding.Datums;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * The table or index to which a key belongs, as far as the key's prefix shows it.
 *
 * @param tableId 0 if the key is not a table key
 * @param indexId 0 unless the key is an index entry
 */
public record KeyOwner(long tableId, long indexId) {
  /** The owner of raw keys, catalog keys and all other keys outside tables. */
  public static final KeyOwner NONE = new KeyOwner(0, 0);

  /** Ids are allocated sequentially from 2^48; TiDB's tables have the ids below. */
  private static final long ID_MAX = 1L << 49;

  /**
   * Returns the table id with which an unencoded key starts, if a table can have that id. In other
   * keys that start with "t", these bytes are user data.
   */
  public static OptionalLong tableIdOf(byte[] key) {
    OptionalLong id = TableKeys.tableIdOf(key);
    return id.orElse(0) > 0 && id.getAsLong() <= ID_MAX ? id : OptionalLong.empty();
  }

  /** Returns the owner of an unencoded key or range start. */
  public static KeyOwner of(byte[] key) {
    long tableId = tableIdOf(key).orElse(0);
    if (tableId == 0 || key.length < TableKeys.PREFIX_LENGTH) {
      return NONE;
    }
    byte kind = key[TableKeys.PREFIX_LENGTH - 1];
    if (kind == 'i' && key.length >= TableKeys.PREFIX_LENGTH + Long.BYTES) {
      return new KeyOwner(tableId, Datums.rawInt(ByteBuffer.wrap(key), TableKeys.PREFIX_LENGTH));
    }
    return kind == 'r' ? new KeyOwner(tableId, 0) : NONE;
  }

  /** Returns the range of the table's rows or the index's entries, or all keys for no table. */
  public KeyRange range() {
    if (tableId == 0) {
      return KeyRange.ALL;
    }
    return indexId == 0 ? TableKeys.tableRange(tableId) : TableKeys.indexRange(tableId, indexId);
  }
}

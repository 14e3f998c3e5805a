package io.arrowraft.simulation.cluster;

import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineReader;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Tracks bit flips in the stored values on a disk. A flip lasts until its key is overwritten or
 * deleted. If a crash loses the overwrite, the old value comes back intact.
 */
final class BitFlips {
  /**
   * One flipped bit.
   *
   * @param bit bit position, taken modulo the size of the value
   * @param detected whether the engine's block checksum detects the flip; otherwise the corrupt
   *     value is returned and the caller must detect it
   */
  private record Flip(int bit, boolean detected) {}

  private final Map<ColumnFamily, NavigableMap<byte[], Flip>> flips =
      new EnumMap<>(ColumnFamily.class);
  private boolean everFlipped;

  boolean isEmpty() {
    return flips.isEmpty();
  }

  /** Returns whether this disk has ever had a bit flip. */
  boolean everFlipped() {
    return everFlipped;
  }

  void flip(ColumnFamily family, byte[] key, int bit, boolean detected) {
    everFlipped = true;
    flips
        .computeIfAbsent(family, each -> new TreeMap<>(Arrays::compareUnsigned))
        .put(key, new Flip(bit, detected));
  }

  /** Restores all values. */
  void clear() {
    flips.clear();
  }

  boolean isAt(ColumnFamily family, byte[] key) {
    return flips.containsKey(family) && flips.get(family).containsKey(key);
  }

  /**
   * Returns the value as a reader sees it, with any corruption applied. A null value stays null.
   */
  byte[] read(ColumnFamily family, byte[] key, byte[] value) {
    if (value == null || !isAt(family, key)) {
      return value;
    }
    Flip how = flips.get(family).get(key);
    if (how.detected()) {
      throw CorruptDataException.at(
          new CorruptDataException.CorruptRange(family, key, Arrays.copyOf(key, key.length + 1)),
          "reading failed: block checksum mismatch",
          null);
    }
    return applyFlip(how, value);
  }

  /**
   * Throws a checksum error if an iterator reaches a key with detectable corruption.
   *
   * @param start the iterator's lower bound; the error reports the iterator's whole range because
   *     the exact location is unknown to it
   */
  void failIfCorrupt(ColumnFamily family, byte[] key, byte[] start, byte[] end) {
    if (isAt(family, key) && flips.get(family).get(key).detected()) {
      throw CorruptDataException.at(
          new CorruptDataException.CorruptRange(family, start, end),
          "moving an iterator failed: block checksum mismatch",
          null);
    }
  }

  private static byte[] applyFlip(Flip how, byte[] value) {
    if (value.length > 0) {
      int bit = how.bit() % (value.length * Byte.SIZE);
      value[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
    }
    return value;
  }

  /** Clears the corruption of overwritten and deleted keys. */
  void onWrite(WriteBatch batch) {
    if (flips.isEmpty()) {
      return;
    }
    for (WriteBatch.Operation operation : batch.operations()) {
      NavigableMap<byte[], Flip> keys = flips.get(operation.family());
      if (keys == null) {
        continue;
      }
      if (operation instanceof WriteBatch.Put put) {
        keys.remove(put.key());
      } else if (operation instanceof WriteBatch.Delete delete) {
        keys.remove(delete.key());
      } else if (operation instanceof WriteBatch.DeleteRange range) {
        NavigableMap<byte[], Flip> tail = keys.tailMap(range.start(), true);
        (range.end().length == 0 ? tail : tail.headMap(range.end(), false)).clear();
      }
    }
    flips.values().removeIf(Map::isEmpty);
  }

  /** Clears the corruption of keys that were lost in a crash. */
  void onCrash(EngineReader left) {
    flips.forEach((family, keys) -> keys.keySet().removeIf(key -> left.get(family, key) == null));
    flips.values().removeIf(Map::isEmpty);
  }
}

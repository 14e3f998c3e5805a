package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Numbers texts, the first one 0, and gives each back by its number. */
final class TextDictionary {
  private static final int TEXTS_MIN = 2 * RowBatch.ROWS_MAX;
  private static final int TEXT_BYTES_MIN = 64 << 10;

  /** As many bytes of text come in one batch, but for a single longer row. */
  private static final int BATCH_BYTES = 1 << 20;

  /** Heap bytes of a dictionary that has not grown; its user accounts for them. */
  static final long BYTES_MIN = slotBytes(TEXTS_MIN) + TEXT_BYTES_MIN;

  private final MemoryBudget.Share memory;
  private int[] slots = new int[2 * TEXTS_MIN];
  private int[] ends = new int[TEXTS_MIN];
  private ByteBuffer text = newBuffer(TEXT_BYTES_MIN);
  private int count;

  TextDictionary(MemoryBudget.Share memory) {
    this.memory = memory;
  }

  private static long slotBytes(int texts) {
    return 3L * texts * Integer.BYTES;
  }

  private static ByteBuffer newBuffer(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Makes room for the texts that one more batch may bring; false if there is none. */
  boolean makeRoom() {
    return makeRoomForNumbers() && makeRoomForBytes();
  }

  private boolean makeRoomForNumbers() {
    if (count + RowBatch.ROWS_MAX <= ends.length) {
      return true;
    }
    int larger = 2 * ends.length;
    if (larger > 1 << 29 || !memory.tryTake(slotBytes(larger))) {
      return false;
    }
    if (ends.length > TEXTS_MIN) {
      memory.release(slotBytes(ends.length));
    }
    ends = Arrays.copyOf(ends, larger);
    slots = new int[2 * larger];
    for (int number = 0; number < count; number++) {
      int start = start(number);
      int slot = hash(text, start, ends[number] - start) & (slots.length - 1);
      while (slots[slot] != 0) {
        slot = (slot + 1) & (slots.length - 1);
      }
      slots[slot] = number + 1;
    }
    return true;
  }

  private boolean makeRoomForBytes() {
    int capacity = text.capacity();
    if (capacity - start(count) >= Math.min(capacity / 2, BATCH_BYTES)) {
      return true;
    }
    if (capacity > 1 << 29 || !memory.tryTake(2L * capacity)) {
      return false;
    }
    moveTextTo(newBuffer(2 * capacity));
    return true;
  }

  private void moveTextTo(ByteBuffer larger) {
    larger.put(0, text, 0, start(count));
    if (text.capacity() > TEXT_BYTES_MIN) {
      memory.release(text.capacity());
    }
    text = larger;
  }

  /** The number of a text, a new one if it was never seen. */
  int number(ByteBuffer data, int start, int length) {
    int mask = slots.length - 1;
    int slot = hash(data, start, length) & mask;
    while (slots[slot] != 0) {
      int candidate = slots[slot] - 1;
      int from = start(candidate);
      if (ends[candidate] - from == length && BytesVector.same(text, from, data, start, length)) {
        return candidate;
      }
      slot = (slot + 1) & mask;
    }
    slots[slot] = count + 1;
    append(data, start, length);
    return count++;
  }

  private void append(ByteBuffer data, int from, int length) {
    int at = start(count);
    if (text.capacity() - at < length) {
      int capacity = Math.addExact(at, length);
      capacity += Math.min(Math.min(capacity, BATCH_BYTES), Integer.MAX_VALUE - 16 - capacity);
      memory.take(capacity);
      moveTextTo(newBuffer(capacity));
    }
    text.put(at, data, from, length);
    ends[count] = at + length;
  }

  private int start(int number) {
    return number == 0 ? 0 : ends[number - 1];
  }

  private static int hash(ByteBuffer data, int start, int length) {
    long hash = length;
    int i = 0;
    for (; i + Long.BYTES <= length; i += Long.BYTES) {
      hash = GroupTable.mix(hash, data.getLong(start + i));
    }
    for (; i < length; i++) {
      hash = GroupTable.mix(hash, data.get(start + i));
    }
    return (int) (hash >>> 32);
  }

  /** Sets a row of {@code target} to the text of a number. */
  void copy(int number, BytesVector target, int row) {
    int from = start(number);
    target.set(row, text, from, ends[number] - from);
  }
}

package io.arrowraft.coprocessor.engine.group;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.CodeMap;
import io.arrowraft.coprocessor.engine.vector.Dictionary;
import io.arrowraft.coprocessor.engine.vector.DistinctStrings;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.table.DataType;
import java.util.List;

/**
 * A string key, whose word is the string's dense id. Ids do not depend on the dictionaries of the
 * input, but an encoded string is hashed only once for each dictionary.
 */
final class StringKey implements KeyColumn {
  private static final int STRING_BYTES_MIN = 64 << 10;

  /** Maximum bytes of one growth step, which keeps every array below its maximum length. */
  private static final int GROWTH_BYTES_MAX = 1 << 30;

  private final MemoryBudget.StateAllocator memory;
  private final DistinctStrings distinct;
  private final CodeMap idByCode;
  private final KeyWord id;

  StringKey(DataType type, MemoryBudget.StateAllocator memory, WorkMeter meter) {
    this.memory = memory;
    distinct = new DistinctStrings(type, GroupTable.CAPACITY_MIN, memory, meter);
    distinct.strings().reserveBytes(STRING_BYTES_MIN);
    idByCode = new CodeMap(RowBatch.ROWS_MAX, memory);
    id = new KeyWord(memory);
  }

  @Override
  public List<KeyWord> words() {
    return List.of(id);
  }

  @Override
  public boolean ensureCapacity() {
    long bytes = distinct.bytesToGrow();
    if (bytes > GROWTH_BYTES_MAX || !memory.tryReserve(bytes)) {
      return false;
    }
    distinct.ensureCapacity();
    return true;
  }

  @Override
  public void encode(Vector values, int count) {
    BytesVector text = (BytesVector) values;
    long[] ids = id.writableRows();
    if (text.dictionary != null && memory.tryReserve(idByCode.bytesToGrow(text.dictionary))) {
      encodeCodes(text.dictionary, text.codes, count, ids);
      return;
    }
    text.resolve(count);
    for (int row = 0; row < count; row++) {
      ids[row] = distinct.idOf(text, row);
    }
  }

  private void encodeCodes(Dictionary dictionary, long[] codes, int count, long[] ids) {
    int[] knownIds = idByCode.valuesFor(dictionary);
    int signs = 0;
    for (int row = 0; row < count; row++) {
      int known = knownIds[(int) codes[row]];
      ids[row] = known;
      signs |= known;
    }
    boolean hasNewCodes = signs < 0;
    for (int row = 0; hasNewCodes && row < count; row++) {
      int code = (int) codes[row];
      if (knownIds[code] == CodeMap.ABSENT) {
        knownIds[code] = distinct.idOf(dictionary.entries(), code);
      }
      ids[row] = knownIds[code];
    }
  }

  @Override
  public void decode(int group, Vector target, int row) {
    target.copyRow(row, distinct.strings(), (int) id.ofGroup(group));
  }

  @Override
  public long stringBytes(int from, int to) {
    long bytes = 0;
    for (int group = from; group < to; group++) {
      bytes += distinct.strings().lengths[(int) id.ofGroup(group)];
    }
    return bytes;
  }

  @Override
  public boolean isSame(int group, int otherGroup) {
    return id.ofGroup(group) == id.ofGroup(otherGroup);
  }
}

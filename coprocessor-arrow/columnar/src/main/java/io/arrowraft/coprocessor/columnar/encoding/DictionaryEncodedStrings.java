package io.arrowraft.coprocessor.columnar.encoding;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.Dictionary;
import io.arrowraft.coprocessor.engine.vector.DistinctStrings;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.table.DataType;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Dictionary encoding for strings and nested values that repeat. Stores each distinct value once
 * and a code per row. The codes are passed to the engine without being resolved.
 *
 * <pre>entry count | entry lengths, -1 for NULL | codes | entry bytes</pre>
 */
final class DictionaryEncodedStrings implements ValueDecoder {
  /** Maximum size of an entry, which limits the decoded size of a batch of codes. */
  private static final int ENTRY_BYTES_MAX = 1024;

  /** Maximum size of all entries. Unlike string blocks, they are not compressed. */
  private static final int DICTIONARY_BYTES_MAX = 2 << 20;

  /** Up to this many entries, a dictionary is used even if NULL is the only repeated value. */
  private static final int SMALL_ENTRIES_MAX = 1024;

  /** Heap bytes of a start, a length and a NULL flag. */
  private static final int VECTOR_BYTES_PER_ENTRY = 9;

  private static final int VECTOR_OVERHEAD_BYTES = 1024;

  private final DataType type;
  private final int size;
  private final PackedLongs lengths;
  private final PackedLongs codes;

  /** Positioned at the first entry. */
  private final ByteBuffer entryBytes;

  /** Null until a row is decoded, because a scan may skip the chunk or the column. */
  private Dictionary dictionary;

  DictionaryEncodedStrings(ByteBuffer in, DataType type, int rows) {
    this.type = type;
    size = in.getInt();
    lengths = new PackedLongs(in, size);
    codes = new PackedLongs(in, rows);
    entryBytes = in;
  }

  /** Encodes a column. Returns empty if the distinct values are too long or rarely repeat. */
  static Optional<ByteSink> encode(BytesVector text, int rows, HeapAllocator memory) {
    DistinctStrings distinct =
        new DistinctStrings(text.type, /* capacity= */ 0, memory, new WorkMeter(() -> false));
    long[] codes = memory.longs(rows);
    boolean fits = assignCodes(text, distinct, codes);
    Dictionary dictionary = distinct.finish();
    Optional<ByteSink> encoded =
        fits ? Optional.of(write(dictionary, codes, memory)) : Optional.empty();
    dictionary.entries().free();
    return encoded;
  }

  /** Returns false as soon as the dictionary exceeds a limit. */
  private static boolean assignCodes(BytesVector text, DistinctStrings distinct, long[] codes) {
    long entriesMax = entriesMax(text, codes.length);
    for (int row = 0; row < codes.length; row++) {
      if (text.lengths[row] > ENTRY_BYTES_MAX) {
        return false;
      }
      codes[row] = distinct.idOf(text, row);
      if (distinct.size() > entriesMax || distinct.strings().ownBytes() > DICTIONARY_BYTES_MAX) {
        return false;
      }
    }
    return true;
  }

  /** A large dictionary is used if at least a third of the values repeat an earlier one. */
  private static long entriesMax(BytesVector text, int rows) {
    long values = IntStream.range(0, rows).filter(row -> !text.isNull(row)).count();
    return Math.max(Math.min(SMALL_ENTRIES_MAX, rows / 2), values * 2 / 3);
  }

  private static ByteSink write(Dictionary dictionary, long[] codes, HeapAllocator memory) {
    BytesVector entries = dictionary.entries();
    ByteSink out = new ByteSink(memory).putInt(dictionary.size());
    PackedLongs.write(
        dictionary.size(), code -> entries.isNull(code) ? -1 : entries.lengths[code], out);
    PackedLongs.write(codes, out);
    return out.put(entries.data.array(), 0, entries.ownBytes());
  }

  @Override
  public int bufferBytes() {
    return VECTOR_OVERHEAD_BYTES + VECTOR_BYTES_PER_ENTRY * size;
  }

  @Override
  public long stringBytesMax(int rows) {
    return rows * Math.max(0, lengths.upperLimit());
  }

  @Override
  public void decode(int[] rows, int count, Vector target) {
    if (dictionary == null) {
      dictionary = readDictionary();
    }
    BytesVector text = (BytesVector) target;
    text.useDictionary(dictionary);
    codes.gather(rows, count, text.codes);
  }

  private Dictionary readDictionary() {
    BytesVector entries = new BytesVector(type, MemoryBudget.standalone(bufferBytes()));
    entries.reset(size);
    entries.borrow(entryBytes);
    int start = entryBytes.position();
    for (int code = 0; code < size; code++) {
      int length = lengths.getInt(code);
      if (length < 0) {
        entries.markNull(code);
      } else {
        entries.starts[code] = start;
        entries.lengths[code] = length;
        start += length;
      }
    }
    return new Dictionary(entries, size);
  }
}

package io.arrowraft.coprocessor.columnar.encoding;

import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.Dictionary;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.table.DataType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Text with few distinct values: each once, and a code for each row. The engine gets the codes.
 *
 * <pre>entries | their lengths, -1 for NULL | their bytes | codes</pre>
 */
final class DictionaryText implements ValueDecoder {
  /** Bounds the bytes that a batch of codes stands for. */
  private static final int ENTRY_BYTES_MAX = 1024;

  private final Dictionary dictionary;
  private final PackedLongs codes;

  DictionaryText(ByteBuffer in, DataType type, int rows) {
    int size = in.getInt();
    PackedLongs lengths = new PackedLongs(in, size);
    BytesVector entries = new BytesVector(type);
    entries.reset(size);
    entries.borrow(in);
    for (int code = 0; code < size; code++) {
      int length = lengths.getInt(code);
      if (length < 0) {
        entries.markNull(code);
      } else {
        entries.starts[code] = in.position();
        entries.lengths[code] = length;
        in.position(in.position() + length);
      }
    }
    dictionary = new Dictionary(entries, size);
    codes = new PackedLongs(in, rows);
  }

  /** Empty where values are too many or too long, or hardly repeat. */
  static Optional<ByteSink> encode(BytesVector text, int rows) {
    long[] lengths = new long[Math.min(RowBatch.ROWS_MAX, rows / 2)];
    long[] codes = new long[rows];
    Map<ByteBuffer, Integer> known = new HashMap<>();
    ByteSink entries = new ByteSink();
    for (int row = 0; row < rows; row++) {
      int length = text.lengths[row];
      ByteBuffer value = text.isNull(row) ? null : text.data.slice(text.starts[row], length);
      Integer code = known.get(value);
      if (code == null) {
        code = known.size();
        if (code == lengths.length || length > ENTRY_BYTES_MAX) {
          return Optional.empty();
        }
        known.put(value, code);
        lengths[code] = value == null ? -1 : length;
        entries.put(text.data.array(), text.starts[row], length);
      }
      codes[row] = code;
    }
    ByteSink out = new ByteSink().putInt(known.size());
    PackedLongs.write(Arrays.copyOf(lengths, known.size()), out);
    PackedLongs.write(codes, out.put(entries));
    return Optional.of(out);
  }

  @Override
  public void decode(int[] rows, int count, Vector target) {
    BytesVector text = (BytesVector) target;
    text.useDictionary(dictionary);
    codes.gather(rows, count, text.codes);
  }
}

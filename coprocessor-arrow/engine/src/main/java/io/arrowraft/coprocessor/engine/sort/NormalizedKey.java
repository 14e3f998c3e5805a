package io.arrowraft.coprocessor.engine.sort;

import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.SortKey;
import java.nio.ByteOrder;

/**
 * Represents each value of a sort key as a sequence of signed 64-bit words, whose lexicographic
 * order is the sort order (Graefe, "Implementing Sorting in Database Systems", 2006). Words are
 * computed on demand, so the end of a string is read only if its beginning is tied.
 *
 * <pre>
 * any type, if the column has NULLs    first, a word that separates NULLs from values
 * integer, date, narrow decimal        the value
 * wide decimal                         the upper half, then the lower half
 * double                               its bits, with the order of negative numbers reversed
 * 'refunded'                           'refunde' and 8 (it continues), then 'd' and 1 (one byte)
 * </pre>
 */
record NormalizedKey(SortKey key, Vector values) {
  /** The index of the word that separates NULLs. The words of the value start at 0. */
  private static final int NULL_WORD = -1;

  private static final int STRING_BYTES_PER_WORD = Long.BYTES - 1;

  int firstWord() {
    return values.hasNulls ? NULL_WORD : 0;
  }

  /** Returns whether a row has another word. Rows that are tied up to {@code index} agree. */
  boolean hasWordAfter(int row, int index) {
    if (index == NULL_WORD) {
      return !values.nulls[row];
    }
    if (values instanceof BytesVector strings) {
      return strings.lengths[row] > (index + 1) * STRING_BYTES_PER_WORD;
    }
    return index == 0 && values instanceof LongVector numbers && numbers.wide;
  }

  /** Returns the word of a row at an index. */
  long word(int row, int index) {
    if (index == NULL_WORD) {
      return values.nulls[row] == key.nullsFirst() ? 0 : 1;
    }
    long ascending;
    if (values instanceof LongVector numbers) {
      ascending = ofNumber(numbers, row, index);
    } else if (values instanceof BytesVector strings) {
      ascending = ofString(strings, row, index);
    } else {
      long bits = DoubleVector.keyBits(((DoubleVector) values).values[row]);
      ascending = bits < 0 ? bits ^ Long.MAX_VALUE : bits;
    }
    return key.descending() ? ~ascending : ascending;
  }

  private static long ofNumber(LongVector numbers, int row, int index) {
    if (!numbers.wide) {
      return numbers.values[row];
    }
    return index == 0 ? numbers.high[row] : ofUnsigned(numbers.values[row]);
  }

  private static long ofString(BytesVector strings, int row, int index) {
    int start = strings.starts[row] + index * STRING_BYTES_PER_WORD;
    int remaining = strings.lengths[row] - index * STRING_BYTES_PER_WORD;
    if (remaining >= Long.BYTES) {
      long read = strings.data.getLong(start);
      long bigEndian =
          strings.data.order() == ByteOrder.BIG_ENDIAN ? read : Long.reverseBytes(read);
      return ofUnsigned((bigEndian & ~0xFFL) | Long.BYTES);
    }
    long word = remaining;
    for (int i = 0; i < remaining; i++) {
      word |= (strings.data.get(start + i) & 0xFFL) << (Byte.SIZE * (STRING_BYTES_PER_WORD - i));
    }
    return ofUnsigned(word);
  }

  private static long ofUnsigned(long word) {
    return word ^ Long.MIN_VALUE;
  }
}

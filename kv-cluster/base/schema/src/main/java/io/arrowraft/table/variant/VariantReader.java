package io.arrowraft.table.variant;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.UUID;

/**
 * Reads the values of a variant, each of which is identified by its position in a buffer. An
 * instance is reused across variants. Methods that return primitives allocate nothing.
 *
 * <p>The object {@code {"b": 7, "a": "x"}} is encoded as:
 *
 * <pre>
 * metadata   01   02   00 01 02   'b' 'a'          version, 2 names, their offsets, their bytes
 * value      02   02   01 00   02 00 04   0C 07   05 'x'
 *            object of 2 fields, name IDs in name order, offsets, the values 7 and "x"
 * </pre>
 */
public final class VariantReader {
  /** The position that lookups return if there is no such value. */
  public static final int MISSING = -1;

  /** The maximum number of object and array levels, which is that of Spark's JSON parser. */
  public static final int DEPTH_MAX = 1000;

  /** Spark searches objects with this many fields by bisection, so they must be sorted. */
  static final int SORTED_FIELDS_MIN = 32;

  private ByteBuffer metadata = ByteBuffer.allocate(0);
  private int nameWidth;
  private int names;
  private int nameOffsetsAt;
  private int namesAt;
  private int metadataEnd;

  /** The names by ID, which many objects can share. Null until the first is decoded. */
  private String[] decodedNames;

  private ByteBuffer value = ByteBuffer.allocate(0);
  private int valueEnd;

  /**
   * Starts reading a variant whose metadata and value are ranges of one buffer.
   *
   * @return the position of the top-level value
   */
  public int open(ByteBuffer buffer, int metadataAt, int metadataEnd, int valueAt, int valueEnd) {
    openMetadata(buffer, metadataAt, metadataEnd);
    this.value = buffer;
    this.valueEnd = valueEnd;
    return valueAt;
  }

  /** Returns a reader whose top-level value is at position 0. */
  public static VariantReader of(byte[] metadata, byte[] value) {
    VariantReader reader = new VariantReader();
    reader.openMetadata(ByteBuffer.wrap(metadata), 0, metadata.length);
    reader.value = ByteBuffer.wrap(value);
    reader.valueEnd = value.length;
    return reader;
  }

  private void openMetadata(ByteBuffer buffer, int at, int end) {
    if (at >= end || (buffer.get(at) & 0x0F) != VariantHeader.VERSION) {
      throw malformed("its metadata does not have version 1");
    }
    metadata = buffer;
    metadataEnd = end;
    decodedNames = null;
    nameWidth = (buffer.get(at) >> 6 & 3) + 1;
    names = unsigned(buffer, at + 1, nameWidth, end);
    nameOffsetsAt = at + 1 + nameWidth;
    namesAt = within(nameOffsetsAt + (names + 1L) * nameWidth, end);
  }

  public VariantKind kind(int at) {
    return switch (basicType(at)) {
      case VariantHeader.OBJECT -> VariantKind.OBJECT;
      case VariantHeader.ARRAY -> VariantKind.ARRAY;
      case VariantHeader.SHORT_STRING -> VariantKind.STRING;
      default ->
          switch (info(at)) {
            case VariantHeader.NULL -> VariantKind.NULL;
            case VariantHeader.TRUE, VariantHeader.FALSE -> VariantKind.BOOLEAN;
            case VariantHeader.INT8,
                VariantHeader.INT16,
                VariantHeader.INT32,
                VariantHeader.INT64 ->
                VariantKind.LONG;
            case VariantHeader.DOUBLE -> VariantKind.DOUBLE;
            case VariantHeader.FLOAT -> VariantKind.FLOAT;
            case VariantHeader.DECIMAL32, VariantHeader.DECIMAL64, VariantHeader.DECIMAL128 ->
                VariantKind.DECIMAL;
            case VariantHeader.LONG_STRING -> VariantKind.STRING;
            case VariantHeader.BINARY -> VariantKind.BINARY;
            case VariantHeader.DATE -> VariantKind.DATE;
            case VariantHeader.TIMESTAMP -> VariantKind.TIMESTAMP;
            case VariantHeader.TIMESTAMP_NTZ -> VariantKind.TIMESTAMP_NTZ;
            case VariantHeader.UUID -> VariantKind.UUID;
            default -> throw unknownType(at);
          };
    };
  }

  /** Returns whether a value is an object or an array. Only these refer to the metadata. */
  public boolean isContainer(int at) {
    return basicType(at) >= VariantHeader.OBJECT;
  }

  /** Returns the position just past a value. */
  public int end(int at) {
    if (isContainer(at)) {
      return offsetPosition(at, count(at));
    }
    long length = basicType(at) == VariantHeader.SHORT_STRING ? info(at) : primitiveLength(at);
    return within(at + 1 + length, valueEnd);
  }

  private long primitiveLength(int at) {
    return switch (info(at)) {
      case VariantHeader.NULL, VariantHeader.TRUE, VariantHeader.FALSE -> 0;
      case VariantHeader.INT8 -> 1;
      case VariantHeader.INT16 -> 2;
      case VariantHeader.INT32, VariantHeader.DATE, VariantHeader.FLOAT -> 4;
      case VariantHeader.INT64,
          VariantHeader.DOUBLE,
          VariantHeader.TIMESTAMP,
          VariantHeader.TIMESTAMP_NTZ ->
          8;
      case VariantHeader.DECIMAL32 -> 5;
      case VariantHeader.DECIMAL64 -> 9;
      case VariantHeader.DECIMAL128 -> 17;
      case VariantHeader.UUID -> 16;
      case VariantHeader.BINARY, VariantHeader.LONG_STRING ->
          4L + unsigned(value, at + 1, 4, valueEnd);
      default -> throw unknownType(at);
    };
  }

  /** Returns the number of fields of an object or elements of an array. */
  public int count(int at) {
    return unsigned(value, at + 1, countWidth(at), valueEnd);
  }

  /** Returns the position of a field or element, whose index must be less than {@link #count}. */
  public int child(int at, int index) {
    return offsetPosition(at, index);
  }

  /**
   * Like {@link #count}, but rejects a container on which a recursive traversal would not be
   * bounded.
   *
   * @param depth the level of the container, from 1
   */
  public int checkedCount(int at, int depth) {
    checkDepth(depth);
    int count = count(at);
    int end = end(at);
    long free = (long) end - at;
    for (int i = 0; i < count; i++) {
      int child = child(at, i);
      int childEnd = end(child);
      // Children that share bytes could expand a small value to any size.
      free -= childEnd - child;
      if (childEnd > end || free < 0) {
        throw malformed("its values overlap");
      }
    }
    return count;
  }

  private int offsetPosition(int at, int index) {
    long count = count(at);
    int width = (info(at) & 3) + 1;
    long offsetsAt = at + 1L + countWidth(at) + count * idWidth(at);
    int dataAt = within(offsetsAt + (count + 1) * width, valueEnd);
    return within(
        (long) dataAt + unsigned(value, (int) offsetsAt + index * width, width, valueEnd),
        valueEnd);
  }

  private int countWidth(int at) {
    int large = basicType(at) == VariantHeader.OBJECT ? 0x10 : 0x04;
    return (info(at) & large) == 0 ? 1 : 4;
  }

  private int idWidth(int at) {
    return basicType(at) == VariantHeader.OBJECT ? (info(at) >> 2 & 3) + 1 : 0;
  }

  /** Returns the position of an element, or {@link #MISSING} if the value has no such element. */
  int element(int at, int index) {
    return basicType(at) == VariantHeader.ARRAY && index < count(at) ? child(at, index) : MISSING;
  }

  /**
   * Returns the position of a field, or {@link #MISSING} if the value has no such field.
   *
   * @param name the field's name in UTF-8
   */
  public int field(int at, byte[] name) {
    if (basicType(at) != VariantHeader.OBJECT) {
      return MISSING;
    }
    int low = 0;
    int high = count(at) - 1;
    boolean bisect = high + 1 >= SORTED_FIELDS_MIN;
    while (low <= high) {
      int index = bisect ? (low + high) >>> 1 : low;
      int order = compareName(nameId(at, index), name);
      if (order == 0) {
        return child(at, index);
      } else if (bisect && order > 0) {
        high = index - 1;
      } else {
        low = index + 1;
      }
    }
    return MISSING;
  }

  /** Compares a name in the dictionary with another in the order of Java strings, as Spark does. */
  private int compareName(int id, byte[] other) {
    int start = nameStart(id);
    int length = nameEnd(id) - start;
    for (int i = 0; i < Math.min(length, other.length); i++) {
      if (metadata.get(start + i) != other[i]) {
        return utf16Rank(metadata.get(start + i)) - utf16Rank(other[i]);
      }
    }
    return length - other.length;
  }

  /** UTF-16 sorts the characters U+E000 to U+FFFF after those that need four bytes in UTF-8. */
  private static int utf16Rank(byte utf8) {
    int rank = utf8 & 0xFF;
    return rank == 0xEE || rank == 0xEF ? rank + 0x20 : rank;
  }

  /** Returns the dictionary ID of the name of an object's field. */
  int nameId(int at, int index) {
    int width = idWidth(at);
    int idAt = within(at + 1L + countWidth(at) + (long) index * width, valueEnd);
    int id = unsigned(value, idAt, width, valueEnd);
    if (id >= names) {
      throw malformed("it refers to name " + id + ", but its dictionary has " + names + " names");
    }
    return id;
  }

  /** Returns the name of an object's field. */
  public String name(int at, int index) {
    int id = nameId(at, index);
    if (decodedNames == null) {
      checkDictionary();
      decodedNames = new String[names];
    }
    if (decodedNames[id] == null) {
      decodedNames[id] = new String(nameBytes(id), StandardCharsets.UTF_8);
    }
    return decodedNames[id];
  }

  /** Returns the bytes of a value together with those of all field names of the variant. */
  public long size(int at) {
    return (long) end(at) - at + metadataEnd - namesAt;
  }

  byte[] encoded(int at) {
    return copy(value, at, end(at));
  }

  int names() {
    return names;
  }

  /** Fails unless the offsets ascend: names that share bytes could expand to any size. */
  void checkDictionary() {
    for (int id = 0; id < names; id++) {
      nameEnd(id);
    }
  }

  byte[] nameBytes(int id) {
    return copy(metadata, nameStart(id), nameEnd(id));
  }

  private int nameStart(int id) {
    int offset = unsigned(metadata, nameOffsetsAt + id * nameWidth, nameWidth, metadataEnd);
    return within((long) namesAt + offset, metadataEnd);
  }

  private int nameEnd(int id) {
    int end = nameStart(id + 1);
    if (end < nameStart(id)) {
      throw malformed("name " + id + " of its dictionary has a negative length");
    }
    return end;
  }

  public boolean getBoolean(int at) {
    return info(at) == VariantHeader.TRUE;
  }

  /** Returns a LONG, the days of a DATE or the microseconds of a timestamp since 1970. */
  public long getLong(int at) {
    return signed(at + 1, end(at));
  }

  /** Returns a DOUBLE, or a FLOAT widened to a double. */
  public double getDouble(int at) {
    return info(at) == VariantHeader.FLOAT
        ? Float.intBitsToFloat((int) getLong(at))
        : Double.longBitsToDouble(getLong(at));
  }

  /** Returns whether {@link #unscaled} can read a DECIMAL. */
  public boolean isCompact(int at) {
    return info(at) != VariantHeader.DECIMAL128;
  }

  public long unscaled(int at) {
    return signed(at + 2, end(at));
  }

  public int scale(int at) {
    int scale = unsigned(value, at + 1, 1, valueEnd);
    if (scale > digitsMax(at)) {
      throw malformed("it has a decimal with the scale " + scale);
    }
    return scale;
  }

  private int digitsMax(int at) {
    return info(at) == VariantHeader.DECIMAL32 ? 9 : isCompact(at) ? 18 : 38;
  }

  /** Returns a DECIMAL with its stored scale. */
  public BigDecimal getDecimal(int at) {
    byte[] digits = new byte[end(at) - at - 2];
    for (int i = 0; i < digits.length; i++) {
      digits[digits.length - 1 - i] = value.get(at + 2 + i);
    }
    BigDecimal decimal = new BigDecimal(new BigInteger(digits), scale(at));
    if (decimal.precision() > digitsMax(at)) {
      throw malformed("the decimal " + decimal + " has too many digits for its width");
    }
    return decimal;
  }

  /** Returns the position of the first byte of a STRING or BINARY, which ends at {@link #end}. */
  public int bytesStart(int at) {
    return at + (basicType(at) == VariantHeader.SHORT_STRING ? 1 : 5);
  }

  /** Returns the bytes of a STRING or BINARY. */
  public byte[] getBytes(int at) {
    return copy(value, bytesStart(at), end(at));
  }

  public String getString(int at) {
    return new String(getBytes(at), StandardCharsets.UTF_8);
  }

  public LocalDate getDate(int at) {
    return LocalDate.ofEpochDay(getLong(at));
  }

  public Instant getInstant(int at) {
    return Instant.EPOCH.plus(getLong(at), ChronoUnit.MICROS);
  }

  public LocalDateTime getLocalDateTime(int at) {
    return LocalDateTime.ofInstant(getInstant(at), ZoneOffset.UTC);
  }

  public UUID getUuid(int at) {
    ByteBuffer bigEndian = ByteBuffer.wrap(copy(value, at + 1, end(at)));
    return new UUID(bigEndian.getLong(0), bigEndian.getLong(8));
  }

  private int basicType(int at) {
    return header(at) & 3;
  }

  private int info(int at) {
    return header(at) >> 2 & 0x3F;
  }

  private int header(int at) {
    within(at + 1L, valueEnd);
    return value.get(at);
  }

  private long signed(int from, int to) {
    long number = value.get(to - 1);
    for (int i = to - 2; i >= from; i--) {
      number = number << 8 | (value.get(i) & 0xFF);
    }
    return number;
  }

  private static int unsigned(ByteBuffer buffer, int at, int width, int end) {
    within((long) at + width, end);
    int number = 0;
    for (int i = 0; i < width; i++) {
      number |= (buffer.get(at + i) & 0xFF) << (8 * i);
    }
    if (number < 0) {
      throw malformed("it has the size or offset " + Integer.toUnsignedString(number));
    }
    return number;
  }

  private static int within(long position, int end) {
    if (position > end) {
      throw malformed("it is truncated");
    }
    return (int) position;
  }

  private static byte[] copy(ByteBuffer buffer, int from, int to) {
    byte[] bytes = new byte[to - from];
    buffer.get(from, bytes);
    return bytes;
  }

  private VariantException unknownType(int at) {
    return malformed("it has a value of the unsupported primitive type " + info(at));
  }

  static void checkDepth(int depth) {
    if (depth > DEPTH_MAX) {
      throw malformed("it has more than " + DEPTH_MAX + " levels of objects and arrays");
    }
  }

  static VariantException malformed(String reason) {
    return new VariantException("The variant is malformed: " + reason + ".");
  }
}

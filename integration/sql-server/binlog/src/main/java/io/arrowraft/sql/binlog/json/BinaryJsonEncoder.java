package io.arrowraft.sql.binlog.json;

import io.arrowraft.sql.binlog.event.EventBuffer;
import io.arrowraft.sql.encoding.FieldType;
import io.arrowraft.table.Variant;
import io.arrowraft.table.encoding.DecimalLayout;
import io.arrowraft.table.error.ValueException;
import io.arrowraft.table.variant.FloatingDigits;
import io.arrowraft.table.variant.VariantKind;
import io.arrowraft.table.variant.VariantPrinter;
import io.arrowraft.table.variant.VariantReader;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** Encodes a variant in MySQL's binary format for JSON, as MySQL would store its text. */
public final class BinaryJsonEncoder {
  private static final int SMALL_OBJECT = 0;
  private static final int SMALL_ARRAY = 2;
  private static final int LITERAL = 4;
  private static final int INT16 = 5;
  private static final int INT32 = 7;
  private static final int INT64 = 9;
  private static final int UINT64 = 10;
  private static final int DOUBLE = 11;
  private static final int STRING = 12;
  private static final int OPAQUE = 15;
  private static final int DEPTH_MAX = 100;
  private static final int SMALL_MAX = 0xFFFF;
  private static final Comparator<byte[]> NAME_ORDER =
      Comparator.<byte[]>comparingInt(name -> name.length).thenComparing(Arrays::compareUnsigned);

  private final EventBuffer out = new EventBuffer();

  private record Value(int type, byte[] data) {
    boolean isInlinedIn(int width) {
      return type == LITERAL || type == INT16 || (type == INT32 && width == Integer.BYTES);
    }
  }

  /** Encodes a document, or throws {@link ValueException} if MySQL cannot store it. */
  public byte[] encode(Variant document) {
    Value value = value(VariantReader.of(document.metadata(), document.value()), 0, 1);
    return out.begin().int1(value.type()).bytes(value.data()).take();
  }

  private Value value(VariantReader in, int at, int depth) {
    return switch (in.kind(at)) {
      case OBJECT, ARRAY -> container(in, at, depth);
      case NULL -> fixed(LITERAL, 0, 1);
      case BOOLEAN -> fixed(LITERAL, in.getBoolean(at) ? 1 : 2, 1);
      case LONG -> integer(in.getLong(at));
      case DECIMAL -> decimal(in.getDecimal(at));
      case STRING -> string(in.getBytes(at));
      case DOUBLE, FLOAT ->
          Double.isFinite(in.getDouble(at)) ? real(in.getDouble(at)) : formatted(in, at);
      case BINARY, DATE, TIMESTAMP, TIMESTAMP_NTZ, UUID -> formatted(in, at);
    };
  }

  /** Returns a value that JSON shows as a string. None of them needs an escape sequence. */
  private Value formatted(VariantReader in, int at) {
    String quoted =
        VariantPrinter.json(in, at, ZoneOffset.UTC, FloatingDigits.SHORTEST, Integer.MAX_VALUE);
    return string(quoted.substring(1, quoted.length() - 1).getBytes(StandardCharsets.UTF_8));
  }

  private Value fixed(int type, long bits, int width) {
    return new Value(type, out.begin().integer(bits, width).take());
  }

  private Value integer(long number) {
    if (number == (int) number) {
      return number == (short) number ? fixed(INT16, number, 2) : fixed(INT32, number, 4);
    }
    return fixed(number >> Integer.SIZE > 0 ? UINT64 : INT64, number, 8);
  }

  private Value real(double number) {
    return fixed(DOUBLE, Double.doubleToLongBits(number), 8);
  }

  /** MySQL would round a long decimal to a double. It keeps its digits instead. */
  private Value decimal(BigDecimal number) {
    int bits = number.unscaledValue().bitLength();
    if (number.scale() == 0 && bits < Long.SIZE) {
      return integer(number.longValue());
    } else if (number.scale() == 0 && bits == Long.SIZE && number.signum() > 0) {
      return fixed(UINT64, number.longValue(), 8);
    } else if (BigDecimal.valueOf(number.doubleValue()).compareTo(number) == 0) {
      return real(number.doubleValue());
    }
    DecimalLayout layout =
        DecimalLayout.of(Math.max(number.precision(), number.scale() + 1), number.scale());
    byte[] digits = new byte[2 + layout.size()];
    layout.write(number, digits, 0);
    return new Value(
        OPAQUE, out.begin().int1(FieldType.NEWDECIMAL).int1(digits.length).bytes(digits).take());
  }

  private Value string(byte[] utf8) {
    out.begin();
    int length = utf8.length;
    for (; length >= 0x80; length >>= 7) {
      out.int1(length | 0x80);
    }
    return new Value(STRING, out.int1(length).bytes(utf8).take());
  }

  private Value container(VariantReader in, int at, int depth) {
    if (depth > DEPTH_MAX) {
      throw new ValueException("a document has more than " + DEPTH_MAX + " levels");
    }
    boolean object = in.kind(at) == VariantKind.OBJECT;
    SortedMap<byte[], Value> fields = new TreeMap<>(NAME_ORDER);
    List<Value> values = new ArrayList<>();
    for (int i = 0; i < in.count(at); i++) {
      Value child = value(in, in.child(at, i), depth + 1);
      if (object) {
        fields.put(in.name(at, i).getBytes(StandardCharsets.UTF_8), child);
      } else {
        values.add(child);
      }
    }
    values.addAll(fields.values());
    boolean large = size(fields.keySet(), values, Short.BYTES) > SMALL_MAX;
    return new Value(
        (object ? SMALL_OBJECT : SMALL_ARRAY) + (large ? 1 : 0),
        layout(fields.keySet(), values, large ? Integer.BYTES : Short.BYTES));
  }

  private static int headerSize(Set<byte[]> names, List<Value> values, int width) {
    return 2 * width + names.size() * (width + Short.BYTES) + values.size() * (1 + width);
  }

  private static int size(Set<byte[]> names, List<Value> values, int width) {
    return headerSize(names, values, width)
        + names.stream().mapToInt(name -> name.length).sum()
        + values.stream()
            .mapToInt(value -> value.isInlinedIn(width) ? 0 : value.data().length)
            .sum();
  }

  /** Writes the count, the size, the entries of the names and values, the names, and the values. */
  private byte[] layout(Set<byte[]> names, List<Value> values, int width) {
    out.begin().integer(values.size(), width).integer(size(names, values, width), width);
    int offset = headerSize(names, values, width);
    for (byte[] name : names) {
      if (name.length > SMALL_MAX) {
        throw new ValueException("a name in a document has more than " + SMALL_MAX + " bytes");
      }
      out.integer(offset, width).int2(name.length);
      offset += name.length;
    }
    for (Value value : values) {
      byte[] data = value.data();
      out.int1(value.type());
      if (value.isInlinedIn(width)) {
        out.bytes(data).integer(data[data.length - 1] < 0 ? -1 : 0, width - data.length);
      } else {
        out.integer(offset, width);
        offset += data.length;
      }
    }
    names.forEach(out::bytes);
    values.stream()
        .filter(value -> !value.isInlinedIn(width))
        .forEach(value -> out.bytes(value.data()));
    return out.take();
  }
}

package io.arrowraft.table.variant;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Appends the values of a variant, each in the narrowest encoding that can hold it. */
public final class VariantWriter {
  private static final int SHORT_STRING_MAX = 0x3F;

  /**
   * A field or element that has been appended.
   *
   * @param nameId the ID of a field's name; 0 for an element
   * @param start the value of {@link #length} before it was appended
   */
  public record Child(int nameId, int start) {}

  private final Map<String, Integer> names = new LinkedHashMap<>();
  private byte[] data = new byte[128];
  private int length;

  public int length() {
    return length;
  }

  /** Returns the ID of a field name, and adds the name to the dictionary if it is new. */
  public int nameId(String name) {
    return names.computeIfAbsent(name, added -> names.size());
  }

  private void primitive(int type) {
    number(VariantHeader.of(VariantHeader.PRIMITIVE, type), 1);
  }

  public void nullValue() {
    primitive(VariantHeader.NULL);
  }

  public void bool(boolean value) {
    primitive(value ? VariantHeader.TRUE : VariantHeader.FALSE);
  }

  /**
   * Appends a value of another variant.
   *
   * @param depth the level of the value in this variant, from 1
   * @throws VariantException if the result would have too many levels
   */
  public void copy(VariantReader source, int at, int depth) {
    if (!source.isContainer(at)) {
      bytes(source.encoded(at));
      return;
    }
    int count = source.checkedCount(at, depth);
    boolean object = source.kind(at) == VariantKind.OBJECT;
    int start = length;
    List<Child> children = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      children.add(new Child(object ? nameId(source.name(at, i)) : 0, length));
      copy(source, source.child(at, i), depth + 1);
    }
    container(object, start, children);
  }

  public void integer(long value) {
    int log = value == (byte) value ? 0 : value == (short) value ? 1 : value == (int) value ? 2 : 3;
    primitive(VariantHeader.INT8 + log);
    number(value, 1 << log);
  }

  public void floating(double value) {
    primitive(VariantHeader.DOUBLE);
    number(Double.doubleToLongBits(value), 8);
  }

  /** Appends a decimal whose precision and scale are at most 38. */
  public void decimal(BigDecimal value) {
    int digits = Math.max(value.precision(), value.scale());
    int log = digits <= 9 ? 0 : digits <= 18 ? 1 : 2;
    primitive(VariantHeader.DECIMAL32 + log);
    number(value.scale(), 1);
    number(value.unscaledValue().longValue(), log == 0 ? 4 : 8);
    if (log == 2) {
      number(value.unscaledValue().shiftRight(Long.SIZE).longValue(), 8);
    }
  }

  public void string(String value) {
    byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
    if (utf8.length <= SHORT_STRING_MAX) {
      number(VariantHeader.of(VariantHeader.SHORT_STRING, utf8.length), 1);
    } else {
      primitive(VariantHeader.LONG_STRING);
      number(utf8.length, 4);
    }
    bytes(utf8);
  }

  /**
   * Turns the values appended since {@code start} into an object or an array, by inserting a header
   * before them.
   *
   * @param children for an object, in the order of their names
   */
  public void container(boolean object, int start, Collection<Child> children) {
    byte[] values = Arrays.copyOfRange(data, start, length);
    length = start;
    int large = children.size() > 0xFF ? 1 : 0;
    int offsetWidth = width(values.length);
    int idWidth = width(children.stream().mapToInt(Child::nameId).max().orElse(0));
    int info = (object ? large << 4 | (idWidth - 1) << 2 : large << 2) | (offsetWidth - 1);
    number(VariantHeader.of(object ? VariantHeader.OBJECT : VariantHeader.ARRAY, info), 1);
    number(children.size(), large == 1 ? 4 : 1);
    if (object) {
      children.forEach(child -> number(child.nameId(), idWidth));
    }
    children.forEach(child -> number(child.start() - start, offsetWidth));
    number(values.length, offsetWidth);
    bytes(values);
  }

  public byte[] value() {
    return Arrays.copyOf(data, length);
  }

  public byte[] metadata() {
    List<byte[]> encoded = new ArrayList<>();
    names.keySet().forEach(name -> encoded.add(name.getBytes(StandardCharsets.UTF_8)));
    int total = encoded.stream().mapToInt(name -> name.length).sum();
    int width = width(Math.max(total, encoded.size()));
    VariantWriter out = new VariantWriter();
    out.number((width - 1) << 6 | VariantHeader.VERSION, 1);
    out.number(encoded.size(), width);
    int offset = 0;
    for (byte[] name : encoded) {
      out.number(offset, width);
      offset += name.length;
    }
    out.number(total, width);
    encoded.forEach(out::bytes);
    return out.value();
  }

  private static int width(int largest) {
    return largest <= 0xFF ? 1 : largest <= 0xFFFF ? 2 : largest <= 0xFFFFFF ? 3 : 4;
  }

  private void number(long value, int width) {
    reserve(width);
    for (int i = 0; i < width; i++) {
      data[length++] = (byte) (value >>> (8 * i));
    }
  }

  private void bytes(byte[] bytes) {
    reserve(bytes.length);
    System.arraycopy(bytes, 0, data, length, bytes.length);
    length += bytes.length;
  }

  private void reserve(int bytes) {
    if (data.length - length < bytes) {
      data = Arrays.copyOf(data, Math.max(2 * data.length, Math.addExact(length, bytes)));
    }
  }
}

package io.arrowraft.coprocessor.engine.output;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.memory.MemoryLimitExceeded;
import io.arrowraft.coprocessor.engine.scan.StoredValueDecoder;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.table.DataType;
import io.arrowraft.table.encoding.NestedLayout;
import io.arrowraft.table.encoding.RowLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Buffers one ARRAY, MAP, STRUCT or VARIANT column of the pending result batch, expanding its
 * stored values to Arrow's nested layout. The rows {@code [{a: 1}, NULL]}, {@code NULL} and {@code
 * []} become three fields:
 *
 * <pre>
 * list     validity 1 0 1   offsets 0 2 2 2
 * struct   validity 1 0
 * a        validity 1 0     values 1 0
 * </pre>
 *
 * <p>A map is a list of key-value structs, and a variant is a struct of its value and its metadata.
 * Stored struct fields that the type does not list are skipped.
 */
final class NestedOutputColumn {
  /** Number of scalar values of one field that are decoded together. */
  private static final int BLOCK_VALUES = 128;

  /** Estimated heap size of the objects of one field, without its buffers. */
  private static final int FIELD_OBJECT_BYTES = 256;

  private static final int INITIAL_BYTES = 64;

  private final HeapAllocator memory;

  /** All fields, in depth-first order. */
  private final List<FieldWriter> fields = new ArrayList<>();

  private final FieldWriter root;

  /** The buffer that holds the values appended since the last {@link #finish}. */
  private ByteBuffer source;

  private long bytes;

  NestedOutputColumn(DataType type, HeapAllocator memory) {
    this.memory = memory;
    root = writerOf(type);
    root.addTo(fields);
  }

  private FieldWriter writerOf(DataType declared) {
    memory.reserve(FIELD_OBJECT_BYTES);
    if (declared instanceof DataType.ArrayType array) {
      return new ArrayWriter(writerOf(array.element()));
    }
    if (declared instanceof DataType.MapType map) {
      return new MapWriter(new EntryWriter(writerOf(map.key()), writerOf(map.value())));
    }
    if (declared instanceof DataType.StructType struct) {
      return new StructWriter(struct.fields());
    }
    return declared.isScalar() ? new ScalarWriter(declared) : new VariantWriter();
  }

  /** Appends one row. Call {@link #finish} before the vector changes. */
  void append(BytesVector values, int row) {
    source = values.data;
    if (values.isNull(row)) {
      root.addNull();
    } else {
      root.add(values.starts[row], values.starts[row] + values.lengths[row]);
    }
  }

  /** Decodes the scalar values that still reference the vector's buffer. */
  void finish() {
    fields.forEach(FieldWriter::finish);
    source = null;
  }

  /**
   * Returns the size of the expanded values, counting a byte for each bit. It can far exceed the
   * stored size, because Arrow has a slot for each field of a NULL struct.
   */
  long dataBytes() {
    return bytes;
  }

  List<FieldBuffers> buffers() {
    return fields.stream().map(FieldWriter::buffers).toList();
  }

  void clear() {
    fields.forEach(FieldWriter::clear);
    bytes = 0;
  }

  /** Buffers the values of one Arrow field. */
  private abstract static class FieldWriter {
    /** Appends the value that is stored in a range of the source buffer. */
    abstract void add(int start, int end);

    abstract void addNull();

    final void addSlot(NestedLayout parent, int slot) {
      if (slot < 0 || parent.isNull(slot)) {
        addNull();
      } else {
        add(parent.valueStart(slot), parent.valueEnd(slot));
      }
    }

    /** Adds this field and its descendants to a list, in depth-first order. */
    void addTo(List<FieldWriter> all) {
      all.add(this);
    }

    void finish() {}

    abstract FieldBuffers buffers();

    abstract void clear();
  }

  private final class ScalarWriter extends FieldWriter {
    private final int[] starts = memory.ints(BLOCK_VALUES);
    private final int[] ends = memory.ints(BLOCK_VALUES);
    private final StoredValueDecoder decoder;
    private final Vector block;
    private final OutputColumn column;
    private final int slotBytes;
    private int pending;
    private int length;

    ScalarWriter(DataType declared) {
      DataType type = declared.valueType();
      decoder = new StoredValueDecoder(type, declared instanceof DataType.Unsigned, starts, ends);
      block = Vector.of(type, memory);
      column = new OutputColumn(type, memory);
      slotBytes = column.width() < 0 ? Integer.BYTES : Math.max(1, column.width());
    }

    @Override
    void add(int start, int end) {
      bytes += slotBytes + (column.width() < 0 ? end - start : 0);
      starts[pending] = start;
      ends[pending] = end;
      if (++pending == BLOCK_VALUES) {
        finish();
      }
    }

    @Override
    void addNull() {
      add(RowLayout.NULL, RowLayout.NULL);
    }

    @Override
    void finish() {
      if (pending == 0) {
        return;
      }
      block.reset(pending);
      decoder.decode(source, pending, block);
      for (int i = 0; i < pending; i++) {
        if (starts[i] < 0) {
          block.markNull(i);
        }
      }
      column.append(block, 0, pending, length);
      length += pending;
      pending = 0;
    }

    @Override
    FieldBuffers buffers() {
      return column.buffers(length);
    }

    @Override
    void clear() {
      column.clear();
      length = 0;
    }
  }

  /** A field with children. By itself it has Arrow's struct layout, which is a validity bitmap. */
  private abstract class ParentWriter extends FieldWriter {
    final NestedLayout layout = new NestedLayout();
    final List<FieldWriter> children;
    byte[] validity = memory.bytes(INITIAL_BYTES);
    int length;
    int nullCount;

    ParentWriter(List<FieldWriter> children) {
      this.children = children;
    }

    /** Completes a value whose contents have been added to the children. */
    void endValue(boolean valid) {
      if (++bytes > BatchEncoder.MESSAGE_BYTES_MAX) {
        throw MemoryLimitExceeded.ofResult(bytes, BatchEncoder.MESSAGE_BYTES_MAX);
      }
      if (length == validity.length * Byte.SIZE) {
        validity = memory.resize(validity, 2 * validity.length);
      }
      if (valid) {
        OutputColumn.setBit(validity, length);
      } else {
        nullCount++;
      }
      length++;
    }

    @Override
    void addNull() {
      for (int i = 0; i < children.size(); i++) {
        children.get(i).addNull();
      }
      endValue(false);
    }

    @Override
    void addTo(List<FieldWriter> all) {
      all.add(this);
      children.forEach(child -> child.addTo(all));
    }

    @Override
    FieldBuffers buffers() {
      return new FieldBuffers(length, nullCount, List.of(FieldBuffers.validity(validity, length)));
    }

    @Override
    void clear() {
      Arrays.fill(validity, (byte) 0);
      length = 0;
      nullCount = 0;
    }
  }

  private final class StructWriter extends ParentWriter {
    private final List<DataType.Field> selected;

    StructWriter(List<DataType.Field> selected) {
      super(selected.stream().map(field -> writerOf(field.type())).toList());
      this.selected = selected;
    }

    @Override
    void add(int start, int end) {
      layout.parse(source, start, end);
      for (int i = 0; i < children.size(); i++) {
        children.get(i).addSlot(layout, layout.findField(selected.get(i).id()));
      }
      endValue(true);
    }
  }

  private final class VariantWriter extends ParentWriter {
    VariantWriter() {
      super(List.of(writerOf(DataType.BINARY), writerOf(DataType.BINARY)));
    }

    @Override
    void add(int start, int end) {
      layout.parseVariant(source, start, end);
      children.get(0).addSlot(layout, NestedLayout.VARIANT_VALUE);
      children.get(1).addSlot(layout, NestedLayout.VARIANT_METADATA);
      endValue(true);
    }
  }

  /** A field with Arrow's list layout: a validity bitmap and offsets into its only child. */
  private abstract class ListWriter extends ParentWriter {
    private ByteBuffer offsets = memory.buffer(INITIAL_BYTES);

    ListWriter(FieldWriter child) {
      super(List.of(child));
    }

    final void endList(boolean valid, int elements) {
      int at = length * Integer.BYTES;
      if (at + 2 * Integer.BYTES > offsets.capacity()) {
        offsets = memory.grow(offsets, at + 2L * Integer.BYTES, offsets.capacity());
      }
      offsets.putInt(at + Integer.BYTES, offsets.getInt(at) + elements);
      bytes += Integer.BYTES;
      endValue(valid);
    }

    @Override
    final void addNull() {
      endList(false, 0);
    }

    @Override
    final FieldBuffers buffers() {
      return new FieldBuffers(
          length,
          nullCount,
          List.of(FieldBuffers.validity(validity, length), FieldBuffers.offsets(offsets, length)));
    }
  }

  private final class ArrayWriter extends ListWriter {
    ArrayWriter(FieldWriter elements) {
      super(elements);
    }

    @Override
    void add(int start, int end) {
      int count = layout.parse(source, start, end);
      FieldWriter elements = children.get(0);
      for (int i = 0; i < count; i++) {
        elements.addSlot(layout, i);
      }
      endList(true, count);
    }
  }

  private final class MapWriter extends ListWriter {
    private final EntryWriter entries;

    MapWriter(EntryWriter entries) {
      super(entries);
      this.entries = entries;
    }

    @Override
    void add(int start, int end) {
      int before = entries.length;
      entries.add(start, end);
      endList(true, entries.length - before);
    }
  }

  /**
   * The key-value structs of a map. Adding a stored map adds one struct for each of its entries.
   */
  private final class EntryWriter extends ParentWriter {
    EntryWriter(FieldWriter keys, FieldWriter values) {
      super(List.of(keys, values));
    }

    @Override
    void add(int start, int end) {
      int count = layout.parseMap(source, start, end);
      for (int i = 0; i < count; i++) {
        children.get(0).addSlot(layout, layout.keySlot(i));
        children.get(1).addSlot(layout, layout.valueSlot(i));
        endValue(true);
      }
    }
  }
}

package io.arrowraft.coprocessor.engine.scan;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.source.EncodedRowBatch;
import io.arrowraft.coprocessor.engine.variant.VariantExtractor;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.LiteralVectors;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.ColumnPath;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.encoding.NestedLayout;
import io.arrowraft.table.encoding.RowLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Decodes one column of a batch of rows into a vector. */
final class ColumnDecoder {

  private final ColumnSource source;
  private final int columnIndex;
  private final ColumnPath path;
  private final int[] fieldIds;
  private final Vector defaultValue;
  private final KeyDecoder keys;
  private final int[] starts;
  private final int[] ends;
  private final StoredValueDecoder values;

  /** Null unless the path leads into a VARIANT. */
  private final VariantExtractor variants;

  private final NestedLayout struct = new NestedLayout();

  /**
   * Creates a decoder.
   *
   * @param columnIndex the column's index in the list of columns given to {@link RawRows}
   * @param starts scratch space for the start offsets of one batch
   * @param ends scratch space for the end offsets of one batch
   */
  ColumnDecoder(
      ScanColumn column, int columnIndex, HeapAllocator memory, int[] starts, int[] ends) {
    this.starts = starts;
    this.ends = ends;

    source = column.source();
    this.columnIndex = columnIndex;
    path = column.path();
    fieldIds = memory.ints(path.fieldIds().size());
    Arrays.setAll(fieldIds, path.fieldIds()::get);
    values = new StoredValueDecoder(column.type(), column.unsigned(), starts, ends);
    variants = path.entersVariant() ? new VariantExtractor(column, memory) : null;
    keys = new KeyDecoder(column);
    defaultValue = Vector.of(column.type(), memory);
    defaultValue.reset(1);
    column
        .defaultValue()
        .flatMap(literal -> literal.value())
        .ifPresentOrElse(value -> setDefault(column, value), () -> defaultValue.markNull(0));
  }

  private void setDefault(ScanColumn column, Object value) {
    if (!column.isNested()) {
      LiteralVectors.set(defaultValue, 0, value);
      return;
    }
    byte[] stored = ((Bytes) value).unsafeArray();
    starts[0] = 0;
    ends[0] = stored.length;
    extract(ByteBuffer.wrap(stored).order(ByteOrder.LITTLE_ENDIAN), 1, defaultValue);
    if (starts[0] == RowLayout.NULL) {
      defaultValue.markNull(0);
    }
  }

  boolean readsValue() {
    return source instanceof ColumnSource.Value;
  }

  /** Decodes the column of the rows {@code alive[0..count)} into the first rows of a vector. */
  void decode(RawRows rows, int[] alive, int count, Vector target) {
    target.reset(count);
    if (source instanceof ColumnSource.Metadata metadata) {
      decodeMetadata(metadata, rows.batch(), alive, count, (LongVector) target);
      return;
    }
    if (!readsValue()) {
      keys.decode(rows.batch(), alive, count, target);
      return;
    }
    boolean all = rows.locate(columnIndex, alive, count, starts, ends);
    extract(rows.batch().values(), count, target);
    if (!all || fieldIds.length > 0) {
      fillGaps(count, target);
    }
  }

  /** Narrows the located column values to the end of the path, and decodes them. */
  private void extract(ByteBuffer buffer, int count, Vector target) {
    for (int fieldId : fieldIds) {
      descend(buffer, count, fieldId);
    }
    if (path.extraction() instanceof ColumnPath.Presence) {
      Arrays.fill(((LongVector) target).values, 0, count, 1);
    } else if (variants != null) {
      variants.extract(buffer, starts, ends, count, target);
    } else {
      values.decode(buffer, count, target);
    }
  }

  private void descend(ByteBuffer buffer, int count, int fieldId) {
    for (int i = 0; i < count; i++) {
      if (starts[i] >= 0) {
        struct.parse(buffer, starts[i], ends[i]);
        int slot = struct.findField(fieldId);
        if (slot < 0) {
          starts[i] = RowLayout.NULL;
        } else {
          starts[i] = struct.valueStart(slot);
          ends[i] = struct.valueEnd(slot);
        }
      }
    }
  }

  private static void decodeMetadata(
      ColumnSource.Metadata metadata,
      EncodedRowBatch batch,
      int[] alive,
      int count,
      LongVector target) {
    for (int i = 0; i < count; i++) {
      target.values[i] =
          switch (metadata) {
            case COMMIT_TS -> batch.commitTimestamp(alive[i]);
            case REGION_ID -> batch.regionId();
          };
      if (target.values[i] == 0) {
        target.markNull(i);
      }
    }
  }

  /**
   * Sets NULL or the column's default for the rows in which the column is NULL or absent. The
   * decoding loops skip those rows.
   */
  private void fillGaps(int count, Vector target) {
    BytesVector bytes = target instanceof BytesVector vector ? vector : null;
    // Values that were extracted from variants are already in the vector's own buffer.
    boolean defaultIsBytes = bytes != null && !defaultValue.isNull(0) && variants == null;
    for (int i = 0; i < count; i++) {
      if (starts[i] == RowLayout.NULL) {
        target.markNull(i);
      } else if (starts[i] == RowLayout.ABSENT && !defaultIsBytes) {
        target.copyRow(i, defaultValue, 0);
      }
    }
    if (defaultIsBytes) {
      takeBytesDefaults(count, bytes);
    }
  }

  /**
   * Fills in string defaults. The default is in a different buffer than the stored values, so all
   * values are copied to the vector's own buffer.
   */
  private void takeBytesDefaults(int count, BytesVector target) {
    ByteBuffer lent = target.data;
    for (int i = 0; i < count; i++) {
      if (starts[i] == RowLayout.ABSENT) {
        target.copyValue(i, defaultValue, 0);
      } else if (starts[i] >= 0) {
        target.set(i, lent, starts[i], ends[i] - starts[i]);
      }
    }
    target.useOwn();
  }
}

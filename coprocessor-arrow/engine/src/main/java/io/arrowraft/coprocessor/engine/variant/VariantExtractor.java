package io.arrowraft.coprocessor.engine.variant;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.ColumnPath.JsonText;
import io.arrowraft.coprocessor.plan.ColumnPath.VariantRemainder;
import io.arrowraft.coprocessor.plan.ColumnPath.VariantValue;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.table.DataType;
import io.arrowraft.table.Variant;
import io.arrowraft.table.encoding.NestedLayout;
import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.variant.VariantException;
import io.arrowraft.table.variant.VariantKind;
import io.arrowraft.table.variant.VariantPath;
import io.arrowraft.table.variant.VariantReader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.ZoneOffset;

/**
 * Computes a scan column with a {@link VariantValue}, a {@link VariantRemainder} or {@link
 * JsonText}.
 */
public final class VariantExtractor {
  private static final ByteBuffer NO_NAMES = ByteBuffer.wrap(Variant.NULL.metadata());
  private static final VariantValue DOCUMENT =
      new VariantValue(VariantPath.parse("$"), ZoneOffset.UTC);

  private final NestedLayout layout = new NestedLayout();
  private final VariantReader reader = new VariantReader();
  private final ByteBuffer header;
  private final VariantPath path;
  private final boolean printsJson;

  /** Null if the column receives the values unchanged. */
  private final VariantCast cast;

  /** Receives the results of the cast if the column is its remainder; null otherwise. */
  private final Vector discarded;

  public VariantExtractor(ScanColumn column, HeapAllocator memory) {
    VariantValue value;
    DataType target;
    printsJson = column.path().extraction() instanceof JsonText;
    if (column.path().extraction() instanceof VariantRemainder rest) {
      value = rest.value();
      target = rest.target();
      discarded = Vector.of(target, memory);
    } else {
      value = printsJson ? DOCUMENT : (VariantValue) column.path().extraction();
      target = column.type();
      discarded = null;
    }
    header = memory.buffer(NestedLayout.VARIANT_HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    path = value.path();
    cast = target.isScalar() ? new VariantCast(reader, target, value, memory) : null;
  }

  /**
   * Fills a vector that has been reset from the stored variants in a buffer. Rows with a negative
   * start are skipped. Byte strings are copied to the vector's own buffer.
   *
   * @throws CorruptRowException if the bytes along the path are malformed
   * @throws io.arrowraft.table.variant.UnsupportedVariantException if a value exceeds a limit of
   *     its cast
   */
  public void extract(ByteBuffer buffer, int[] starts, int[] ends, int count, Vector target) {
    try {
      for (int row = 0; row < count; row++) {
        if (starts[row] >= 0) {
          int at = path.find(reader, open(buffer, starts[row], ends[row]));
          if (at == VariantReader.MISSING || !set(buffer, at, target, row)) {
            target.markNull(row);
          }
        }
      }
    } catch (VariantException e) {
      throw new CorruptRowException(e.getMessage());
    }
  }

  private int open(ByteBuffer buffer, int start, int end) {
    layout.parseVariant(buffer, start, end);
    return reader.open(
        buffer,
        layout.valueStart(NestedLayout.VARIANT_METADATA),
        layout.valueEnd(NestedLayout.VARIANT_METADATA),
        layout.valueStart(NestedLayout.VARIANT_VALUE),
        layout.valueEnd(NestedLayout.VARIANT_VALUE));
  }

  /** Sets a row from the value at a position. Returns false if the row is NULL instead. */
  private boolean set(ByteBuffer buffer, int at, Vector target, int row) {
    if (printsJson) {
      cast.setMySqlJson(at, (BytesVector) target, row);
      return true;
    }
    if (cast != null) {
      if (reader.kind(at) == VariantKind.NULL) {
        return false;
      }
      if (discarded == null) {
        return cast.set(buffer, at, target, row);
      }
      discarded.reset(1);
      if (cast.set(buffer, at, discarded, 0)) {
        return false;
      }
    }
    if (target instanceof BytesVector variants) {
      copy(buffer, at, variants, row);
    } else {
      ((LongVector) target).set(row, 1);
    }
    return true;
  }

  /** Stores a value as a variant of its own. Only objects and arrays need the field names. */
  private void copy(ByteBuffer buffer, int at, BytesVector target, int row) {
    boolean named = reader.isContainer(at);
    int namesAt = named ? layout.valueStart(NestedLayout.VARIANT_METADATA) : 0;
    int namesEnd = named ? layout.valueEnd(NestedLayout.VARIANT_METADATA) : NO_NAMES.limit();
    int length = reader.end(at) - at;
    NestedLayout.writeVariantHeader(header, namesEnd - namesAt, length);
    target.set(row, header, 0, NestedLayout.VARIANT_HEADER_BYTES);
    target.append(row, named ? buffer : NO_NAMES, namesAt, namesEnd - namesAt);
    target.append(row, buffer, at, length);
  }
}

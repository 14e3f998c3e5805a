package io.arrowraft.coprocessor.engine.variant;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.ColumnPath.Extraction;
import io.arrowraft.coprocessor.plan.ColumnPath.MySqlJsonValue;
import io.arrowraft.coprocessor.plan.ColumnPath.SparkJsonValue;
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

/** Computes a scan column whose path leads into a VARIANT. */
public final class VariantExtractor {
  private static final ByteBuffer NO_NAMES = ByteBuffer.wrap(Variant.NULL.metadata());

  private final NestedLayout layout = new NestedLayout();
  private final VariantReader reader = new VariantReader();
  private final ByteBuffer header;
  private final JsonStrings json;
  private final RowSetter setter;

  /** Sets a row from the value at a position. Returns false if the row is NULL instead. */
  @FunctionalInterface
  private interface RowSetter {
    boolean set(ByteBuffer buffer, int at, Vector target, int row);
  }

  public VariantExtractor(ScanColumn column, HeapAllocator memory) {
    header = memory.buffer(NestedLayout.VARIANT_HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    json = new JsonStrings(reader, memory);
    Extraction extraction = column.path().extraction();
    if (extraction instanceof VariantValue value) {
      setter =
          atPath(
              value.path(),
              column.type().isScalar() ? cast(value, column.type(), memory) : this::keep);
    } else if (extraction instanceof VariantRemainder rest) {
      setter = atPath(rest.value().path(), remainder(rest, memory));
    } else if (extraction instanceof MySqlJsonValue value) {
      setter = mySqlValue(value);
    } else if (extraction instanceof SparkJsonValue value) {
      setter =
          (buffer, root, target, row) ->
              json.setSparkValue(value, buffer, root, (BytesVector) target, row);
    } else {
      setter =
          (buffer, root, target, row) -> {
            json.setText(root, (BytesVector) target, row);
            return true;
          };
    }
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
        if (starts[row] >= 0
            && !setter.set(buffer, open(buffer, starts[row], ends[row]), target, row)) {
          target.markNull(row);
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

  private RowSetter atPath(VariantPath path, RowSetter ofValue) {
    return (buffer, root, target, row) -> {
      int at = path.find(reader, root);
      return at != VariantReader.MISSING && ofValue.set(buffer, at, target, row);
    };
  }

  private RowSetter cast(VariantValue value, DataType type, HeapAllocator memory) {
    VariantCast cast = new VariantCast(reader, type, value, memory);
    return (buffer, at, target, row) -> !isNull(at) && cast.set(buffer, at, target, row);
  }

  private RowSetter remainder(VariantRemainder rest, HeapAllocator memory) {
    VariantCast cast = new VariantCast(reader, rest.target(), rest.value(), memory);
    Vector discarded = Vector.of(rest.target(), memory);
    return (buffer, at, target, row) -> {
      discarded.reset(1);
      return !isNull(at) && !cast.set(buffer, at, discarded, 0) && keep(buffer, at, target, row);
    };
  }

  private RowSetter mySqlValue(MySqlJsonValue value) {
    return (buffer, root, target, row) -> {
      int at = value.path().find(reader, root);
      if (at == VariantReader.MISSING
          || (value.form() == MySqlJsonValue.Form.VALUE && isNull(at))) {
        return false;
      } else if (value.form() == MySqlJsonValue.Form.EXTRACTED) {
        return keep(buffer, at, target, row);
      }
      json.setUnquoted(buffer, at, (BytesVector) target, row);
      return true;
    };
  }

  private boolean isNull(int at) {
    return reader.kind(at) == VariantKind.NULL;
  }

  /** Sets a VARIANT to the value itself, or a BOOLEAN to TRUE. */
  private boolean keep(ByteBuffer buffer, int at, Vector target, int row) {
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

package io.arrowraft.sql.execute.runtime;

import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.catalyst.util.GenericArrayData;
import org.apache.spark.sql.catalyst.util.MapData;
import org.apache.spark.unsafe.types.UTF8String;
import org.apache.spark.unsafe.types.VariantVal;

/** Accounts for the heap that one buffer of an operator occupies. Sizes are estimates in bytes. */
public final class BufferMemory {
  /** An entry of a hash table or a tree, with its share of the table. */
  public static final int ENTRY_BYTES = 64;

  private static final long OBJECT_BYTES = 24;

  private final QueryRun run;
  private long bytes;

  public BufferMemory(QueryRun run) {
    this.run = run;
    run.onReset(this::clear);
  }

  public void add(long more) {
    bytes += more;
    run.account(more);
  }

  public void add(LocalRow row) {
    add(sizeOf(row));
  }

  /** Records that the buffer was discarded. */
  public void clear() {
    add(-bytes);
  }

  public static long sizeOf(LocalRow row) {
    return OBJECT_BYTES + sizeOf(row.values()) + sizeOf(row.origin());
  }

  public static long sizeOf(RowOrigin origin) {
    long size = 0;
    for (RowOrigin.Stored stored : RowOrigin.flatten(origin)) {
      size += 5 * OBJECT_BYTES + stored.key().length() + stored.value().length();
    }
    return size;
  }

  public static long sizeOf(Object[] values) {
    long size = OBJECT_BYTES + 4L * values.length;
    for (Object value : values) {
      size += sizeOfValue(value);
    }
    return size;
  }

  public static long sizeOfValue(Object value) {
    if (value == null) {
      return 0;
    } else if (value instanceof Number) {
      return OBJECT_BYTES;
    } else if (value instanceof UTF8String text) {
      return 2 * OBJECT_BYTES + text.numBytes();
    } else if (value instanceof byte[] binary) {
      return OBJECT_BYTES + binary.length;
    } else if (value instanceof GenericInternalRow struct) {
      return sizeOf(struct.values());
    } else if (value instanceof GenericArrayData array) {
      return sizeOf(array.array());
    } else if (value instanceof UnsafeRow struct) {
      return 2 * OBJECT_BYTES + struct.getSizeInBytes();
    } else if (value instanceof UnsafeArrayData array) {
      return 2 * OBJECT_BYTES + array.getSizeInBytes();
    } else if (value instanceof MapData map) {
      return sizeOfValue(map.keyArray()) + sizeOfValue(map.valueArray());
    } else if (value instanceof VariantVal variant) {
      return sizeOfValue(variant.getValue()) + sizeOfValue(variant.getMetadata());
    }
    return 4 * OBJECT_BYTES;
  }
}

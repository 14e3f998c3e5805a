package io.arrowraft.sql.route.spark;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.apache.spark.api.java.function.FlatMapFunction;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.Platform;

/**
 * The rows of one partition of a result, as a task sends them to the server.
 *
 * @param blocks sequences of rows, each an 8-byte length followed by an {@link UnsafeRow}
 * @param complete false if the partition exceeded the size limit, in which case it has no blocks
 */
record EncodedPartition(List<byte[]> blocks, boolean complete) implements Serializable {
  private static final int BLOCK_BYTES = 256 << 10;

  long bytes() {
    return blocks.stream().mapToLong(block -> block.length).sum();
  }

  /** Returns the rows. The iterator reuses its row. */
  Iterator<InternalRow> rows(int columns) {
    UnsafeRow row = new UnsafeRow(columns);
    return new Iterator<>() {
      private int block;
      private int position;

      @Override
      public boolean hasNext() {
        return block < blocks.size();
      }

      @Override
      public InternalRow next() {
        byte[] bytes = blocks.get(block);
        long address = (long) Platform.BYTE_ARRAY_OFFSET + position;
        int length = (int) Platform.getLong(bytes, address);
        row.pointTo(bytes, address + Long.BYTES, length);
        position += Long.BYTES + length;
        if (position == bytes.length) {
          block++;
          position = 0;
        }
        return row;
      }
    };
  }

  /** Encodes a partition. Runs in a task. */
  record Encoder(StructType schema, long bytesMax)
      implements FlatMapFunction<Iterator<InternalRow>, EncodedPartition> {
    @Override
    public Iterator<EncodedPartition> call(Iterator<InternalRow> rows) {
      UnsafeProjection projection = UnsafeProjection.create(schema);
      List<byte[]> blocks = new ArrayList<>();
      byte[] buffer = new byte[BLOCK_BYTES];
      int used = 0;
      long total = 0;
      while (rows.hasNext()) {
        InternalRow next = rows.next();
        UnsafeRow row = next instanceof UnsafeRow unsafe ? unsafe : projection.apply(next);
        int bytes = Long.BYTES + row.getSizeInBytes();
        total += bytes;
        if (total > bytesMax) {
          return List.of(new EncodedPartition(List.of(), false)).iterator();
        }
        if (used > 0 && used + bytes > buffer.length) {
          blocks.add(Arrays.copyOf(buffer, used));
          used = 0;
        }
        buffer = bytes > buffer.length ? new byte[bytes] : buffer;
        long address = (long) Platform.BYTE_ARRAY_OFFSET + used;
        Platform.putLong(buffer, address, row.getSizeInBytes());
        row.writeToMemory(buffer, address + Long.BYTES);
        used += bytes;
      }
      if (used > 0) {
        blocks.add(Arrays.copyOf(buffer, used));
      }
      return List.of(new EncodedPartition(blocks, true)).iterator();
    }
  }
}

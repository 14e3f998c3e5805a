package io.arrowraft.sql.execute.route.spark;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.spark.SparkEnv;
import org.apache.spark.api.java.function.FlatMapFunction;
import org.apache.spark.io.CompressionCodec;
import org.apache.spark.io.CompressionCodec$;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.types.StructType;

/**
 * The rows of one partition of a result, as a task sends them to the server. They are compressed
 * like a shuffle, because Spark sizes partitions by their compressed shuffle data.
 *
 * @param bytes for each row, its length and its {@link UnsafeRow}; null if the partition exceeded
 *     the size limit
 */
record EncodedPartition(byte[] bytes, long rowCount) implements Serializable {
  /** Returns the rows. The iterator reuses its row. */
  Iterator<InternalRow> rows(int columns) {
    DataInputStream in =
        new DataInputStream(codec().compressedInputStream(new ByteArrayInputStream(bytes)));
    UnsafeRow row = new UnsafeRow(columns);
    return LongStream.range(0, rowCount).mapToObj(index -> read(in, row)).iterator();
  }

  private static InternalRow read(DataInputStream in, UnsafeRow row) {
    try {
      byte[] data = new byte[in.readInt()];
      in.readFully(data);
      row.pointTo(data, data.length);
      return row;
    } catch (IOException corrupt) {
      throw new UncheckedIOException(corrupt);
    }
  }

  private static CompressionCodec codec() {
    return CompressionCodec$.MODULE$.createCodec(SparkEnv.get().conf());
  }

  /** Encodes a partition. Runs in a task. */
  record Encoder(StructType schema, long bytesMax)
      implements FlatMapFunction<Iterator<InternalRow>, EncodedPartition> {
    @Override
    public Iterator<EncodedPartition> call(Iterator<InternalRow> rows) throws IOException {
      UnsafeProjection projection = UnsafeProjection.create(schema);
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      byte[] buffer = new byte[4096];
      long count = 0;
      try (DataOutputStream out =
          new DataOutputStream(new BufferedOutputStream(codec().compressedOutputStream(bytes)))) {
        for (; bytes.size() <= bytesMax && rows.hasNext(); count++) {
          InternalRow next = rows.next();
          UnsafeRow row = next instanceof UnsafeRow unsafe ? unsafe : projection.apply(next);
          out.writeInt(row.getSizeInBytes());
          row.writeToStream(out, buffer);
        }
      }
      byte[] complete = bytes.size() <= bytesMax ? bytes.toByteArray() : null;
      return List.of(new EncodedPartition(complete, count)).iterator();
    }
  }
}

package io.arrowraft.spark.planner.statistics;

import io.arrowraft.keys.Bytes;
import io.arrowraft.table.DataType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The stored format of table statistics: a version byte followed by the fields in order. */
public final class StatisticsCodec {
  private static final int VERSION = 1;

  private StatisticsCodec() {}

  public static Bytes encode(TableStatistics table) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(VERSION);
      write(out, table.timestamp(), table.rows(), table.reportedRows());
      out.writeShort(table.columns().size());
      for (Map.Entry<Long, ColumnDistribution> entry : table.columns().entrySet()) {
        ColumnDistribution column = entry.getValue();
        write(out, entry.getKey(), column.timestamp(), column.rows(), column.nulls());
        write(out, column.distinct(), column.averageBytes(), column.longestBytes());
        write(out, column.histogram());
      }
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return Bytes.wrap(bytes.toByteArray());
  }

  private static void write(DataOutputStream out, long... numbers) throws IOException {
    for (long number : numbers) {
      out.writeLong(number);
    }
  }

  private static void write(DataOutputStream out, ValueHistogram histogram) throws IOException {
    out.writeUTF(histogram.type().sql());
    out.writeShort(histogram.buckets().size());
    for (ValueHistogram.Bucket bucket : histogram.buckets()) {
      out.writeShort(bucket.upper().length());
      out.write(bucket.upper().unsafeArray());
      out.writeDouble(bucket.atMost());
      out.writeDouble(bucket.equal());
    }
  }

  /**
   * Decodes statistics.
   *
   * @throws IOException if the bytes are truncated or have a newer format version
   */
  public static TableStatistics decode(Bytes bytes) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes.unsafeArray()));
    int version = in.readUnsignedByte();
    if (version != VERSION) {
      throw new IOException(
          "Unsupported statistics format version " + version + " (expected " + VERSION + ").");
    }
    return new TableStatistics(in.readLong(), in.readLong(), in.readLong(), columns(in));
  }

  private static Map<Long, ColumnDistribution> columns(DataInputStream in) throws IOException {
    Map<Long, ColumnDistribution> columns = new TreeMap<>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      columns.put(
          in.readLong(),
          new ColumnDistribution(
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              histogram(in)));
    }
    return columns;
  }

  private static ValueHistogram histogram(DataInputStream in) throws IOException {
    DataType type = DataType.parse(in.readUTF());
    List<ValueHistogram.Bucket> buckets = new ArrayList<>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      Bytes upper = Bytes.wrap(in.readNBytes(in.readUnsignedShort()));
      buckets.add(new ValueHistogram.Bucket(upper, in.readDouble(), in.readDouble()));
    }
    return new ValueHistogram(type, buckets);
  }
}

package io.arrowraft.spark.write;

import io.arrowraft.keys.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.apache.spark.sql.connector.write.WriterCommitMessage;

/**
 * The commit message of a write task. It carries no rows, because the stores track which attempt is
 * valid. Not a record, because Kryo cannot deserialize records.
 */
final class WrittenRows implements WriterCommitMessage {
  private static final long serialVersionUID = 1L;

  public static final WrittenRows NONE = new WrittenRows(0, 0, 0, 0);

  private final long stored;
  private final long updated;
  private final long deleted;
  private final long bytes;
  private byte[][] partitions = {};

  public WrittenRows(long stored, long updated, long deleted, long bytes) {
    this.updated = updated;
    this.stored = stored;
    this.deleted = deleted;
    this.bytes = bytes;
  }

  public long stored() {
    return stored;
  }

  /** Returns how many of the stored rows were updates. */
  public long updated() {
    return updated;
  }

  public long deleted() {
    return deleted;
  }

  public long bytes() {
    return bytes;
  }

  /** Attaches the keys of the partitions that the task has written. */
  WrittenRows inPartitions(Set<Bytes> keys) {
    partitions = keys.stream().map(Bytes::toByteArray).toArray(byte[][]::new);
    return this;
  }

  List<Bytes> partitions() {
    return Arrays.stream(partitions).map(Bytes::wrap).toList();
  }

  /** Adds the metrics of two tasks. */
  public WrittenRows plus(WrittenRows other) {
    return new WrittenRows(
        stored + other.stored,
        updated + other.updated,
        deleted + other.deleted,
        bytes + other.bytes);
  }
}

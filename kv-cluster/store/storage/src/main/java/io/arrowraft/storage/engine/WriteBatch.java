package io.arrowraft.storage.engine;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/**
 * An ordered list of changes that an engine applies atomically. Not thread-safe. The batch takes
 * ownership of keys and values without copying them.
 */
public final class WriteBatch {
  /**
   * Maximum key length. The limit guarantees a fixed upper bound above all keys, so the cost of
   * deleting to the end of a column family does not depend on the data.
   */
  public static final int KEY_BYTES_MAX = 16 << 10;

  /** One change. */
  public sealed interface Operation {
    ColumnFamily family();
  }

  /** Sets a key of at most {@link #KEY_BYTES_MAX} bytes. */
  public record Put(ColumnFamily family, byte[] key, byte[] value) implements Operation {
    public Put {
      if (key.length > KEY_BYTES_MAX) {
        throw new IllegalArgumentException(
            "Key of "
                + key.length
                + " bytes exceeds the limit of "
                + KEY_BYTES_MAX
                + " bytes. Use a shorter key.");
      }
    }
  }

  /** Removes a key if it exists. */
  public record Delete(ColumnFamily family, byte[] key) implements Operation {}

  /**
   * Removes the keys from {@code start} inclusive to {@code end} exclusive; an empty end means to
   * the end of the family.
   */
  public record DeleteRange(ColumnFamily family, byte[] start, byte[] end) implements Operation {}

  private final List<Operation> operations = new ArrayList<>();
  private long byteSize;

  public WriteBatch put(ColumnFamily family, byte[] key, byte[] value) {
    Objects.requireNonNull(family, "family");
    operations.add(
        new Put(
            family, Objects.requireNonNull(key, "key"), Objects.requireNonNull(value, "value")));
    byteSize += key.length + (long) value.length;
    return this;
  }

  public WriteBatch delete(ColumnFamily family, byte[] key) {
    Objects.requireNonNull(family, "family");
    operations.add(new Delete(family, Objects.requireNonNull(key, "key")));
    byteSize += key.length;
    return this;
  }

  public WriteBatch deleteRange(ColumnFamily family, byte[] start, byte[] end) {
    Objects.requireNonNull(family, "family");
    operations.add(
        new DeleteRange(
            family, Objects.requireNonNull(start, "start"), Objects.requireNonNull(end, "end")));
    byteSize += start.length + (long) end.length;
    return this;
  }

  /** Adds the operations of another batch after those of this one. */
  public WriteBatch append(WriteBatch other) {
    operations.addAll(other.operations);
    byteSize += other.byteSize;
    return this;
  }

  /**
   * Returns a view of the operations in order. The view must not be used after the batch changes.
   */
  public List<Operation> operations() {
    return Collections.unmodifiableList(operations);
  }

  /** Returns the total size of keys and values in bytes, excluding engine overhead. */
  public long byteSize() {
    return byteSize;
  }

  public int count() {
    return operations.size();
  }

  public boolean isEmpty() {
    return operations.isEmpty();
  }

  /** Removes all operations so that the batch can be reused. */
  public void clear() {
    operations.clear();
    byteSize = 0;
  }
}

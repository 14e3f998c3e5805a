package io.arrowraft.sql.execute.local.runtime;

import io.arrowraft.sql.expression.limit.ValueSizes;

/** Accounts for the heap that one buffer of an operator occupies. Sizes are estimates in bytes. */
public final class BufferMemory {
  /** An entry of a hash table or a tree, with its share of the table. */
  public static final int ENTRY_BYTES = 64;

  private static final long OBJECT_BYTES = ValueSizes.OBJECT_BYTES;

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
    return ValueSizes.of(values);
  }

  public static long sizeOfValue(Object value) {
    return ValueSizes.of(value);
  }
}

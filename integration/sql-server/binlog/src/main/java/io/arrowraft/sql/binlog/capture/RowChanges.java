package io.arrowraft.sql.binlog.capture;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.bulk.PairSorter;
import io.arrowraft.kv.keyvalue.CommittedChange;
import io.arrowraft.sql.binlog.capture.RowFormat.Image;
import io.arrowraft.sql.binlog.event.EventType;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the changes of rows into transactions that a replica can apply. The stores keep only the
 * net change of each key, and not the order of the statements.
 */
final class RowChanges implements AutoCloseable {
  /** The steps of a transaction, in an order in which a unique key is freed before it is taken. */
  private enum Phase {
    GAP,
    DELETE,

    /**
     * An update of a unique key. If a transaction has several in one table, no order may be valid,
     * as in a swap. Each of them then becomes a deletion and a {@link #REINSERT}.
     */
    KEY_UPDATE,
    UPDATE,
    REINSERT,
    INSERT
  }

  private static final Phase[] PHASES = Phase.values();
  private static final int TRANSACTION_BYTES = 2 * Long.BYTES;
  private static final int GROUP_BYTES = TRANSACTION_BYTES + 1 + Long.BYTES;

  private final PairSorter sorter;
  private final RowFormat.Cache formats;

  /** Returns the schema of a table id before a commit timestamp, or null if it is not followed. */
  private final BiFunction<Long, Timestamp, @Nullable TableSchema> schemas;

  /** The tables in which the current transaction's updates of keys are split. */
  private final Set<Long> split = new HashSet<>();

  private @Nullable KeyValue previous;
  private @Nullable KeyValue next;
  private long bytes;

  RowChanges(
      long sortBytes,
      RowFormat.Cache formats,
      BiFunction<Long, Timestamp, @Nullable TableSchema> schemas) {
    this.sorter = new PairSorter(sortBytes, Optional.empty());
    this.formats = formats;
    this.schemas = schemas;
  }

  /** Adds a change that was read with its previous value. */
  void add(CommittedChange change) {
    TableSchema table =
        schemas.apply(
            TableKeys.tableIdOf(change.key().unsafeArray()).orElseThrow(), change.commit());
    if (table == null) {
      return;
    }
    Image before = change.previous().map(row -> image(change, table, row)).orElse(null);
    Image after = change.value().map(row -> image(change, table, row)).orElse(null);
    if (before != null && after != null) {
      addUpdate(change, table, before, after);
    } else if (before != null) {
      add(change, table, Phase.DELETE, before.bytes());
    } else if (after != null) {
      add(change, table, Phase.INSERT, after.bytes());
    }
  }

  private void addUpdate(CommittedChange change, TableSchema table, Image before, Image after) {
    if (!before.bytes().equals(after.bytes())) {
      boolean ofKey = formats.of(table).changesUniqueKey(before, after);
      int length = before.bytes().length();
      ByteBuffer both = ByteBuffer.allocate(Integer.BYTES + length + after.bytes().length());
      both.putInt(length).put(before.bytes().unsafeArray()).put(after.bytes().unsafeArray());
      add(change, table, ofKey ? Phase.KEY_UPDATE : Phase.UPDATE, Bytes.wrap(both.array()));
      if (ofKey) {
        add(change, table, Phase.REINSERT, after.bytes());
      }
    }
  }

  /** Returns null, and adds a gap, for a row that cannot be encoded. A retry would fail too. */
  private @Nullable Image image(CommittedChange change, TableSchema table, Bytes row) {
    try {
      return formats.of(table).image(change.key(), row);
    } catch (RuntimeException unfit) {
      add(change, table, Phase.GAP, Bytes.ofUtf8(RowFormat.omission(table, unfit)));
      return null;
    }
  }

  private void add(CommittedChange change, TableSchema table, Phase phase, Bytes value) {
    ByteBuffer key =
        ByteBuffer.allocate(GROUP_BYTES + change.key().length() - TableKeys.PREFIX_LENGTH);
    key.putLong(change.commit().value()).putLong(change.start().value());
    key.put((byte) phase.ordinal()).putLong(table.tableId());
    key.put(change.key().unsafeArray(), TableKeys.PREFIX_LENGTH, key.remaining());
    sorter.add(new KeyValue(Bytes.wrap(key.array()), value));
    bytes += key.capacity() + value.length();
  }

  /** Ends the input, and returns its size in bytes. */
  long sort() {
    sorter.finish();
    next = sorter.next();
    return bytes;
  }

  /** Writes the transactions that have committed up to a timestamp. */
  void writeUpTo(Timestamp limit, BinlogAppender log) {
    while (next != null && ByteBuffer.wrap(next.key().unsafeArray()).getLong() <= limit.value()) {
      KeyValue change = next;
      next = sorter.next();
      if (!sharePrefix(change, previous, TRANSACTION_BYTES)) {
        log.endTransaction();
        split.clear();
      }
      write(change, log);
      previous = change;
      log.keepAlive();
    }
    log.endTransaction();
  }

  private void write(KeyValue change, BinlogAppender log) {
    ByteBuffer key = ByteBuffer.wrap(change.key().unsafeArray());
    Timestamp commit = new Timestamp(key.getLong());
    Phase phase = PHASES[key.get(TRANSACTION_BYTES)];
    long table = key.getLong(TRANSACTION_BYTES + 1);
    byte[] value = change.value().unsafeArray();
    if (phase == Phase.KEY_UPDATE && sharePrefix(change, next, GROUP_BYTES)) {
      split.add(table);
    }
    BiConsumer<Integer, byte[]> row =
        (type, image) -> log.row(commit, formats.of(schemas.apply(table, commit)), type, image);
    switch (phase) {
      case GAP -> {
        if (!sharePrefix(change, previous, GROUP_BYTES)) {
          log.gap(commit, change.value().toUtf8());
        }
      }
      case DELETE -> row.accept(EventType.DELETE_ROWS, value);
      case KEY_UPDATE, UPDATE -> {
        boolean deletes = phase == Phase.KEY_UPDATE && split.contains(table);
        int end = deletes ? Integer.BYTES + ByteBuffer.wrap(value).getInt() : value.length;
        row.accept(
            deletes ? EventType.DELETE_ROWS : EventType.UPDATE_ROWS,
            Arrays.copyOfRange(value, Integer.BYTES, end));
      }
      case REINSERT, INSERT -> {
        if (phase == Phase.INSERT || split.contains(table)) {
          row.accept(EventType.WRITE_ROWS, value);
        }
      }
    }
  }

  private static boolean sharePrefix(KeyValue change, @Nullable KeyValue other, int length) {
    return other != null
        && Arrays.equals(
            change.key().unsafeArray(), 0, length, other.key().unsafeArray(), 0, length);
  }

  @Override
  public void close() {
    sorter.close();
  }
}

package io.arrowraft.sql.replicate.apply;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.record.MetaCounter;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.options.Limits;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.txn.DistributedTransaction;
import io.arrowraft.kv.txn.KeyChange;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.ServiceSafePoint;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.TaskWriteSet;
import io.arrowraft.sql.replicate.schema.TableException;
import io.arrowraft.sql.replicate.source.ReplicationException;
import io.arrowraft.sql.replicate.state.ReplicaCatalog;
import io.arrowraft.sql.replicate.state.ReplicaTable;
import io.arrowraft.sql.replicate.state.ReplicationState;
import io.arrowraft.table.row.TableKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.type.ByteArrayDataType;
import org.h2.mvstore.type.StringDataType;

/**
 * The last write to each key since the previous commit, and reads that see these writes. They are
 * kept in a sorted map that spills to a temporary file.
 */
public final class PendingWrites implements AutoCloseable {
  /** Above this size, writes are spilled and are committed by a distributed transaction. */
  private static final long MEMORY_BYTES = 16 << 20;

  private static final long PART_BYTES = 4 << 20;
  private static final int KEY_OVERHEAD_BYTES = 100;
  private static final int PAGE_KEYS = 512;
  private static final Duration SECOND_PHASE_TIMEOUT = Duration.ofHours(6);
  private static final int DELETED = 1;

  /** The first write of the key was an insert, so the commit verifies that it had no value. */
  private static final int NEW = 2;

  private final AsyncClient client;
  private final Supplier<SnapshotReader> committed;

  private final MVStore store;

  /** Each character of a key is one byte. A value starts with a byte of flags. */
  private final MVMap<String, byte[]> writes;

  /** Committed values that were read ahead; null for a missing key. */
  private final Map<Bytes, Bytes> fetched = new HashMap<>();

  /** The last used number of each table whose counter was needed. */
  private final Map<Long, Long> counters = new TreeMap<>();

  private long bytes;
  private long fetchedBytes;

  /**
   * @param committed returns a snapshot with the result of the previous commit
   */
  public PendingWrites(AsyncClient client, Supplier<SnapshotReader> committed) throws IOException {
    this.client = client;
    this.committed = committed;
    Path file = Files.createTempFile("arrowraft-replicate", ".mv");
    this.store =
        new MVStore.Builder()
            .fileName(file.toString())
            .autoCommitDisabled()
            .autoCommitBufferSize(0)
            .open();
    // The store keeps the file open, so its space is released even if the process is killed.
    Files.delete(file);
    store.setRetentionTime(0);
    store.setVersionsToKeep(0);
    this.writes =
        store.openMap(
            "writes",
            new MVMap.Builder<String, byte[]>()
                .keyType(StringDataType.INSTANCE)
                .valueType(ByteArrayDataType.INSTANCE));
  }

  /** Returns whether it is time to commit. */
  public boolean isFull() {
    return bytes >= PART_BYTES;
  }

  private static String text(Bytes key) {
    return new String(key.unsafeArray(), StandardCharsets.ISO_8859_1);
  }

  private static KeyChange change(String key, byte[] write) {
    return new KeyChange(
        (write[0] & DELETED) != 0
            ? KeyChange.Kind.DELETE
            : write[0] == NEW ? KeyChange.Kind.INSERT : KeyChange.Kind.PUT,
        Bytes.wrap(key.getBytes(StandardCharsets.ISO_8859_1)),
        Bytes.wrap(Arrays.copyOfRange(write, 1, write.length)));
  }

  /** Adds a {@code PUT}, a {@code DELETE}, or an {@code INSERT}, which the commit verifies. */
  void write(KeyChange.Kind kind, Bytes key, Bytes value) {
    Limits limits = client.transactions().limits();
    if (key.length() > limits.keyBytesMax() || value.length() > limits.valueBytesMax()) {
      throw new TableException(
          "a row exceeds %d bytes, or a key %d bytes",
          limits.valueBytesMax(), limits.keyBytesMax());
    }
    String text = text(key);
    byte[] write = new byte[1 + value.length()];

    System.arraycopy(value.unsafeArray(), 0, write, 1, value.length());
    byte[] earlier = writes.put(text, write);
    int origin = earlier != null ? earlier[0] & NEW : kind == KeyChange.Kind.INSERT ? NEW : 0;
    write[0] = (byte) (origin | (kind == KeyChange.Kind.DELETE ? DELETED : 0));
    if (earlier != null && kind == KeyChange.Kind.INSERT && (earlier[0] & DELETED) == 0) {
      throw new TableException("two rows have the same key");
    }
    bytes += key.length() + value.length() + KEY_OVERHEAD_BYTES;
    if (store.getUnsavedMemory() > MEMORY_BYTES) {
      store.commit();
    }
  }

  /** Reads keys in one request per region, for the following calls of {@link #get}. */
  void prefetch(Collection<Bytes> keys) {
    if (fetchedBytes > MEMORY_BYTES) {
      fetched.clear();
      fetchedBytes = 0;
    }
    List<Bytes> missing =
        keys.stream()
            .filter(key -> !fetched.containsKey(key) && !writes.containsKey(text(key)))
            .toList();
    Map<Bytes, Bytes> found =
        missing.isEmpty() ? Map.of() : client.awaitRead(committed.get().batchGet(missing));
    for (Bytes key : missing) {
      Bytes value = found.get(key);
      fetched.put(key, value);
      fetchedBytes += key.length() + (value == null ? 0 : value.length()) + KEY_OVERHEAD_BYTES;
    }
  }

  /** Returns null if the key does not exist. */
  Bytes get(Bytes key) {
    byte[] write = writes.get(text(key));
    if (write != null) {
      return (write[0] & DELETED) != 0
          ? null
          : Bytes.wrap(Arrays.copyOfRange(write, 1, write.length));
    } else if (!fetched.containsKey(key)) {
      prefetch(List.of(key));
    }
    return fetched.get(key);
  }

  /** Passes the pages of a range to an action, which may write, until it returns false. */
  void scan(KeyRange range, Predicate<SortedMap<Bytes, Bytes>> action) {
    for (Bytes from = range.start(); !from.equals(range.end()); ) {
      ScanPage stored = client.awaitRead(committed.get().scan(from, range.end(), PAGE_KEYS));
      Bytes to = stored.continuation().orElse(range.end());
      SortedMap<Bytes, Bytes> page = new TreeMap<>();
      stored.pairs().forEach(pair -> page.put(pair.key(), pair.value()));
      Cursor<String, byte[]> own = writes.cursor(text(from));
      for (int count = 0; own.hasNext(); count++) {
        KeyChange change = change(own.next(), own.getValue());
        if (change.key().compareTo(to) >= 0 || count == PAGE_KEYS) {
          to = Collections.min(List.of(to, change.key()));
          break;
        }
        page.compute(
            change.key(),
            (key, old) -> change.kind() == KeyChange.Kind.DELETE ? null : change.value());
      }
      from = action.test(page.headMap(to)) ? to : range.end();
    }
  }

  /** Ensures that a table's counter does not return a number. */
  void useNumber(long tableId, long number) {
    counters.put(tableId, Math.max(lastNumber(tableId), number));
  }

  long lastNumber(long tableId) {
    return counters.computeIfAbsent(
        tableId, id -> client.awaitRead(MetaCounter.last(committed.get(), MetaKeys.rowIds(id))));
  }

  /**
   * Commits the writes with the records, and waits until their locks are released. The writes to
   * tables that no longer have rows are omitted. After a failure, the writes are still pending.
   *
   * @param tables must have the same live tables as the catalog
   */
  public void commit(
      ReplicaCatalog catalog, ReplicationState next, Map<String, ReplicaTable> tables) {
    Set<Long> ids = ReplicaCatalog.ids(tables);
    if (bytes <= MEMORY_BYTES) {
      catalog.commit(
          next,
          tables,
          transaction -> {
            addCounters(transaction);
            addWrites(transaction, writes.cursor(null), ids, Long.MAX_VALUE);
          });
    } else {
      commitInParts(ids, transaction -> catalog.store(transaction, next, tables));
      catalog.stored(next, tables);
    }
    clear();
    client.await(client.transactions().idle(), SECOND_PHASE_TIMEOUT);
  }

  private void addCounters(OptimisticTransaction transaction) {
    counters.forEach(
        (id, last) -> client.await(MetaCounter.skip(transaction, MetaKeys.rowIds(id), last)));
  }

  private void addWrites(
      OptimisticTransaction transaction,
      Cursor<String, byte[]> rest,
      Set<Long> ids,
      long bytesMax) {
    List<KeyChange> changes = new ArrayList<>();
    List<Bytes> absent = new ArrayList<>();
    for (long size = 0; size < bytesMax && rest.hasNext(); ) {
      KeyChange change = change(rest.next(), rest.getValue());
      if (ids.contains(TableKeys.tableIdOf(change.key().unsafeArray()).orElseThrow())) {
        if (rest.getValue()[0] == (NEW | DELETED)) {
          absent.add(change.key());
        } else {
          changes.add(change);
        }
        size += change.key().length() + change.value().length() + KEY_OVERHEAD_BYTES;
      }
    }
    if (!absent.isEmpty()) {
      Set<Bytes> existing = client.awaitRead(committed.get().batchGet(absent)).keySet();
      if (!existing.isEmpty()) {
        throw new InvalidRequestException(
            ErrorCode.KEY_EXISTS,
            "A key that was inserted and deleted existed already.",
            existing.iterator().next());
      }
    }
    client.await(transaction.write(changes));
  }

  private void commitInParts(Set<Long> ids, Consumer<OptimisticTransaction> records) {
    List<KeyRange> ranges = new ArrayList<>(List.of(KeyRange.prefix(MetaKeys.all().unsafeArray())));
    for (long id : new TreeSet<>(ids)) {
      KeyRange table = KeyRange.prefix(TableKeys.tablePrefix(id));
      String first = writes.ceilingKey(text(table.start()));
      if (first != null && first.compareTo(text(table.end())) < 0) {
        ranges.add(table);
      }
    }
    try (ServiceSafePoint hold = client.await(client.imports().hold());
        DistributedTransaction all =
            client.await(client.beginDistributed(client.await(client.timestamp()), 1, ranges))) {
      all.keepAlive();
      try {
        TaskWriteSet set = client.await(all.writeSet(0, 0));
        for (Cursor<String, byte[]> rest = writes.cursor(null); rest.hasNext(); ) {
          OptimisticTransaction part = set.part();
          addWrites(part, rest, ids, PART_BYTES);
          client.await(set.prewrite(part));
        }
        OptimisticTransaction last = set.part();
        addCounters(last);
        records.accept(last);
        client.await(set.prewrite(last));
        client.await(set.finish());
      } catch (ArrowraftException | ReplicationException failure) {
        client.await(all.rollback());
        throw failure;
      }
      client.await(all.commit());
    }
  }

  /** Discards the writes. */
  public void clear() {
    writes.clear();
    fetched.clear();
    counters.clear();
    bytes = 0;
    fetchedBytes = 0;
  }

  @Override
  public void close() {
    store.closeImmediately();
  }
}

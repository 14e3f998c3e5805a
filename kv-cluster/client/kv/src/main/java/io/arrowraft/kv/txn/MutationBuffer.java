package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.keyvalue.KeyValueValidator;
import io.arrowraft.kv.txn.Mutation.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Buffers a transaction's writes until commit: one mutation per key, in key order. While a
 * savepoint exists, each write records the mutation that it replaces in an undo log.
 */
final class MutationBuffer {
  private static final long ENTRY_OVERHEAD_BYTES = 128;

  private final KeyValueValidator rules;
  private final long bytesMax;
  private final TreeMap<Bytes, Mutation> byKey = new TreeMap<>();
  private long bytes;

  /** The valid savepoints, outermost first. */
  private final List<Savepoint> savepoints = new ArrayList<>();

  private final List<Undo> undoLog = new ArrayList<>();
  private long undoBytes;

  /** An entry of the undo log. {@code before} is null if the key had no mutation. */
  private record Undo(Bytes key, Mutation before) {
    int bytes() {
      return before == null ? key.length() : before.bytes();
    }
  }

  MutationBuffer(KeyValueValidator rules, long bytesMax) {
    this.rules = rules;
    this.bytesMax = bytesMax;
  }

  void put(Bytes key, Bytes value) {
    Mutation before = byKey.get(key);
    boolean mustNotExist =
        before != null && (before.kind() == Kind.INSERT || before.kind() == Kind.CHECK_NOT_EXISTS);
    boolean waits = before != null && before.kind() == Kind.TAKE;
    add(mustNotExist ? Kind.INSERT : waits ? Kind.TAKE : Kind.PUT, key, value);
  }

  void insert(Bytes key, Bytes value) {
    Mutation before = byKey.get(key);
    if (before != null && before.storesValue()) {
      throw writtenBefore(key);
    }
    // If this transaction has deleted the key, no existence check is needed.
    add(before != null && before.kind() == Kind.DELETE ? Kind.PUT : Kind.INSERT, key, value);
  }

  /**
   * Stores a value under an existing key that the transaction must also delete, either before or
   * after this call.
   */
  void take(Bytes key, Bytes value) {
    Mutation before = byKey.get(key);
    if (before != null && before.storesValue()) {
      throw writtenBefore(key);
    }
    add(before != null && before.kind() == Kind.DELETE ? Kind.PUT : Kind.TAKE, key, value);
  }

  static InvalidRequestException writtenBefore(Bytes key) {
    return new InvalidRequestException(
        ErrorCode.KEY_EXISTS, "Key " + key + " was already written by this transaction", key);
  }

  void delete(Bytes key) {
    Mutation before = byKey.get(key);
    if (before != null && before.kind() == Kind.TAKE) {
      add(Kind.PUT, key, before.value());
      return;
    }
    boolean mustNotExist =
        before != null && (before.kind() == Kind.INSERT || before.kind() == Kind.CHECK_NOT_EXISTS);
    add(mustNotExist ? Kind.CHECK_NOT_EXISTS : Kind.DELETE, key, Bytes.EMPTY);
  }

  /** Marks a key as locked. A rollback to a savepoint does not remove the mark. */
  void lock(Bytes key) {
    if (!byKey.containsKey(key)) {
      set(key, checked(Kind.LOCK, key, Bytes.EMPTY));
    }
  }

  /** Makes reads return {@code value} without writing it, unless the key has been written. */
  void unchanged(Bytes key, Bytes value) {
    if (!byKey.containsKey(key)) {
      add(Kind.UNCHANGED, key, value);
    }
  }

  private void add(Kind kind, Bytes key, Bytes value) {
    Mutation mutation = checked(kind, key, value);
    if (!savepoints.isEmpty()) {
      Undo undo = new Undo(key, byKey.get(key));
      if (undoBytes + undo.bytes() > bytesMax) {
        throw new InvalidRequestException(
            ErrorCode.TRANSACTION_TOO_LARGE,
            "The values that are kept for the transaction's savepoints would exceed the limit of "
                + bytesMax
                + " bytes. Release the savepoints that are no longer needed.");
      }
      undoLog.add(undo);
      undoBytes += undo.bytes();
    }
    set(key, mutation);
  }

  private Mutation checked(Kind kind, Bytes key, Bytes value) {
    Mutation mutation = new Mutation(kind, rules.key(key), rules.value(value));
    long after = bytes + mutation.bytes() - bytesOf(byKey.get(key));
    if (after > bytesMax) {
      throw new InvalidRequestException(
          ErrorCode.TRANSACTION_TOO_LARGE,
          "The write would increase the transaction size to "
              + after
              + " bytes, which exceeds the limit of "
              + bytesMax
              + " bytes");
    }
    return mutation;
  }

  /** Replaces the mutation of a key; null removes it. */
  private void set(Bytes key, Mutation mutation) {
    Mutation before = mutation == null ? byKey.remove(key) : byKey.put(key, mutation);
    bytes += bytesOf(mutation) - bytesOf(before);
  }

  private static int bytesOf(Mutation mutation) {
    return mutation == null ? 0 : mutation.bytes();
  }

  /** Runs a group of writes atomically: if one is rejected, all are undone. */
  void atomically(Runnable writes) {
    Savepoint before = savepoint();
    try {
      writes.run();
    } catch (RuntimeException failure) {
      rollbackTo(before);
      throw failure;
    } finally {
      release(before);
    }
  }

  /**
   * Returns the buffered put or delete that determines a read of the key, or empty if the store
   * must be read.
   */
  Optional<Mutation> bufferedWrite(Bytes key) {
    return Optional.ofNullable(byKey.get(key)).filter(Mutation::decidesReads);
  }

  /** Returns whether there is a mutation of any kind for a key. */
  boolean contains(Bytes key) {
    return byKey.containsKey(key);
  }

  /** Returns a copy of the mutations in a range. */
  SortedMap<Bytes, Mutation> copyOf(Bytes start, Bytes end) {
    return new TreeMap<>(
        end.isEmpty() ? byKey.tailMap(start) : byKey.subMap(start, true, end, false));
  }

  /** See {@link TransactionalReader#bufferedWrites}. */
  List<KeyChange> writesIn(KeyRange range) {
    return copyOf(range.start(), range.end()).values().stream()
        .filter(Mutation::decidesReads)
        .map(
            each ->
                new KeyChange(
                    each.storesValue() ? KeyChange.Kind.PUT : KeyChange.Kind.DELETE,
                    each.key(),
                    each.value()))
        .toList();
  }

  Savepoint savepoint() {
    Savepoint savepoint = new Savepoint(savepoints.size(), undoLog.size());
    savepoints.add(savepoint);
    return savepoint;
  }

  void rollbackTo(Savepoint savepoint) {
    requireValid(savepoint);
    savepoints.subList(savepoint.depth() + 1, savepoints.size()).clear();
    while (undoLog.size() > savepoint.position()) {
      Undo undo = undoLog.remove(undoLog.size() - 1);
      undoBytes -= undo.bytes();
      set(undo.key(), undo.before());
    }
  }

  void release(Savepoint savepoint) {
    requireValid(savepoint);
    savepoints.subList(savepoint.depth(), savepoints.size()).clear();
    if (savepoints.isEmpty()) {
      undoLog.clear();
      undoBytes = 0;
    }
  }

  private void requireValid(Savepoint savepoint) {
    if (savepoint.depth() >= savepoints.size()
        || !savepoint.equals(savepoints.get(savepoint.depth()))) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "The savepoint belongs to another transaction or is no longer valid. Releasing a savepoint,"
              + " or rolling back to an earlier one, invalidates it.");
    }
  }

  /** Returns the mutations to commit, in key order. */
  List<Mutation> mutations() {
    return byKey.values().stream().filter(each -> each.kind() != Kind.UNCHANGED).toList();
  }

  /** Returns a key passed to {@link #take} that has not been deleted, or empty if there is none. */
  Optional<Bytes> notDeleted() {
    return byKey.values().stream()
        .filter(mutation -> mutation.kind() == Kind.TAKE)
        .map(Mutation::key)
        .findFirst();
  }

  boolean isEmpty() {
    return byKey.isEmpty();
  }

  long bytes() {
    return bytes;
  }

  /** Estimates the heap that the mutations and the undo log occupy. */
  long retainedBytes() {
    return bytes + undoBytes + ENTRY_OVERHEAD_BYTES * (byKey.size() + undoLog.size());
  }
}

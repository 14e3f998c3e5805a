package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.txn.Mutation.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Handles keys of a distributed transaction that one task deletes and another task writes, for
 * example when two rows swap their values in a unique column. Tasks do not coordinate, so the
 * writing task only saves its write in an internal record of the transaction. After all write sets
 * have finished, the committing process verifies that the keys were deleted and applies these
 * deferred writes.
 *
 * <pre>
 * before   b=1
 * task 0   deletes b
 * task 1   defers b=2       stored in its record 0
 * commit   verifies that b is deleted, puts b=2, removes the record, commits
 * </pre>
 *
 * <p>All steps are idempotent and may be repeated by another process. Confined to the client's
 * event loop.
 */
final class DeferredKeyWrites {
  private static final int VERSION = 1;
  private static final int RECORD_BYTES_MAX = 1 << 20;

  private final FlushedWrites writes;

  DeferredKeyWrites(FlushedWrites writes) {
    this.writes = writes;
  }

  /** Encodes a write set's deferred writes into records of limited size. */
  static List<Bytes> encode(List<Mutation> deferred) {
    List<Bytes> records = new ArrayList<>();
    int from = 0;
    while (from < deferred.size()) {
      int to = from;
      for (int bytes = 0; to < deferred.size() && bytes < RECORD_BYTES_MAX; to++) {
        bytes += deferred.get(to).bytes();
      }
      records.add(record(deferred.subList(from, to)));
      from = to;
    }
    return records;
  }

  /**
   * Encodes one record: a version byte, the number of writes, and a length-prefixed key and value
   * for each.
   */
  private static Bytes record(List<Mutation> deferred) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(VERSION);
      out.writeInt(deferred.size());
      for (Mutation mutation : deferred) {
        out.writeInt(mutation.key().length());
        out.write(mutation.key().unsafeArray());
        out.writeInt(mutation.value().length());
        out.write(mutation.value().unsafeArray());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Bytes.wrap(bytes.toByteArray());
  }

  private static List<Mutation> decode(Bytes record) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(record.unsafeArray()))) {
      int version = in.readUnsignedByte();
      if (version != VERSION) {
        throw new InvalidRequestException(
            ErrorCode.CORRUPT_DATA,
            "A deferred-write record has unsupported format version " + version);
      }
      int count = in.readInt();
      List<Mutation> deferred = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        Bytes key = Bytes.wrap(in.readNBytes(in.readInt()));
        deferred.add(new Mutation(Kind.INSERT, key, Bytes.wrap(in.readNBytes(in.readInt()))));
      }
      return deferred;
    } catch (IOException e) {
      throw new InvalidRequestException(
          ErrorCode.CORRUPT_DATA, "A deferred-write record is truncated", e);
    }
  }

  static InvalidRequestException notDeleted(Bytes key) {
    return new InvalidRequestException(ErrorCode.KEY_EXISTS, "Key " + key + " already exists", key);
  }

  /**
   * Applies the deferred writes of the given write sets. Fails with {@link ErrorCode#KEY_EXISTS} if
   * a key was not deleted.
   */
  CompletableFuture<Void> apply(List<Integer> writeSets) {
    CompletableFuture<Void> applied = CompletableFuture.completedFuture(null);
    for (int writeSet : writeSets) {
      applied = applied.thenCompose(before -> apply(writeSet, 0));
    }
    return applied;
  }

  private CompletableFuture<Void> apply(int writeSet, int index) {
    Bytes key = writes.state().taken(writeSet, index);
    return step(0, backoff -> writes.read(List.of(key), backoff))
        .thenCompose(
            found -> {
              Bytes record = found.get(key);
              if (record == null) {
                return remove(writeSet, index);
              }
              // An empty record was already removed by an earlier commit attempt that did not
              // finish.
              return (record.isEmpty()
                      ? CompletableFuture.<Void>completedFuture(null)
                      : write(writeSet, index, decode(record)))
                  .thenCompose(written -> apply(writeSet, index + 1));
            });
  }

  private CompletableFuture<Void> write(int writeSet, int index, List<Mutation> deferred) {
    List<Bytes> keys = deferred.stream().map(Mutation::key).toList();
    long bytes = deferred.stream().mapToLong(Mutation::bytes).sum();
    return step(
        bytes,
        backoff ->
            writes
                .read(keys, backoff)
                .thenCompose(
                    found -> {
                      requireWritten(keys, found);
                      return writes.flush(
                          deferred,
                          DistributedState.closingGeneration(writeSet, index + 1),
                          backoff);
                    }));
  }

  /**
   * Rejects keys that the transaction has not written. A key that no write set deleted has either
   * no write or a lock-only write.
   */
  private static void requireWritten(List<Bytes> keys, Map<Bytes, Bytes> found) {
    for (Bytes key : keys) {
      if (!found.containsKey(key)) {
        throw notDeleted(key);
      }
    }
  }

  /**
   * Removes the records that hold a task's deferred writes. Record 0 is removed last, because its
   * presence signals that work remains.
   */
  private CompletableFuture<Void> remove(int writeSet, int count) {
    List<Mutation> others = new ArrayList<>();
    for (int index = 1; index < count; index++) {
      others.add(new Mutation(Kind.DELETE, writes.state().taken(writeSet, index), Bytes.EMPTY));
    }
    Mutation first = new Mutation(Kind.DELETE, writes.state().taken(writeSet, 0), Bytes.EMPTY);
    long generation = DistributedState.generation(writeSet, Integer.MAX_VALUE);
    return step(0, backoff -> writes.flush(others, generation, backoff))
        .thenCompose(
            removed -> step(0, backoff -> writes.flush(List.of(first), generation, backoff)));
  }

  private <T> CompletableFuture<T> step(long bytes, Function<Backoff, CompletableFuture<T>> body) {
    return writes.calls().batchWrite(bytes, body);
  }
}

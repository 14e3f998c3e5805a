package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.txn.Mutation.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The log of a task's write set: it records the attempts that have written the write set and the
 * keys that each was about to lock. The entries are uncommitted writes of the transaction and never
 * become visible to other transactions. An append succeeds only directly after the last entry that
 * its writer has seen, so only the most recent appender can continue. For example:
 *
 * <pre>
 * 0  attempt 7 begins
 * 1  attempt 7 is about to lock a, b, c
 * 2  attempt 9 begins          attempt 7 can no longer append or lock more keys
 * 3  attempt 9 is about to lock a, d
 * 4  attempt 9 has finished    no attempt can append after this
 * </pre>
 *
 * <p>Confined to the client's event loop.
 */
record WriteSetLog(FlushedWrites writes, int writeSet) {
  private static final long FIRST = 1;
  private static final long FINAL = 2;

  /** The result of an append. */
  enum Tail {
    APPENDED,
    /** Another attempt has already appended at this index. */
    TAKEN,
    /** The write set is complete, or is being closed. */
    FINISHED
  }

  CompletableFuture<Tail> append(int index, WriteSetLogEntry entry, Backoff backoff) {
    Bytes key = writes.state().entry(writeSet, index);
    Bytes value = entry.encode();
    return writes
        .flush(List.of(new Mutation(Kind.PUT, key, value)), FIRST, backoff)
        .thenCompose(flushed -> writes.read(List.of(key), backoff))
        .thenApply(
            found -> {
              Bytes stored = found.get(key);
              if (stored == null) {
                throw new InvalidRequestException(
                    ErrorCode.TRANSACTION_FINISHED,
                    "Distributed transaction "
                        + writes.state().startTs()
                        + " has already been committed or rolled back");
              }
              if (stored.equals(value)) {
                return Tail.APPENDED;
              }
              return isEnd(key, stored) ? Tail.FINISHED : Tail.TAKEN;
            });
  }

  private static boolean isEnd(Bytes key, Bytes stored) {
    return stored.isEmpty()
        || WriteSetLogEntry.decode(key, stored).kind() == WriteSetLogEntry.Kind.FINISHED;
  }

  /** Returns the keys listed in an entry. */
  CompletableFuture<List<Bytes>> keysAt(int index, Backoff backoff) {
    Bytes key = writes.state().entry(writeSet, index);
    return writes
        .read(List.of(key), backoff)
        .thenApply(
            found -> {
              Bytes stored = found.getOrDefault(key, Bytes.EMPTY);
              return stored.isEmpty() ? List.of() : WriteSetLogEntry.decode(key, stored).keys();
            });
  }

  /**
   * Closes the log after its last entry. Deletes all entries so that none remains after the commit,
   * and then marks the write set as complete.
   *
   * @param last index of the last entry
   * @param markers the input digest keys listed in the last entry; they are written first, because
   *     deleting the entry would lose them
   */
  CompletableFuture<Void> close(int last, List<Bytes> markers, Backoff backoff) {
    List<Mutation> entries = new ArrayList<>();
    for (int index = 0; index <= last; index++) {
      entries.add(deletion(writes.state().entry(writeSet, index)));
    }
    return writes
        .flush(markers.stream().map(WriteSetLog::deletion).toList(), FIRST, backoff)
        .thenCompose(marked -> writes.flush(entries, FINAL, backoff))
        .thenCompose(
            emptied ->
                writes.flush(List.of(deletion(writes.state().finished(writeSet))), FIRST, backoff));
  }

  /**
   * Closes the log on behalf of an attempt that finished but may have died before closing it.
   *
   * @param index index of an existing entry
   */
  CompletableFuture<Void> closeFrom(int index, Backoff backoff) {
    Bytes next = writes.state().entry(writeSet, index + 1);
    return writes
        .read(List.of(next), backoff)
        .thenCompose(
            found ->
                found.containsKey(next)
                    ? closeFrom(index + 1, backoff)
                    : keysAt(index, backoff)
                        .thenCompose(markers -> close(index, markers, backoff)));
  }

  private static Mutation deletion(Bytes key) {
    return new Mutation(Kind.DELETE, key, Bytes.EMPTY);
  }
}

package io.arrowraft.client.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.retry.Backoff;
import io.arrowraft.client.txn.Mutation.Kind;
import io.arrowraft.keys.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The log of a share: which attempts have written it, and which keys each was about to lock. Its
 * entries are writes of the transaction itself that take effect for nobody else. An entry is
 * appended behind all that its writer has seen, or not at all, so that whoever appends is the only
 * one to go on. For example:
 *
 * <pre>
 * 0  attempt 7 begins
 * 1  attempt 7 is about to lock a, b, c
 * 2  attempt 9 begins          from here on attempt 7 appends nothing, and so locks no other key
 * 3  attempt 9 is about to lock a, d
 * 4  attempt 9 has finished    from here on nobody appends anything
 * </pre>
 *
 * <p>Confined to the client's loop.
 */
record ShareLog(FlushedWrites writes, int share) {
  private static final long FIRST = 1;
  private static final long FINAL = 2;

  /** What an attempt finds where it wants to append. */
  enum Tail {
    APPENDED,
    /** Somebody else has gone on. */
    TAKEN,
    /** The share is whole, or about to be. */
    FINISHED
  }

  CompletableFuture<Tail> append(int index, ShareEntry entry, Backoff backoff) {
    Bytes key = writes.state().entry(share, index);
    Bytes value = entry.encode();
    return writes
        .flush(List.of(new Mutation(Kind.PUT, key, value)), FIRST, backoff)
        .thenCompose(flushed -> writes.read(List.of(key), backoff))
        .thenApply(
            found -> {
              Bytes there = found.get(key);
              if (there == null) {
                throw new InvalidRequestException(
                    ErrorCode.TRANSACTION_FINISHED,
                    "distributed transaction "
                        + writes.state().startTs()
                        + " has been committed or rolled back");
              }
              if (there.equals(value)) {
                return Tail.APPENDED;
              }
              return isEnd(key, there) ? Tail.FINISHED : Tail.TAKEN;
            });
  }

  private static boolean isEnd(Bytes key, Bytes there) {
    return there.isEmpty() || ShareEntry.decode(key, there).kind() == ShareEntry.Kind.FINISHED;
  }

  /** The keys that an entry speaks of. */
  CompletableFuture<List<Bytes>> keysAt(int index, Backoff backoff) {
    Bytes key = writes.state().entry(share, index);
    return writes
        .read(List.of(key), backoff)
        .thenApply(
            found -> {
              Bytes there = found.getOrDefault(key, Bytes.EMPTY);
              return there.isEmpty() ? List.of() : ShareEntry.decode(key, there).keys();
            });
  }

  /**
   * After the last entry: empties the log, so that nothing of it stays behind the commit, and then
   * says that the share is whole.
   *
   * @param last index of the last entry
   * @param markers the keys of the last entry; written first, because emptying the log loses them
   */
  CompletableFuture<Void> close(int last, List<Bytes> markers, Backoff backoff) {
    List<Mutation> entries = new ArrayList<>();
    for (int index = 0; index <= last; index++) {
      entries.add(deletion(writes.state().entry(share, index)));
    }
    return writes
        .flush(markers.stream().map(ShareLog::deletion).toList(), FIRST, backoff)
        .thenCompose(marked -> writes.flush(entries, FINAL, backoff))
        .thenCompose(
            emptied ->
                writes.flush(List.of(deletion(writes.state().finished(share))), FIRST, backoff));
  }

  /**
   * Closes the log for an attempt that has finished and may have died before it did so itself.
   *
   * @param index of an entry that is there
   */
  CompletableFuture<Void> closeFrom(int index, Backoff backoff) {
    Bytes next = writes.state().entry(share, index + 1);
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

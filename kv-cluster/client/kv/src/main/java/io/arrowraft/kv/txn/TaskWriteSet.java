package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.txn.Mutation.Kind;
import io.arrowraft.runtime.Async;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * One attempt to write the write set of one task of a distributed transaction. The attempt may run
 * in any process. Writes are buffered and sent in parts, so a write set may be larger than memory.
 * They become part of the transaction when {@link #finish} succeeds. Until then a later attempt may
 * take over the write set; afterwards all other attempts find it complete. Not thread-safe.
 */
public final class TaskWriteSet {
  /** Maximum total size of the keys in one log entry. */
  private static final int KEY_BYTES_MAX = 1 << 20;

  private final Transactions transactions;
  private final FlushedWrites writes;
  private final WriteSetLog log;
  private final long attempt;

  // Accessed only on the event loop.
  private int next;
  private boolean finished;
  private final Set<Bytes> recordedGuards = new HashSet<>();

  private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
  private int takenRecords;

  private TaskWriteSet(
      Transactions transactions, FlushedWrites writes, int writeSet, long attempt) {
    this.transactions = transactions;
    this.writes = writes;
    this.log = new WriteSetLog(writes, writeSet);
    this.attempt = attempt;
  }

  static CompletableFuture<TaskWriteSet> begin(
      Transactions transactions, FlushedWrites writes, int writeSet, long attempt) {
    TaskWriteSet begun = new TaskWriteSet(transactions, writes, writeSet, attempt);
    return begun.begin().thenApply(done -> begun);
  }

  private CompletableFuture<Void> begin() {
    return step(
            0,
            backoff ->
                log.append(
                        next, new WriteSetLogEntry(WriteSetLogEntry.Kind.BEGIN, attempt), backoff)
                    .thenCompose(tail -> begun(tail, backoff)))
        .thenCompose(
            tail ->
                tail == WriteSetLog.Tail.TAKEN ? begin() : CompletableFuture.completedFuture(null));
  }

  private CompletableFuture<WriteSetLog.Tail> begun(WriteSetLog.Tail tail, Backoff backoff) {
    int here = next++;
    return switch (tail) {
      case TAKEN -> CompletableFuture.completedFuture(tail);
      case FINISHED -> {
        finished = true;
        yield log.closeFrom(here, backoff).thenApply(closed -> tail);
      }
      case APPENDED -> undo(0, here).thenApply(undone -> tail);
    };
  }

  /**
   * Undoes the writes of earlier task attempts by overwriting them with lock-only mutations.
   * Delayed writes from those attempts have no effect either, because the keys are then locked with
   * a higher flush generation.
   */
  private CompletableFuture<Void> undo(int index, int end) {
    if (index == end) {
      return CompletableFuture.completedFuture(null);
    }
    return step(
            KEY_BYTES_MAX,
            backoff ->
                log.keysAt(index, backoff)
                    .thenCompose(
                        keys ->
                            writes.flush(
                                keys.stream()
                                    .map(key -> new Mutation(Kind.LOCK, key, Bytes.EMPTY))
                                    .toList(),
                                generation(end),
                                backoff)))
        .thenCompose(undone -> undo(index + 1, end));
  }

  /**
   * Returns the flush generation for the writes of the log entry at {@code index}. Generations
   * increase with the index, so later writes overwrite earlier ones.
   */
  private long generation(int index) {
    return DistributedState.generation(log.writeSet(), index + 1);
  }

  private <T> CompletableFuture<T> step(long bytes, Function<Backoff, CompletableFuture<T>> body) {
    return transactions.calls().batchWrite(bytes, body);
  }

  /**
   * Returns whether the write set is already complete, for example through an earlier attempt, so
   * that nothing needs to be written.
   */
  public boolean isFinished() {
    return finished;
  }

  /**
   * Creates a buffer for some of the write set's writes. It reads at the transaction's start
   * timestamp and sees its own writes, but not those of other parts. Table operations accept it
   * like any other transaction.
   */
  public OptimisticTransaction part() {
    return OptimisticTransaction.part(
        transactions, writes.shape(), new Timestamp(writes.state().startTs()), writes.age());
  }

  /**
   * Sends the writes of a part to the stores, where they remain invisible until the transaction
   * commits. Parts are sent sequentially.
   *
   * @param part a buffer from {@link #part()}, which cannot be used afterwards; its keys must not
   *     be written by any other part
   * @return a future that fails with {@link ErrorCode#SHARE_TAKEN_OVER} if a later attempt has
   *     begun, or with {@link io.arrowraft.client.error.TransactionAbortedException} if the
   *     transaction lost a conflict or was rolled back. In both cases this attempt cannot continue
   */
  public CompletableFuture<Void> prewrite(OptimisticTransaction part) {
    List<Mutation> handedOver = part.handOver(new Timestamp(writes.state().startTs()));
    handedOver.forEach(mutation -> writes.state().requireInside(mutation.key()));
    List<Mutation> mutations = separateReusedKeys(handedOver);
    CompletableFuture<Void> prewritten =
        sequentially(
            () ->
                prewrite(mutations, 0)
                    .thenCompose(locked -> verify(part.checks()))
                    .thenCompose(verified -> requireFences(part.fences()))
                    .thenCompose(checked -> recordGuards(part.fences()))
                    .exceptionallyCompose(
                        failure -> unlessSuperseded(part.fences().explain(Async.cause(failure)))));
    // After a failure this attempt cannot finish, so none of its writes can commit.
    return prewritten.whenComplete((done, failure) -> part.fences().release());
  }

  /**
   * Returns the mutations to prewrite. Writes to keys that another task deletes are replaced with
   * deferred-write records, which are applied at commit.
   */
  private synchronized List<Mutation> separateReusedKeys(List<Mutation> mutations) {
    List<Mutation> taken = mutations.stream().filter(each -> each.kind() == Kind.TAKE).toList();
    if (taken.isEmpty()) {
      return mutations;
    }
    List<Mutation> apart = new ArrayList<>();
    mutations.stream().filter(each -> each.kind() != Kind.TAKE).forEach(apart::add);
    for (Bytes record : DeferredKeyWrites.encode(taken)) {
      Bytes key = writes.state().taken(log.writeSet(), takenRecords++);
      apart.add(new Mutation(Kind.PUT, key, record));
    }
    apart.sort(Comparator.comparing(Mutation::key));
    return apart;
  }

  /**
   * Checks whether a duplicate key error was caused by a later attempt's write, and if so reports
   * the takeover instead.
   */
  private CompletableFuture<Void> unlessSuperseded(Throwable failure) {
    return isKeyExists(failure)
        ? step(
                0,
                backoff ->
                    append(new WriteSetLogEntry(WriteSetLogEntry.Kind.KEYS, attempt), backoff))
            .thenCompose(
                index ->
                    finished
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure))
        : CompletableFuture.failedFuture(failure);
  }

  private static boolean isKeyExists(Throwable failure) {
    return failure instanceof InvalidRequestException rejected
        && rejected.code() == ErrorCode.KEY_EXISTS;
  }

  private synchronized CompletableFuture<Void> sequentially(
      Supplier<CompletableFuture<Void>> work) {
    last = last.thenCompose(before -> work.get());
    return last;
  }

  private CompletableFuture<Void> prewrite(List<Mutation> mutations, int from) {
    if (from == mutations.size() || finished) {
      return CompletableFuture.completedFuture(null);
    }
    List<Mutation> batch = new ArrayList<>();
    List<Bytes> keys = new ArrayList<>();
    long bytes = 0;
    long keyBytes = 0;
    for (int i = from; i < mutations.size() && keyBytes < KEY_BYTES_MAX; i++) {
      Mutation mutation = mutations.get(i);
      batch.add(mutation);
      bytes += mutation.bytes();
      keyBytes += mutation.key().length();
      if (mutation.leavesLock()) {
        keys.add(mutation.key());
      }
    }
    return step(
            bytes + keyBytes,
            backoff ->
                append(new WriteSetLogEntry(WriteSetLogEntry.Kind.KEYS, attempt, keys), backoff)
                    .thenCompose(
                        index ->
                            finished
                                ? CompletableFuture.completedFuture(null)
                                : flush(batch, index, backoff)))
        .thenCompose(flushed -> prewrite(mutations, from + batch.size()));
  }

  /**
   * Sends a batch of mutations to the stores. Lock-only mutations use the flush generation of the
   * first log entry, which is lower than that of any put or delete. With the batch's own
   * generation, they would undo an earlier write to the same key.
   */
  private CompletableFuture<Void> flush(List<Mutation> batch, int index, Backoff backoff) {
    Map<Boolean, List<Mutation>> byIsLock =
        batch.stream().collect(Collectors.partitioningBy(each -> each.kind() == Kind.LOCK));
    return writes
        .flush(byIsLock.get(false), generation(index), backoff)
        .thenCompose(changed -> writes.flush(byIsLock.get(true), generation(0), backoff));
  }

  /**
   * Appends a log entry and returns its index. The index is meaningless if another attempt has
   * finished.
   */
  private CompletableFuture<Integer> append(WriteSetLogEntry entry, Backoff backoff) {
    int here = next;
    return log.append(here, entry, backoff)
        .thenApply(
            tail -> {
              if (tail == WriteSetLog.Tail.TAKEN) {
                throw new InvalidRequestException(
                    ErrorCode.SHARE_TAKEN_OVER,
                    "Attempt "
                        + attempt
                        + " of task "
                        + log.writeSet()
                        + " was superseded by a later attempt");
              }
              finished = tail == WriteSetLog.Tail.FINISHED;
              next = here + 1;
              return here;
            });
  }

  /**
   * Checks that the commit fences, such as schema leases, still hold. Called after the locks are in
   * place, so any later schema change waits for those locks to be resolved.
   */
  private CompletableFuture<Void> requireFences(Fences fences) {
    return fences.newestCommitTs() == Long.MAX_VALUE
        ? CompletableFuture.completedFuture(null)
        : step(0, backoff -> transactions.calls().timestamp(backoff).thenCompose(fences::permit));
  }

  private CompletableFuture<Void> verify(CommitChecks checks) {
    return checks.isEmpty() || finished
        ? CompletableFuture.completedFuture(null)
        : step(0, checks::verify);
  }

  private CompletableFuture<Void> recordGuards(Fences fences) {
    List<Bytes> guards = fences.guards().stream().filter(recordedGuards::add).toList();
    return guards.isEmpty() || finished
        ? CompletableFuture.completedFuture(null)
        : step(0, backoff -> new CommitGuards(writes).record(guards, backoff));
  }

  /**
   * Marks the write set as complete. No other attempt can change it afterwards.
   *
   * @return a future that fails in the same cases as {@link #prewrite}
   */
  public CompletableFuture<Void> finish() {
    return finish(List.of());
  }

  /**
   * Same as {@link #finish()}, for attempts whose input may differ. If another attempt has finished
   * first, this one succeeds only if both had the same input. The committed writes therefore match
   * the input of every attempt that reported success.
   *
   * @param inputDigest a checksum of the input of this attempt
   * @return a future that fails with {@link ErrorCode#TRANSACTION_ABORTED} if the inputs differ
   */
  public CompletableFuture<Void> finish(long inputDigest) {
    return finish(List.of(writes.state().digest(log.writeSet(), inputDigest)));
  }

  private CompletableFuture<Void> finish(List<Bytes> markers) {
    return sequentially(() -> step(0, backoff -> finish(markers, backoff)));
  }

  private CompletableFuture<Void> finish(List<Bytes> markers, Backoff backoff) {
    if (finished) {
      // The attempt that finished may have died before it closed the log.
      return log.closeFrom(next - 1, backoff)
          .thenCompose(closed -> writes.read(markers, backoff))
          .thenAccept(found -> requireSameInput(found.size() == markers.size()));
    }
    return append(new WriteSetLogEntry(WriteSetLogEntry.Kind.FINISHED, attempt, markers), backoff)
        .thenCompose(
            index -> {
              if (finished) {
                return finish(markers, backoff);
              }
              finished = true;
              return log.close(index, markers, backoff);
            });
  }

  private void requireSameInput(boolean same) {
    if (!same) {
      throw new TransactionAbortedException(
          ErrorCode.TRANSACTION_ABORTED,
          "Another attempt of task %d finished with different rows than attempt %d. The input is not deterministic; persist it before writing it."
              .formatted(log.writeSet(), attempt));
    }
  }

  /**
   * Undoes the writes of an attempt that will not finish, and ends the attempt. This is optional,
   * because the next attempt undoes them too. Until then, however, the writes would make another
   * task that writes the same rows fail with {@link ErrorCode#KEY_EXISTS}.
   *
   * @return a future for the undo. Nothing is undone if the attempt has finished, was taken over,
   *     or failed for a reason that would probably make the undo fail as well
   */
  public synchronized CompletableFuture<Void> abandon() {
    CompletableFuture<Void> undone =
        last.handle((done, failure) -> failure == null || isKeyExists(Async.cause(failure)))
            .thenCompose(usable -> usable ? undoAll() : CompletableFuture.completedFuture(null));
    last =
        CompletableFuture.failedFuture(
            new InvalidRequestException(
                ErrorCode.TRANSACTION_FINISHED,
                "Attempt " + attempt + " of task " + log.writeSet() + " was abandoned"));
    return undone;
  }

  private CompletableFuture<Void> undoAll() {
    return step(
            0,
            backoff ->
                finished
                    ? CompletableFuture.completedFuture(WriteSetLog.Tail.FINISHED)
                    : log.append(
                        next, new WriteSetLogEntry(WriteSetLogEntry.Kind.BEGIN, attempt), backoff))
        .thenCompose(
            tail ->
                tail == WriteSetLog.Tail.APPENDED
                    ? undo(0, next)
                    : CompletableFuture.completedFuture(null));
  }
}

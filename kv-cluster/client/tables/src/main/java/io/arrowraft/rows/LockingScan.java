package io.arrowraft.rows;

import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.rows.RangePage.Found;
import io.arrowraft.runtime.Async;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Reads and locks the first rows of a range, like {@code SELECT ... LIMIT n FOR UPDATE}.
 *
 * <p>Each round of its {@link LockingRead} reads the range at a new statement timestamp. The result
 * is therefore the content of the range at one timestamp, without the rows that were skipped.
 */
final class LockingScan {

  private static final int PAGE_MAX = 1024;

  private final TableHandle table;
  private final WritableTransaction transaction;
  private final RowQuery query;
  private final Predicate<Row> filter;
  private final int limit;
  private final LockWaitPolicy wait;
  private final LockingRead locks;

  LockingScan(
      TableHandle table,
      WritableTransaction transaction,
      RowQuery query,
      Predicate<Row> filter,
      int limit,
      LockWaitPolicy wait) {
    if (limit < 1) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT, "The limit of a scan must be at least 1, but was " + limit);
    }
    this.table = table;
    this.transaction = transaction;
    this.query = query;
    this.filter = filter;
    this.limit = limit;
    this.wait = wait;
    this.locks = new LockingRead(transaction);
  }

  CompletableFuture<RowPage> run() {
    // Locks nothing, but rejects a policy that the transaction does not support.
    return transaction
        .batchGetForUpdate(List.of(), wait)
        .thenCompose(none -> locks.run(this::round));
  }

  private CompletableFuture<Optional<RowPage>> round() {
    return transaction
        .latest()
        .thenCompose(reader -> table.reading(reader, view -> new Round(view, reader).run()));
  }

  private record Candidate(Found found, StoredRow row) {}

  /** One pass over the range. */
  private final class Round {
    private final TableView view;
    private final RowCodec codec;
    private final TransactionalReader reader;
    private final Deque<Candidate> unlocked = new ArrayDeque<>();
    private final List<StoredRow> locked = new ArrayList<>();
    private final CompletableFuture<Optional<RowPage>> result = new CompletableFuture<>();
    private Optional<Bytes> continuation = query.continuation();
    private int pageSize = Math.min(limit, PAGE_MAX);
    private boolean exhausted;
    private long bytes;
    private Bytes lastPosition;

    Round(TableView view, TransactionalReader reader) {
      this.view = view;
      this.codec = view.codec();
      this.reader = reader;
    }

    CompletableFuture<Optional<RowPage>> run() {
      advance();
      return result;
    }

    private void advance() {
      try {
        while (locked.size() < limit && !(exhausted && unlocked.isEmpty())) {
          CompletableFuture<Void> step = unlocked.isEmpty() ? read() : lock();
          if (!step.isDone()) {
            step.thenRun(this::advance).exceptionally(this::fail);
            return;
          }
          step.join();
        }
        result.complete(Optional.of(new RowPage(locked, rest())));
      } catch (RuntimeException failure) {
        fail(failure);
      }
    }

    private Void fail(Throwable failure) {
      result.completeExceptionally(Async.cause(failure));
      return null;
    }

    private CompletableFuture<Void> read() {
      return table
          .page(view, reader, query.continuedAt(continuation), pageSize)
          .thenAccept(
              page -> {
                for (Found found : page.rows()) {
                  StoredRow row = found.decode(codec);
                  if (filter.test(row.row())) {
                    unlocked.add(new Candidate(found, row));
                  }
                }
                continuation = page.continuation();
                exhausted = continuation.isEmpty();
                // Rows were filtered out or skipped, or else no further page is needed.
                pageSize = Math.min(2 * pageSize, PAGE_MAX);
              });
    }

    /** Locks no more rows than the limit still allows. */
    private CompletableFuture<Void> lock() {
      List<Candidate> batch = new ArrayList<>();
      while (!unlocked.isEmpty() && locked.size() + batch.size() < limit) {
        batch.add(unlocked.remove());
      }
      Map<Bytes, Bytes> asRead = new LinkedHashMap<>();
      batch.forEach(each -> asRead.put(each.found().rowKey(), each.found().value()));
      return locks
          .lock(table, asRead, wait)
          .thenAccept(skipped -> batch.forEach(each -> add(each, skipped)));
    }

    private void add(Candidate candidate, Set<Bytes> skipped) {
      Found found = candidate.found();

      lastPosition = found.position();
      if (skipped.contains(found.rowKey())) {
        return;
      }

      locked.add(candidate.row());
      bytes += found.rowKey().length() + found.value().length();
      table.requireResultFits(bytes);
    }

    /** Returns the continuation key that follows the last row examined. */
    private Optional<Bytes> rest() {
      if (unlocked.isEmpty()) {
        return continuation;
      }
      return Optional.of(
          query.isDescending()
              ? lastPosition
              : Bytes.wrap(Arrays.copyOf(lastPosition.unsafeArray(), lastPosition.length() + 1)));
    }
  }
}

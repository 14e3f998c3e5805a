package io.arrowraft.sql.execute.write;

import io.arrowraft.keys.Bytes;
import io.arrowraft.rows.WriteOptions;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableName;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Applies {@link SourceConflicts} to the rows that a cascade changes. Cascades run on the client's
 * threads, whereas that check blocks, so each one waits here for the statement's thread.
 */
final class CascadeConflicts implements WriteOptions.CascadeGuard {
  private record Request(TableName child, List<Bytes> rowKeys, CompletableFuture<Void> answer) {}

  private final StatementContext context;
  private volatile CompletableFuture<Request> next;

  CascadeConflicts(StatementContext context) {
    this.context = context;
  }

  @Override
  public CompletableFuture<Void> approve(TableName child, List<Bytes> rowKeys) {
    Request request = new Request(child, rowKeys, new CompletableFuture<>());
    next.complete(request);
    return request.answer();
  }

  /** Runs a write, and checks its cascades meanwhile. */
  void await(Supplier<CompletableFuture<Void>> start) {
    next = new CompletableFuture<>();
    CompletableFuture<Void> write = start.get();
    Request current = null;

    try {
      while (context.await(CompletableFuture.anyOf(write, next)) instanceof Request request) {
        current = request;
        next = new CompletableFuture<>();
        new SourceConflicts(context, request.child()).requireSameRows(request.rowKeys().stream());
        request.answer().complete(null);
      }
    } catch (RuntimeException failure) {
      // Fails the pending cascade, so that the write completes.
      next.thenAccept(late -> late.answer().completeExceptionally(failure));
      if (current != null) {
        current.answer().completeExceptionally(failure);
      }
      throw failure;
    }
  }
}

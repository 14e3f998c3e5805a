package io.arrowraft.backup.log;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.kv.keyvalue.ChangePage;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.keyvalue.CommittedChange;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Reads the results of change queries in order. The first pages of several queries are requested
 * concurrently, so that idle regions do not add up their latencies. Blocks the calling thread.
 */
final class LogScan implements Iterator<LogVersion> {
  private static final int PAGES_IN_FLIGHT_MAX = 16;

  private final AsyncClient client;
  private final Iterator<ChangeRange> queries;
  private final Predicate<CommittedChange> accept;
  private final Deque<CompletableFuture<ChangePage>> pages = new ArrayDeque<>();
  private Iterator<CommittedChange> changes = Collections.emptyIterator();

  /**
   * @param accept called once for each change, in order; returns whether the change is to be logged
   */
  LogScan(AsyncClient client, List<ChangeRange> queries, Predicate<CommittedChange> accept) {
    this.client = client;
    this.queries = queries.iterator();
    this.accept = accept;
  }

  @Override
  public boolean hasNext() {
    while (!changes.hasNext()) {
      while (pages.size() < PAGES_IN_FLIGHT_MAX && queries.hasNext()) {
        pages.add(client.transactions().changes(queries.next()));
      }
      if (pages.isEmpty()) {
        return false;
      }
      ChangePage page = client.awaitRead(pages.poll());
      page.rest().ifPresent(rest -> pages.push(client.transactions().changes(rest)));
      changes =
          page.changes().stream()
              .filter(change -> change.value().isPresent() || change.previous().isPresent())
              .filter(accept)
              .toList()
              .iterator();
    }
    return true;
  }

  @Override
  public LogVersion next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return LogVersion.of(changes.next());
  }
}

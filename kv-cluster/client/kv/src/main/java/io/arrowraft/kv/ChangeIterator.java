package io.arrowraft.kv;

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

/**
 * Reads the results of change queries in order. The first pages of several queries are requested
 * concurrently, so that idle regions do not add up their latencies. Blocks the calling thread.
 */
public final class ChangeIterator implements Iterator<CommittedChange> {
  private static final int PAGES_IN_FLIGHT_MAX = 16;

  private final KvClient client;
  private final Iterator<ChangeRange> queries;
  private final Runnable beforePage;
  private final Deque<CompletableFuture<ChangePage>> pages = new ArrayDeque<>();
  private Iterator<CommittedChange> changes = Collections.emptyIterator();

  /**
   * Creates the iterator without sending a request.
   *
   * @param beforePage runs before each wait for a page, for example to renew a lease
   */
  public ChangeIterator(KvClient client, List<ChangeRange> queries, Runnable beforePage) {
    this.client = client;
    this.queries = queries.iterator();
    this.beforePage = beforePage;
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
      beforePage.run();
      ChangePage page = client.awaitRead(pages.poll());
      page.rest().ifPresent(rest -> pages.push(client.transactions().changes(rest)));
      changes = page.changes().iterator();
    }
    return true;
  }

  @Override
  public CommittedChange next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return changes.next();
  }
}

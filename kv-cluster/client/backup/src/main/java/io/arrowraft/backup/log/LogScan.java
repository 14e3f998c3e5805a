package io.arrowraft.backup.log;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.kv.ChangeIterator;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.keyvalue.CommittedChange;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Predicate;

/** Reads the versions to log from the results of change queries. Blocks the calling thread. */
final class LogScan implements Iterator<LogVersion> {
  private final ChangeIterator changes;
  private final Predicate<CommittedChange> accept;
  private LogVersion next;

  /**
   * @param accept called once for each change, in order; returns whether the change is to be logged
   */
  LogScan(AsyncClient client, List<ChangeRange> queries, Predicate<CommittedChange> accept) {
    this.changes = new ChangeIterator(client, queries, () -> {});
    this.accept = accept;
  }

  @Override
  public boolean hasNext() {
    while (next == null && changes.hasNext()) {
      CommittedChange change = changes.next();
      if ((change.value().isPresent() || change.previous().isPresent()) && accept.test(change)) {
        next = LogVersion.of(change);
      }
    }
    return next != null;
  }

  @Override
  public LogVersion next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    LogVersion version = next;
    next = null;
    return version;
  }
}

package io.arrowraft.raft.log;

import io.arrowraft.raft.core.Entry;
import java.util.List;

/**
 * Contiguous entries read from a log store.
 *
 * @param previousTerm the term of the entry before the first one, or 0 if it was not requested
 */
public record StoredEntries(long previousTerm, List<Entry> entries) {
  public StoredEntries {
    entries = List.copyOf(entries);
  }
}

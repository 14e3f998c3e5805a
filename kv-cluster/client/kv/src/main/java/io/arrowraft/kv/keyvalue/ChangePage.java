package io.arrowraft.kv.keyvalue;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * One page of the changes in a range.
 *
 * @param changes ordered by key, and newest first within a key; may be empty even if more pages
 *     follow
 * @param rest the range to read next; empty once the range is exhausted
 */
public record ChangePage(List<CommittedChange> changes, Optional<ChangeRange> rest) {
  public ChangePage {
    changes = List.copyOf(changes);
    Objects.requireNonNull(rest, "rest");
  }
}

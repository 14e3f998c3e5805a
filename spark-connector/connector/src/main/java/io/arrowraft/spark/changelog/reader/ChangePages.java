package io.arrowraft.spark.changelog.reader;

import io.arrowraft.kv.keyvalue.CommittedChange;
import java.util.List;
import java.util.Optional;

/** Paged iterator over the changes in a range. Not thread-safe. */
@FunctionalInterface
public interface ChangePages {
  /** Returns the next page, which may contain no changes, or an empty optional at the end. */
  Optional<List<CommittedChange>> next();
}

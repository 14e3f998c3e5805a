package io.arrowraft.raft;

import io.arrowraft.raft.core.Entry;
import java.util.Objects;
import java.util.Optional;

/**
 * A committed entry to apply.
 *
 * @param proposal the object attached to the proposal, if this replica proposed the entry since it
 *     was last opened
 */
public record CommittedEntry<P>(Entry entry, Optional<P> proposal) {
  public CommittedEntry {
    Objects.requireNonNull(entry, "entry");
    Objects.requireNonNull(proposal, "proposal");
  }
}

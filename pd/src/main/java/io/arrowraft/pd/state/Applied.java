package io.arrowraft.pd.state;

import java.util.List;

/**
 * The outcome of applying a command: the result for its proposer, and the records to persist with
 * the applied index.
 */
public record Applied(PdResult result, List<StateWrite> writes) {
  public Applied {
    writes = List.copyOf(writes);
  }
}

package io.arrowraft.server.lockwait;

import io.arrowraft.keys.Bytes;
import java.util.List;

/**
 * A cycle of transactions that wait for each other.
 *
 * @param chain the full cycle, starting with the wait that closed it. Each entry's holder is the
 *     next entry's waiter, and the last entry's holder is the first entry's waiter
 */
public record Deadlock(List<WaitFor> chain) {
  public Deadlock {
    chain = List.copyOf(chain);
    if (chain.isEmpty()) {
      throw new IllegalArgumentException("A deadlock must contain at least one wait");
    }
  }

  /** Returns the wait that closed the cycle, which must be aborted. */
  public WaitFor closing() {
    return chain.get(0);
  }

  /**
   * Returns the key that the rejected transaction holds and another transaction in the cycle is
   * waiting for.
   */
  public Bytes heldKey() {
    return chain.get(chain.size() - 1).key();
  }
}

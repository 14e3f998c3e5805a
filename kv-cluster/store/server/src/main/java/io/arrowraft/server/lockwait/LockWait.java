package io.arrowraft.server.lockwait;

import io.arrowraft.runtime.Deadline;
import java.util.Objects;

/**
 * A request to wait for a lock.
 *
 * @param edge the waiting transaction, the lock holder and the key
 * @param regionId the region that contains the key
 * @param deadline when the wait times out
 * @param detect whether to run deadlock detection; unnecessary if the transaction holds no locks
 *     yet
 * @param releasesBefore the key's release counter, read before the blocked request was evaluated
 */
public record LockWait(
    WaitFor edge, long regionId, Deadline deadline, boolean detect, long releasesBefore) {
  public LockWait {
    Objects.requireNonNull(edge, "edge");
    Objects.requireNonNull(deadline, "deadline");
  }
}

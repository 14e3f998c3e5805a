package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import java.util.List;

/**
 * The commit protocol that a client requests in a prewrite. If it cannot be used, the whole
 * prewrite falls back: from one-phase commit to async commit if that was also requested, and
 * otherwise to two-phase commit.
 *
 * @param onePhase whether to commit in the prewrite, which must contain the whole transaction
 * @param async whether the transaction is committed as soon as all its keys are locked
 * @param secondaries all other keys of an async commit; sent with the primary's prewrite
 * @param maxCommitTs the highest commit timestamp that the client accepts; 0 for no limit
 */
public record CommitMode(
    boolean onePhase, boolean async, List<Bytes> secondaries, long maxCommitTs) {
  /** An ordinary two-phase commit. */
  public static final CommitMode TWO_PHASE = new CommitMode(false, false, List.of(), 0);

  public CommitMode {
    secondaries = List.copyOf(secondaries);
  }

  public boolean isTwoPhase() {
    return !onePhase && !async;
  }

  CommitMode fallback() {
    return onePhase && async
        ? new CommitMode(false, true, secondaries, maxCommitTs)
        : CommitMode.TWO_PHASE;
  }
}

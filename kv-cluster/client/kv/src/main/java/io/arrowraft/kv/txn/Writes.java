package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import java.util.List;
import java.util.Map;

/**
 * The writes that a transaction commits.
 *
 * @param mutations the mutations in key order; at least one
 * @param primary the key whose commit decides the outcome; a key that leaves a lock, if there is
 *     one
 * @param forUpdateTs the highest timestamp at which keys were pessimistically locked; 0 if none was
 * @param held the for-update timestamp of each key that has a pessimistic lock
 * @param waitsForLocks whether the prewrite may wait for the lock of another transaction
 * @param order which other commits this commit must follow
 * @param oneRound whether to try one-phase or async commit even if the client's options do not
 *     enable them
 */
record Writes(
    long startTs,
    List<Mutation> mutations,
    Bytes primary,
    long forUpdateTs,
    Map<Bytes, Long> held,
    boolean waitsForLocks,
    CommitOrder order,
    boolean oneRound) {
  Writes {
    mutations = List.copyOf(mutations);
  }

  /** Returns the writes of an optimistic transaction, which holds no locks yet. */
  static Writes optimistic(long startTs, List<Mutation> mutations, CommitOrder order) {
    Bytes primary =
        mutations.stream().filter(Mutation::leavesLock).findFirst().orElse(mutations.get(0)).key();
    return new Writes(startTs, mutations, primary, 0, Map.of(), true, order, false);
  }

  boolean isPessimistic() {
    return forUpdateTs != 0;
  }
}

package io.arrowraft.server.consistency;

import io.arrowraft.storage.engine.EngineSnapshot;

/** Receives consistency check commands as they are applied. Called on the apply loop. */
public interface ConsistencyListener {

  /**
   * Hashes the replica's data as of the entry at {@code index}.
   *
   * @param unhurried whether this is a rate-limited background check
   * @param data engine snapshot as of that entry; the listener must close it
   */
  void computeHash(long regionId, long index, boolean unhurried, EngineSnapshot data);

  /**
   * Verifies the local hash against the hash reported by a majority of replicas.
   *
   * @param peerId id of the local replica
   * @param index index of the {@code ComputeHash} entry
   */
  void verifyHash(long regionId, long peerId, long index, long hash);
}

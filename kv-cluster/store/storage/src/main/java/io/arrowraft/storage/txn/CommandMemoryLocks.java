package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.storage.mvcc.Lock;
import java.util.function.LongFunction;

/**
 * In-memory locks that the store's readers see before a command's changes are applied. A command
 * takes them while holding its latches. The command's executor keeps them until the changes are
 * applied or have definitely failed.
 */
public interface CommandMemoryLocks {
  /**
   * Locks a user key against readers, then builds its lock from the highest read timestamp so far.
   * This order ensures that no concurrent read is missed (rule 35).
   *
   * @param lock builds a lock whose minimum commit timestamp is greater than the argument; if it
   *     throws, the key stays unlocked
   * @return the lock that was built
   */
  Lock hold(Bytes key, LongFunction<Lock> lock);

  /**
   * Returns the timestamp at or below which a lock that is written now must not commit, because
   * reads may have missed it. The placement driver has already issued it, so the commit timestamp
   * of a correct client is always higher.
   */
  long sealedTs();

  /** Releases all in-memory locks of this command. */
  void release();
}

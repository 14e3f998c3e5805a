package io.arrowraft.server.region;

import java.util.Optional;

/**
 * A check that the leader performs before it allows a replica read. Only the leader has state
 * outside the log, such as memory locks, that can block the read (correctness rule 37). Called on
 * the leader's region loop before the read index is confirmed by its peers. Must not block.
 */
@FunctionalInterface
public interface ReadGuard {
  /**
   * Checks whether a read may proceed.
   *
   * @param readDescription description of the read, in an encoding defined by the implementation
   * @return an encoded description of what blocks the read, or empty if it may proceed
   */
  Optional<byte[]> check(byte[] readDescription);
}

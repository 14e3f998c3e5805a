package io.arrowraft.server.split;

import io.arrowraft.server.replica.Replica;
import java.time.Duration;

/**
 * Elects the first leader of a new region on the store that led the parent region. Stores that
 * apply the split later drop vote requests while they are still creating their replicas, and
 * waiting for the election timeout would block writes. The campaign is therefore retried quickly,
 * with exponential backoff because each retry restarts the election.
 */
final class FirstElection {
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  /**
   * Longest delay between campaign retries. Once it has passed, the normal election timeout is
   * about to expire anyway.
   */
  private static final Duration RETRY_DELAY_MAX = Duration.ofMillis(400);

  private FirstElection() {}

  /** Starts the campaign. Must be called on the replica's loop. */
  static void begin(Replica peer) {
    campaign(peer, RETRY_DELAY);
  }

  private static void campaign(Replica peer, Duration retryDelay) {
    if (peer.lifecycle().isClosed() || peer.group().role().leaderPeer() != 0) {
      return;
    }
    peer.group().campaign();
    if (retryDelay.compareTo(RETRY_DELAY_MAX) <= 0) {
      peer.loop().schedule(retryDelay, () -> campaign(peer, retryDelay.multipliedBy(2)));
    }
  }
}

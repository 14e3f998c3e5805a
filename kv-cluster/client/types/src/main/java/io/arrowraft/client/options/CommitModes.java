package io.arrowraft.client.options;

import java.time.Duration;

/**
 * Enables the faster commit protocols. If the stores cannot use them for a transaction, that
 * transaction falls back to two-phase commit.
 *
 * @param onePhase whether to commit during the prewrite when the whole transaction fits in one
 *     request
 * @param async whether to use async commit, where a transaction is committed as soon as all its
 *     keys are prewritten
 * @param asyncKeysMax maximum number of keys in an async commit; the primary lock lists all of them
 * @param asyncKeyBytesMax maximum total size of the keys in an async commit
 * @param laterAtMost maximum time between the prewrite and the commit timestamp of a one-phase or
 *     async commit
 */
public record CommitModes(
    boolean onePhase, boolean async, int asyncKeysMax, int asyncKeyBytesMax, Duration laterAtMost) {
  /** Validates the components. */
  public CommitModes {
    Checks.positive("asyncKeysMax", asyncKeysMax);
    Checks.positive("asyncKeyBytesMax", asyncKeyBytesMax);
    Checks.positive("laterAtMost", laterAtMost);
  }

  /** Returns settings that always use two-phase commit. */
  public static CommitModes twoPhase() {
    return new CommitModes(false, false, 256, 4 << 10, Duration.ofSeconds(2));
  }

  /**
   * Returns settings that enable one-phase and async commit, limited to 256 keys, 4 KiB of keys and
   * a 2 s commit timestamp window.
   */
  public static CommitModes early() {
    return new CommitModes(true, true, 256, 4 << 10, Duration.ofSeconds(2));
  }
}

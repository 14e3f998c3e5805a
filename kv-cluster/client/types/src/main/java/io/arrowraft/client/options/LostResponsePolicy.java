package io.arrowraft.client.options;

/**
 * Determines how to handle a raw put or delete whose response was lost and that may therefore have
 * been applied. Does not apply to reads, transactions or compare-and-swap. A compare-and-swap is
 * never resent.
 */
public enum LostResponsePolicy {
  /**
   * Retries the write until it gets a response or times out, as TiKV's clients do. The write may be
   * applied twice, and the second time may overwrite another client's newer write to the same key.
   * This is safe if each key has one writer at a time, or if all writers of a key write the same
   * value.
   */
  REPEAT,

  /**
   * Fails the call with {@link io.arrowraft.client.error.OutcomeUnknownException}. Each write is
   * applied at most once, so every key is a linearizable register. The caller should read the key
   * before deciding to write again. Requests that a store rejected or that never reached a store
   * are still retried.
   */
  SURFACE
}

/**
 * Backoff between retries. The delay depends on the cause of the failure, and the operation's
 * deadline limits the total time.
 *
 * <ol>
 *   <li>Every operation has one deadline, which all its attempts share, including nested ones.
 *   <li>If a backoff would run past the deadline, the operation fails immediately with the last
 *       error.
 *   <li>The deadline of a batch write is measured from its last progress, and overload extends it
 *       up to the stall timeout ({@code TimeBudget}). During overload the write is also throttled
 *       ({@code WriteWindow}).
 * </ol>
 *
 * <p>Threading: confined to the client's event loop.
 */
package io.arrowraft.kv.retry;

/**
 * Waiting before another attempt: how long depends on why, for how long depends on the operation's
 * deadline.
 *
 * <ol>
 *   <li>Every operation has one deadline; all its attempts, however nested, share it.
 *   <li>A wait that would pass the deadline does not begin: the operation fails at once with what
 *       went wrong last.
 *   <li>The deadline of a batch write counts from its last progress, and overload extends it up to
 *       the stall timeout ({@code TimeBudget}). Meanwhile the write sends less ({@code
 *       WriteWindow}).
 * </ol>
 *
 * <p>Threading: confined to the client's loop.
 */
package io.arrowraft.client.retry;

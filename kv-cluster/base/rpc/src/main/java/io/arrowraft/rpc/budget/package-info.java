/**
 * Limits the connections of a process and the bytes that they buffer (decision record 0071).
 *
 * <ol>
 *   <li>A new connection is never rejected. If a limit is exceeded, the client that uses the most
 *       loses a connection, so one address can use the whole budget while no other needs it.
 *   <li>Peers and administrators lose no connection while they use at most half of the budget.
 *   <li>A small request takes no lock, and writes only to the account of its own connection.
 * </ol>
 *
 * <p>Threading: all classes are thread-safe. The threads that use a connection enforce the limits.
 */
package io.arrowraft.rpc.budget;

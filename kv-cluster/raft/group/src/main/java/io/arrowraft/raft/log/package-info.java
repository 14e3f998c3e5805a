/**
 * Defines {@code LogStore}, the interface of the Raft log that all groups of a process share, and
 * its value types. The {@code storage} module implements it.
 *
 * <ol>
 *   <li>Writes are asynchronous: each {@code LogWrite} has a callback that runs when it is durable.
 * </ol>
 *
 * <p>Threading: a log store is thread-safe.
 */
package io.arrowraft.raft.log;

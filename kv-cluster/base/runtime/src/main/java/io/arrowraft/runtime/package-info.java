/**
 * Interfaces through which the client, the store and the placement driver access their environment:
 * time, randomness, event loops, worker pools and fault handling. Production uses {@link
 * io.arrowraft.runtime.threads}; the simulator has its own implementations.
 *
 * <ol>
 *   <li>Apart from the production adapters, code reads clocks, creates threads and generates random
 *       numbers only through these interfaces, so that a seed determines an execution.
 *   <li>An {@link io.arrowraft.runtime.EventLoop} runs one task at a time, so state confined to it
 *       needs no locks.
 *   <li>Tasks on a loop never block. Blocking is allowed only in worker pools and on application
 *       threads.
 *   <li>Input from a peer or a client can fail only the operation that it requested. A node stops
 *       only when its on-disk state may be inconsistent, as decided solely by {@link
 *       io.arrowraft.runtime.NodeFailure}.
 * </ol>
 *
 * <p>Threading: each type documents which threads may call it.
 */
package io.arrowraft.runtime;

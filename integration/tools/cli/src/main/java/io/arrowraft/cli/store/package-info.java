/**
 * The {@code arrowraft store} command, which manages individual stores.
 *
 * <ol>
 *   <li>{@code run} runs a store in this process. {@code up} also uses it to start its stores.
 *   <li>{@code add} adds a store through the {@code up} process of a data directory. To join a
 *       cluster without one, use {@code run} with the placement driver's address.
 *   <li>{@code drain} has the placement driver move all replicas off a store. The store is not
 *       stopped until it is a tombstone, so draining never leaves a region under-replicated.
 * </ol>
 *
 * <p>Threading: commands run on the calling thread.
 */
package io.arrowraft.cli.store;

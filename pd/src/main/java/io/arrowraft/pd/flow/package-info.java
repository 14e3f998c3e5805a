/**
 * Traffic statistics: exponentially decayed rates per region and per store, computed from region
 * and store heartbeats.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A store's load is the sum of its regions' current contributions. When a leader moves, its
 *       rates move to the new store at the next heartbeat.
 *   <li>A read is attributed to the store that served it, whether as leader or as follower.
 *   <li>A region becomes hot only after several consecutive hot reports, and cools down at the same
 *       pace.
 *   <li>The cost of processing a report is independent of the number of regions.
 * </ol>
 *
 * <p>Threading: confined to the placement driver's event loop.
 */
package io.arrowraft.pd.flow;

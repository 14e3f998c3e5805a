/**
 * Records who uses the store, and serves {@code arrowraft.activity.Activity}. {@code QueryRegistry}
 * holds the running and recent queries, {@code TrafficSampler} the traffic by key range, and {@code
 * SlowLog}, in its own package, the slow requests.
 *
 * <ol>
 *   <li>Everything is kept in memory and has a limit.
 *   <li>A task of a cancelled query is either stopped by the cancellation or rejected when it
 *       begins: one lock orders the two.
 *   <li>Keys and the literals of plans are returned only on request, and only to members.
 *   <li>A point read or write that is not sampled costs one decrement.
 * </ol>
 *
 * <p>Threading: all classes are thread-safe.
 */
package io.arrowraft.server.activity;

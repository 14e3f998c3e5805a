/**
 * The raw key-value API: unversioned, non-transactional keys in a separate key space.
 *
 * <ol>
 *   <li>By default, put and delete are treated as idempotent and are retried until the deadline. A
 *       compare-and-swap whose response was lost fails immediately with an unknown outcome.
 *   <li>Each key is a linearizable register: its reads, puts, deletes and swaps take effect in a
 *       total order. Range deletions and imports are not serialized with swaps.
 *   <li>Multi-key operations are not atomic. A failed operation may have been partially applied.
 * </ol>
 *
 * <p>Threading: thread-safe. Futures complete on the client's event loop, so their callbacks must
 * not block.
 */
package io.arrowraft.kv.raw;

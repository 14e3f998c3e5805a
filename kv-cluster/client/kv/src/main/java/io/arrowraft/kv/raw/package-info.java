/**
 * The raw key-value API: unversioned, non-transactional keys in a separate key space.
 *
 * <ol>
 *   <li>A write whose response was lost fails with an unknown outcome. With {@code
 *       LostResponsePolicy.REPEAT}, puts and deletes are instead resent until the deadline.
 *   <li>Each key is a linearizable register: its reads, puts, deletes and swaps take effect in a
 *       total order. Range deletions and imports are not serialized with swaps.
 *   <li>Multi-key operations are not atomic. A failed operation may have been partially applied.
 * </ol>
 *
 * <p>Threading: thread-safe. Futures complete on the client's event loop, so their callbacks must
 * not block.
 */
package io.arrowraft.kv.raw;

/**
 * An index of recent commits, which makes the cost of repeated change queries proportional to the
 * number of changes instead of the size of the region.
 *
 * <ol>
 *   <li>The index only supplies candidate keys. Versions, values, locks and the safe point are read
 *       from the request's snapshot, as they are without the index. Extra keys are therefore
 *       harmless, and the index does not need to track removals.
 *   <li>The index contains every commit above its floor timestamp, for any snapshot between the one
 *       it was built from and the position of its change stream. All other queries scan the region.
 *   <li>The index is dropped after a merge, an import or a Raft snapshot, because the stream does
 *       not list the keys that these add.
 *   <li>When the index reaches its memory limit, it evicts the oldest commits and raises the floor.
 * </ol>
 *
 * <p>Threading: all work runs on the read pool, under a per-region lock that the apply loop never
 * acquires.
 */
package io.arrowraft.server.changes;

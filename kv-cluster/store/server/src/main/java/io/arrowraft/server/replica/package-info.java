/**
 * The replica abstraction used by a store's features. It contains the interfaces {@code Replica}
 * and {@code ReplicaHost}, the path from a request to the Raft log ({@code RegionRequests}, {@code
 * CommandCodec}), and the state that a command operates on when it is applied ({@code
 * ApplyContext}). This package depends on no feature; {@code peer} implements its interfaces.
 *
 * <ol>
 *   <li>A read is served either under the leader's lease or after a read index has been applied.
 *       The lease is valid only after an entry of the leader's term has been applied (correctness
 *       rule 4). For a replica read, the leader's guard is consulted before the read index is
 *       confirmed (rule 37). The range and epoch come from the engine snapshot being read. The
 *       lease is suspended from the time a split is proposed until it is applied, and the source of
 *       a merge confirms no reads at all (rule 22).
 *   <li>A write specifies the term of the snapshot from which it was computed, and is proposed only
 *       in that term (rule 51).
 * </ol>
 *
 * <p>Threading: requests arrive from any thread and run on the region's event loop. {@code
 * ApplyContext} is confined to the apply loop, and {@code RangeMap} to the control loop.
 */
package io.arrowraft.server.replica;

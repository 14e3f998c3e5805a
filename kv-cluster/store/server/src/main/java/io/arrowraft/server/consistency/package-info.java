/**
 * Consistency checks, which verify that the replicas of a region hold the same data. {@code
 * ConsistencyChecks} proposes {@code ComputeHash} and is notified when it is applied, {@code
 * RegionHasher} computes the hash, and {@code ConsistencyRun} collects the hashes on the leader.
 * {@code ConsistencyCheckScheduler} and {@code BackgroundHasher} check every region in turn, at the
 * rate set by {@code ConsistencyCheckRate}.
 *
 * <ol>
 *   <li>All replicas compute the hash at the same index, from an engine snapshot taken between two
 *       batches (correctness rule 25). The apply loop does not wait for the hash.
 *   <li>The hash reported by a majority of voters is considered correct. Without a majority, no
 *       action is taken.
 *   <li>A divergent replica detects the mismatch when it applies {@code VerifyHash}. It is marked
 *       corrupt and removed from its region. A divergent leader transfers leadership first.
 * </ol>
 *
 * <p>Hashes are kept only in memory; only the corruption marker is durable.
 *
 * <table>
 * <caption>Recovery from a crash during a consistency check</caption>
 * <tr><th>Crash point</th><th>State after restart</th><th>Recovery</th></tr>
 * <tr><td>before the applied index of {@code ComputeHash} is durable</td>
 * <td>the entry is in the log</td>
 * <td>the entry is reapplied and the hash is recomputed</td></tr>
 * <tr><td>after that, before a marker is written</td><td>no state from the check</td>
 * <td>the replica has no hash and ignores {@code VerifyHash}; the next check covers
 * it</td></tr>
 * <tr><td>after the marker is synced</td><td>the marker</td>
 * <td>the replica stays stopped and requests checks from its leader until it is
 * removed</td></tr>
 * </table>
 *
 * <p>Threading: commands arrive on apply loops. Hashes are computed on workers and collected on the
 * region's event loop. Rounds run on the control loop.
 */
package io.arrowraft.server.consistency;

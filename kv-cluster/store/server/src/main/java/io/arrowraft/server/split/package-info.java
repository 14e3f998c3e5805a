/**
 * Region splits. {@code SplitCheck} finds split keys for a large region and {@code LoadSplits} for
 * a hot one. {@code RegionSplitter} proposes the split. {@code SplitApply} writes the new regions
 * while {@code SplitChildReservations} blocks other operations on them, and {@code FirstElection}
 * elects their leaders. Replicas are accessed through {@code RegionSplitter.Splittable}.
 *
 * <ol>
 *   <li>A split never separates the versions of a row. Where the data allows, the store chooses a
 *       validly encoded split key, so that raw and transactional clients see the same bound.
 *   <li>A split writes the state of both ranges and the new replica's apply state in one synced
 *       batch of the data engine (correctness rule 16). The new replica's log starts at a fixed
 *       index that is the same on all replicas. Its hard state is created when the log is opened,
 *       and only if none exists, so an earlier vote is never overwritten.
 *   <li>Before a split reads the records of a new region, all other creation, modification and
 *       removal of that region's replica is blocked. A replica created by a Raft message is
 *       stopped, and one that is being destroyed is awaited. The two regions use different apply
 *       loops, so a tombstone written between the read and the batch would otherwise be lost.
 * </ol>
 *
 * <p>Crash recovery: in the table, "data" is the data engine, which is synced first, and "log" is
 * the Raft log engine, which the new replica writes only when it has Raft state to persist. {@code
 * SplitCrashTest} covers every row by simulating a power failure after each write.
 *
 * <table>
 * <caption>Recovery at startup</caption>
 * <tr><th>Time of crash</th><th>Data</th><th>Log of the new replica</th>
 * <th>Recovery action</th></tr>
 * <tr><td>before the batch</td><td>old region only</td><td>absent</td>
 * <td>reapply the split entry, whose applied index was not written either</td></tr>
 * <tr><td>before the batch, after the uninitialised replica voted</td>
 * <td>old region only</td><td>hard state, no entries</td>
 * <td>as above, keeping the vote</td></tr>
 * <tr><td>after the batch, before the log is opened</td><td>both regions</td>
 * <td>absent</td>
 * <td>create the log at the fixed index with an empty hard state</td></tr>
 * <tr><td>as above, after a vote</td><td>both regions</td>
 * <td>hard state, no entries</td>
 * <td>start the log at the fixed index, keeping term and vote</td></tr>
 * <tr><td>after the log is opened</td><td>both regions</td><td>present</td>
 * <td>none</td></tr>
 * <tr><td>the new replica was removed before the split was applied</td>
 * <td>tombstone of the same or a later peer</td><td>absent</td>
 * <td>create nothing and clear the range</td></tr>
 * </table>
 *
 * <p>Threading: a scan runs as one task on a worker pool. A split is proposed on the region's loop
 * and applied on its apply loop. {@code SplitChildReservations} is confined to the control loop.
 */
package io.arrowraft.server.split;

/**
 * Region merges. {@code RegionMerges} proposes each step, based on {@code MergeConditions} and
 * {@code PreparedMergeStatus}. {@code SourceCatchUp} has the source apply the rest of its log, and
 * {@code MergeApply} applies the merge entries. {@code MergedRegions} is the target's merge
 * history, and {@code MissedMerges} destroys replicas that missed a merge. Replicas are accessed
 * through {@code RegionMerges.Mergeable}.
 *
 * <p>A source region is merged into an adjacent target region. Both must have their voters and
 * learners on the same stores. The source's leader proposes {@code PrepareMerge} to the source's
 * log, naming the target at its current epoch. Applying it increments both parts of the source's
 * epoch, and the source stops serving requests. Any store that has applied it and is, or becomes,
 * the target's leader proposes {@code CommitMerge} to the target's log. That command carries the
 * part of the source's log that some replicas may lack. When it is applied, the local source
 * replica first applies its missing entries and stops. One batch then extends the target's range
 * and turns the source into a tombstone.
 *
 * <ol>
 *   <li>{@code CommitMerge} applies only at the target epoch named in {@code PrepareMerge}, and the
 *       target's state records its most recent merges. Any target replica at a later epoch can
 *       therefore determine whether the merge completed or has become impossible; only an
 *       impossible merge is rolled back (correctness rule 21). If a merge is old enough to have
 *       left the history, replicas that have followed the target's log since then can still decide.
 *   <li>From before the leader sends {@code PrepareMerge} until it fails or is rolled back, the
 *       source holds no lease, confirms no reads, and accepts no writes, splits or membership
 *       changes. After a restart, the {@code MERGING} phase enforces this (rule 22).
 *   <li>The source's log is not compacted while it is {@code MERGING}, and replicas may lag by no
 *       more than the number of entries that every log retains. Every store therefore has the
 *       entries that {@code CommitMerge} carries.
 *   <li>If the store that leads the target has no healthy replica of the source, it never proposes
 *       {@code CommitMerge}. A source leader that has been waiting therefore requests the target's
 *       leadership.
 *   <li>A target whose source is not ready waits without blocking other regions on its apply loop.
 *       Raft limits the entries that queue behind it, and a gauge counts such targets. If the
 *       source replica has been removed from the store, which should never happen, the target
 *       replica is replaced.
 *   <li>A store that missed {@code CommitMerge} receives a snapshot of the target, which lists the
 *       regions merged into it. Their replicas are destroyed in the batch that starts installing
 *       the snapshot and no earlier, because until then the target could still reach {@code
 *       CommitMerge} through its log.
 *   <li>A source replica that no longer receives messages queries the placement driver (rule 24).
 *       It is kept for as long as a replica of its target may need it.
 *   <li>The target's new version is greater than the previous versions of both regions, which
 *       forces leaders to fetch a new timestamp before they compute commit timestamps again (rule
 *       36).
 * </ol>
 *
 * <p>Crash recovery relies on two guarantees: writes to the data engine survive a crash in order,
 * and an entry is durable in the Raft log engine before it is applied. The {@code CommitMerge}
 * batch is synced, which also persists everything that the source has applied. The source's log is
 * deleted afterwards.
 *
 * <table>
 * <caption>Recovery from a crash during a merge</caption>
 * <tr><th>Crash point</th><th>Source</th><th>Target</th><th>Recovery</th></tr>
 * <tr><td>before {@code PrepareMerge} is applied, or its batch is lost</td>
 * <td>{@code NORMAL}</td><td>unchanged</td><td>the entry is reapplied</td></tr>
 * <tr><td>after {@code PrepareMerge}</td><td>{@code MERGING}</td><td>unchanged</td>
 * <td>no lease; the merge is proposed to the target again, or rolled back</td></tr>
 * <tr><td>while the source applies the entries carried by {@code CommitMerge}</td>
 * <td>{@code NORMAL} or {@code MERGING}; applied beyond the end of its log, or at
 * indexes where its log has entries that were never committed</td>
 * <td>unchanged, with the entry in its log</td>
 * <td>the source's log restarts after the applied index, as after a snapshot; the entry
 * is reapplied</td></tr>
 * <tr><td>after the {@code CommitMerge} batch</td>
 * <td>tombstone that names the target; log present</td><td>covers both ranges</td>
 * <td>the source's log is deleted</td></tr>
 * <tr><td>after the source's log is deleted</td><td>tombstone</td>
 * <td>covers both ranges</td><td>none needed</td></tr>
 * <tr><td>after {@code RollbackMerge}, or its batch is lost</td>
 * <td>{@code NORMAL} with a later version, or {@code MERGING}</td><td>a later epoch</td>
 * <td>none needed, or the entry is reapplied</td></tr>
 * <tr><td>after the {@code APPLYING} batch of a target snapshot that replaces both</td>
 * <td>tombstone; log present</td><td>{@code APPLYING}</td>
 * <td>the installation is completed and the source's log is deleted</td></tr>
 * </table>
 *
 * <p>Threading: steps are proposed on the regions' event loops and applied on their apply loops.
 * Decisions that involve two replicas are made on the control loop.
 */
package io.arrowraft.server.merge;

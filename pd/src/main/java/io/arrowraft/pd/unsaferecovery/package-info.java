/**
 * Online unsafe recovery: restores service in key ranges whose regions have permanently lost their
 * majority. See decision record 0046 and correctness rule 66.
 *
 * <p>{@link io.arrowraft.pd.unsaferecovery.UnsafeRecovery} validates a request and starts a {@code
 * RecoveryRun}. Each round of the run collects a report from every surviving store, derives a
 * {@code RecoveryPlan} from these reports alone, and takes one step: wait, fence, rebuild or
 * finish.
 *
 * <ol>
 *   <li>The failed stores are tombstones before any replica is changed.
 *   <li>Nothing is planned without a report from every other store.
 *   <li>A range is rebuilt only when all replicas that overlap it are fenced, so their logs are
 *       final. Its data comes from the replica that is furthest in the range's history. If a
 *       majority of a region survives, that replica has every committed write.
 *   <li>A rebuilt range is a new region with one voter and a higher version than any region that
 *       was reported. No Raft group is ever forced to continue.
 *   <li>A run keeps no durable state of its own, so a new run continues an interrupted one. A store
 *       executes a rebuild only in the round of its latest report.
 *   <li>A range is recorded in the {@code RecoveryHistory}, and every surviving store has a copy of
 *       that record, before the range is rebuilt.
 * </ol>
 *
 * <p>Threading: confined to the placement driver's event loop.
 */
package io.arrowraft.pd.unsaferecovery;

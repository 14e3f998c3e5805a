/**
 * Multi-Raft: runs many Raft groups on a few event loops, with one shared log and one stream per
 * pair of stores. Groups are independent of regions: a store runs one group per region, and the
 * placement driver runs a single group.
 *
 * <ol>
 *   <li>A {@link io.arrowraft.raft.RaftGroup} is owned by one event loop, and all its methods are
 *       called on that loop. The number of threads does not depend on the number of groups.
 *   <li>A loop never blocks on a disk write. Writes go to the shared {@link
 *       io.arrowraft.raft.log.LogStore}, which syncs once per batch. Messages that depend on a
 *       write are then sent from the log's thread. The loop is woken for the completion only if it
 *       is waiting for it.
 *   <li>Committed entries are passed to the state machine in order. It may apply them on any thread
 *       and then reports its progress. Each accepted proposal is either returned with its committed
 *       entry or dropped with a reason, exactly once.
 *   <li>The log is compacted only up to the index that the state machine reports as durably
 *       applied.
 *   <li>A lease starts at the monotonic time recorded before the acknowledged heartbeat round was
 *       sent, and is shorter than any election timeout. It is valid only after an entry of the
 *       leader's term has been applied locally.
 *   <li>A read either completes when this replica has applied the confirmed index, or fails. It
 *       never waits indefinitely.
 *   <li>A hibernating group receives no ticks and sends no messages. Any request wakes the replica,
 *       which then wakes its peers. A hibernating follower campaigns when {@link
 *       io.arrowraft.raft.StoreFailureDetector} suspects its leader's store. A replica that closes
 *       while its store keeps running wakes its peers first. Hibernation does not change lease or
 *       vote guarantees.
 *   <li>Queues are bounded. On overflow, proposals and reads are rejected, and messages are dropped
 *       and reported.
 * </ol>
 *
 * <p>Threading: {@link io.arrowraft.raft.MultiRaft#post}, {@link
 * io.arrowraft.raft.MultiRaft#receive}, {@link io.arrowraft.raft.LeaderLease}, {@link
 * io.arrowraft.raft.log.LogStore} and {@link io.arrowraft.raft.transport.PeerTransport} are
 * thread-safe. Everything else is confined to the group's loop.
 */
package io.arrowraft.raft;

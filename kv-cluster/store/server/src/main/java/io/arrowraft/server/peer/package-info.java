/**
 * Manages a store's replicas: their Raft groups, membership, leadership, creation, destruction and
 * housekeeping. This package implements the interfaces of {@code replica} and connects {@code
 * split}, {@code merge}, {@code snapshot}, {@code consistency} and {@code heartbeat} to them. None
 * of those packages depends on this one.
 *
 * <ol>
 *   <li>A replica is confined to one region loop, and its entries are applied in order by one apply
 *       loop. The region id determines both loops, so the number of threads is independent of the
 *       number of regions.
 *   <li>Decisions that involve more than one region (creation, removal, range ownership) are made
 *       on the control loop. A range is released only after its data is deleted, so a snapshot
 *       never overwrites another region. Messages cannot create replicas until the existing
 *       replicas have been recovered.
 *   <li>A replica created by a message has no range or membership until it receives a snapshot or
 *       its split is applied. It can vote, and it overlaps no other replica (rule 17). Messages for
 *       an older peer id are dropped; a message for a newer peer id first destroys the older
 *       replica (rule 18).
 *   <li>A replica destroys itself only after it has applied its own removal, or the placement
 *       driver has confirmed that it was removed (rule 24).
 *   <li>Request load is counted by the thread that serves the request. Each housekeeping round
 *       collects the counts on the region's event loop, for load-based splits and for heartbeats.
 *   <li>Corruption in a replica's log, records or data affects only that replica: its tasks run
 *       inside {@code OwnedLoop}, and readers report corruption to {@code CorruptReplicas}. A
 *       replica with an unreadable log is closed before it responds to any message. Its votes and
 *       acknowledgements may be lost, so it never responds under its peer id again (rule 55).
 *       Corruption that cannot be attributed to one replica (while opening, writing, or reading the
 *       records of many regions) stops the node. Data that engine compaction could not read is
 *       discarded at the next startup, together with all replicas that had data there.
 *   <li>If a replica's task fails for any other reason, the replica is restarted from its on-disk
 *       state ({@code FailedReplicas}). To its peers, this looks like a store restart.
 *   <li>Unsafe recovery ({@code ReplicaRecovery}) never changes a Raft log or a membership. It
 *       stops replicas for good, and one synced batch replaces them with new regions (rule 66).
 *   <li>Each replica compacts its log independently, up to an applied index that was recorded
 *       before a sync of the data engine (rule 11).
 * </ol>
 *
 * <p>Suggested reading order: {@code StoreRegions} and {@code RegionFeatures} (wiring), {@code
 * RegionPeer} (dispatch), {@code RegionStateMachine} and {@code RegionControl}; then the classes
 * for individual concerns: {@code PeerLifecycle}, {@code ConfChangeHandler}, {@code Housekeeping},
 * {@code StaleReplicas} and {@code LeaderDrain}.
 *
 * <p>Threading: each class documents the event loop that owns it. {@link
 * io.arrowraft.server.peer.StoreRegions} may be used from any thread.
 */
package io.arrowraft.server.peer;

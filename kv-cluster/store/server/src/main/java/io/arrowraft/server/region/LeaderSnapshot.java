package io.arrowraft.server.region;

/**
 * A snapshot of a replica that considers itself the leader.
 *
 * @param isLeased whether the lease confirms that. Otherwise, the snapshot is current only if every
 *     other replica in its region still had the snapshot's term after the read began
 */
public record LeaderSnapshot(RegionSnapshot snapshot, boolean isLeased) {}

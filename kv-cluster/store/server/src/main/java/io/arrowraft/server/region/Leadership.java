package io.arrowraft.server.region;

/**
 * The state of a replica that has applied an entry as the leader and has not stepped down.
 *
 * @param isLeased false if the lease has expired, so that another replica may be the leader
 */
public record Leadership(long term, long commitIndex, boolean isLeased) {}

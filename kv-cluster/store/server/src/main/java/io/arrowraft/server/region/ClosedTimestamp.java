package io.arrowraft.server.region;

/**
 * States that a region's log up to an index has the commit or the lock of every transaction that
 * commits at or below a timestamp.
 *
 * @param version the epoch version of the range for which this holds
 */
public record ClosedTimestamp(long timestamp, long version, long index) {}

package io.arrowraft.raft.core;

/**
 * Identifies the log write of one {@link Ready}. Pass it to {@link RaftNode#onPersisted} once the
 * write is durable.
 *
 * @param term the node's term when the write was issued. A completed write from an older term does
 *     not prove that the current log is durable: an entry may since have been overwritten and then
 *     appended again, with those writes still in flight
 * @param lastIndex the last index of the log after the write
 * @param lastTerm the term of the entry at {@code lastIndex}
 * @param snapshotIndex the index of the installed snapshot, or 0 if none
 */
public record Persisted(long term, long lastIndex, long lastTerm, long snapshotIndex) {}

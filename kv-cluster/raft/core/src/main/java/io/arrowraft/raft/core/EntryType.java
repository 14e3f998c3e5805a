package io.arrowraft.raft.core;

/** Kind of data in an {@link Entry}. */
public enum EntryType {
  /** Application data. Empty for the no-op entry that a leader appends at the start of its term. */
  NORMAL,
  /** An encoded {@link MembershipChange}. */
  MEMBERSHIP
}

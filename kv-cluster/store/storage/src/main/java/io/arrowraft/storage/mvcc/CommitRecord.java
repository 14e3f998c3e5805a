package io.arrowraft.storage.mvcc;

/** The outcome of a transaction according to the write records of one key. */
public sealed interface CommitRecord {
  /** The transaction's own record: a commit, or a rollback. */
  record Found(CommittedWrite record) implements CommitRecord {
    public boolean isRollback() {
      return record.write().type() == WriteType.ROLLBACK;
    }
  }

  /**
   * The transaction was rolled back. The rollback is a flag on another transaction's commit record,
   * which occupies the same storage key.
   */
  record OverlappedRollback(long commitTs) implements CommitRecord {}

  /**
   * The transaction has no write record on this key, and a rollback record for it would not collide
   * with another record.
   */
  record None() implements CommitRecord {}

  /**
   * The transaction has no record, but another transaction committed at its start timestamp, so a
   * rollback record would collide with that commit record (rule 34).
   *
   * @param nextChangeTs commit timestamp of the next newer PUT or DELETE; 0 if there is none
   */
  record OverlappedWrite(CommittedWrite record, long nextChangeTs) implements CommitRecord {}
}

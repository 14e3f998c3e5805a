package io.arrowraft.storage.engine;

import java.util.List;

/** The independent key spaces of one engine instance; batches are atomic across them. */
public enum ColumnFamily {
  /** Long transactional values: {@code encodedKey + startTs -> value}. */
  DEFAULT("default"),
  /** Transaction locks: {@code encodedKey -> lock}. */
  LOCK("lock"),
  /** Commit and rollback records: {@code encodedKey + commitTs -> write}. */
  WRITE("write"),
  /** Raw key-value data under unencoded keys, kept separate from transactional data. */
  RAW("raw"),
  /** Region metadata and apply state, or, in the log instance, Raft logs and hard states. */
  RAFT("raft"),
  /** Raw data written to the column family that clients call "lock". Unrelated to transactions. */
  RAW_LOCK("raw-lock"),
  /** Raw data written to the column family that clients call "write". Unrelated to transactions. */
  RAW_WRITE("raw-write"),
  /** The keys of recent commit records, ordered by table and time. Not replicated. */
  COMMITS("commits");

  private final String familyName;

  ColumnFamily(String familyName) {
    this.familyName = familyName;
  }

  /** Returns the name of the column family on disk. The name is part of the on-disk format. */
  public String familyName() {
    return familyName;
  }

  /** Returns whether this column family holds raw data under unencoded keys. */
  public boolean isRaw() {
    return this == RAW || this == RAW_LOCK || this == RAW_WRITE;
  }

  /** Returns the column families of a store's data engine. */
  public static List<ColumnFamily> dataFamilies() {
    return List.of(DEFAULT, LOCK, WRITE, RAW, RAFT, RAW_LOCK, RAW_WRITE, COMMITS);
  }

  /** Returns the column families of a store's log engine. Every engine has {@link #DEFAULT}. */
  public static List<ColumnFamily> logFamilies() {
    return List.of(DEFAULT, RAFT);
  }
}

package io.arrowraft.server.changes;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.CommitSpan;
import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.EngineReader;
import io.arrowraft.storage.engine.IterateOptions;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.mvcc.MvccKeys;
import io.arrowraft.storage.mvcc.WriteType;

/**
 * The commits of a replica that the commit index covers. It is part of the apply state.
 *
 * @param after the index has an entry for every commit after this timestamp
 * @param newest the replica has no later commit
 */
public record IndexedCommits(long after, long newest) {
  private static final byte[] NO_VALUE = {};

  public static IndexedCommits of(CommitSpan stored) {
    return new IndexedCommits(stored.getIndexedAfter(), stored.getNewest());
  }

  /** Describes a replica whose commits up to {@code newest} have no entries. */
  public static IndexedCommits none(long newest) {
    return new IndexedCommits(newest, newest);
  }

  /** Describes a replica without a record of its commits. Reads all its versions. */
  public static IndexedCommits scan(EngineReader engine, Region region) {
    IterateOptions range =
        IterateOptions.range(region.getStartKey().toByteArray(), region.getEndKey().toByteArray())
            .withoutFillingCache();
    long newest = 0;
    try (EngineIterator records = engine.iterator(ColumnFamily.WRITE, range)) {
      for (boolean more = records.seekToFirst(); more; more = records.next()) {
        newest = Timestamps.max(newest, commitTsOf(records.key()));
      }
    }
    return none(newest);
  }

  private static long commitTsOf(byte[] recordKey) {
    return recordKey.length > MvccKeys.TIMESTAMP_BYTES ? MvccKeys.timestamp(recordKey) : 0;
  }

  public CommitSpan toProto() {
    return CommitSpan.newBuilder().setIndexedAfter(after).setNewest(newest).build();
  }

  /** Adds the entry of an operation to the batch that applies it, if it commits a change. */
  public IndexedCommits add(WriteBatch.Operation operation, WriteBatch batch) {
    if (!(operation instanceof WriteBatch.Put put)
        || put.family() != ColumnFamily.WRITE
        || !WriteType.changesData(put.value())) {
      return this;
    }
    long commitTs = commitTsOf(put.key());
    if (commitTs == 0 || IndexKeys.PREFIX_BYTES + put.key().length > WriteBatch.KEY_BYTES_MAX) {
      return plus(none(commitTs));
    }
    batch.put(
        ColumnFamily.COMMITS,
        IndexKeys.entry(IndexKeys.groupOf(put.key()), IndexKeys.bucketOf(commitTs), put.key()),
        NO_VALUE);
    return Timestamps.isAfter(commitTs, newest) ? new IndexedCommits(after, commitTs) : this;
  }

  /** Accounts for an imported file, whose commits have no entries. */
  public IndexedCommits plus(StagedFile file) {
    return plus(none(Timestamps.max(file.getCommitTimestamp(), file.getLaterCommitTimestamp())));
  }

  /** Accounts for the commits of a merged region. */
  public IndexedCommits plus(IndexedCommits other) {
    return new IndexedCommits(
        Timestamps.max(after, other.after), Timestamps.max(newest, other.newest));
  }
}

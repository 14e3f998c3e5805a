package io.arrowraft.backup.task;

import io.arrowraft.backup.directory.Manifest;
import io.arrowraft.backup.format.PartId;
import io.arrowraft.backup.job.BackupException;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TransactionalReader;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The state of an unfinished restore, stored as JSON in the target cluster.
 *
 * @param identity the identity of the restore plan
 * @param description a human-readable description, shown when this restore blocks another one
 * @param owner identifies the run that owns the restore: the start timestamp of the transaction
 *     that took ownership
 * @param tableIds maps each table's id in the backup to its new id
 */
public record RestoreRecord(
    int version,
    String identity,
    String description,
    long owner,
    Map<Long, Long> tableIds,
    Position position) {
  public static final int VERSION = 1;

  /**
   * The position at which a restore continues.
   *
   * @param part the index of the part in the plan
   * @param key the next key of that part, as stored in the backup, in hex
   * @param pairs the number of pairs before this position, across all parts
   */
  public record Position(int part, String key, long pairs) {
    public static final Position START = new Position(0, "", 0);

    /** Returns the first remaining key of an unfinished part. */
    public Bytes in(int somePart) {
      return somePart == part ? Bytes.ofHex(key) : Bytes.EMPTY;
    }
  }

  public static CompletableFuture<Optional<RestoreRecord>> find(TransactionalReader reader) {
    return reader.get(MetaKeys.restore()).thenApply(stored -> stored.map(RestoreRecord::decode));
  }

  /** Fails if this record's owner no longer owns the restore. */
  public CompletableFuture<Void> requireOwnership(TransactionalReader reader) {
    return find(reader)
        .thenAccept(
            found -> {
              if (found.isEmpty() || found.get().owner != owner) {
                throw new BackupException(
                    "Another run has taken over or aborted this restore, so this run is stopping.");
              }
            });
  }

  public RestoreRecord ownedBy(long run) {
    return new RestoreRecord(version, identity, description, run, tableIds, position);
  }

  public RestoreRecord at(Position next) {
    return new RestoreRecord(version, identity, description, owner, tableIds, next);
  }

  /** Returns a copy with only what a task needs to import keys of one part. */
  public RestoreRecord forPart(int index, PartId part) {
    Map<Long, Long> ids =
        part.inTable() ? Map.of(part.table(), tableIds.get(part.table())) : Map.of();
    return new RestoreRecord(version, "", "", owner, ids, new Position(index, "", 0));
  }

  /** Writes this record, and returns it. */
  public RestoreRecord store(OptimisticTransaction transaction) {
    transaction.put(MetaKeys.restore(), Bytes.ofUtf8(Manifest.JSON.valueToTree(this).toString()));
    return this;
  }

  private static RestoreRecord decode(Bytes stored) {
    try {
      RestoreRecord found = Manifest.JSON.readValue(stored.unsafeArray(), RestoreRecord.class);
      if (found.version != VERSION) {
        throw new IOException("its format version is " + found.version);
      }
      return found;
    } catch (IOException foreign) {
      throw new BackupException(
          "The cluster has an unfinished restore that this release cannot read. Finish it with the"
              + " release that started it.",
          foreign);
    }
  }
}

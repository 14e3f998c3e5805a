package io.arrowraft.backup.restore;

import io.arrowraft.backup.directory.BackupDirectory;
import io.arrowraft.backup.directory.MergedPairs;
import io.arrowraft.backup.directory.SavedCatalog;
import io.arrowraft.backup.directory.SavedTable;
import io.arrowraft.backup.format.BackupPart;
import io.arrowraft.backup.format.ClusterReader;
import io.arrowraft.backup.format.FileFormat;
import io.arrowraft.backup.format.KeyDigest;
import io.arrowraft.backup.format.PartId;
import io.arrowraft.backup.format.SavedRawPair;
import io.arrowraft.backup.job.BackupException;
import io.arrowraft.backup.task.RestoreRecord;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.change.SchemaChangeException;
import io.arrowraft.catalog.change.TableRecords;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.name.NamespaceRecord;
import io.arrowraft.catalog.record.MetaCounter;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.StreamMarkers;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.table.TableName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The target cluster of a restore. Checks for conflicts with existing data and runs the
 * transactions that start and complete the restore. Blocks the calling thread.
 */
record RestoreTarget(AsyncClient client, RestorePlan plan) {
  /** Checking a foreign key reads a whole table. Each of its requests has a separate deadline. */
  private static final Duration VALIDATION_TIMEOUT = Duration.ofDays(1);

  /**
   * Rejects a restore that would overwrite existing data or conflict with another restore.
   *
   * @return the record of this restore, if it was started earlier
   */
  Optional<RestoreRecord> requireNoConflicts(TransactionalReader reader) {
    Optional<RestoreRecord> started = client.await(RestoreRecord.find(reader));
    if (started.isPresent() && !started.get().identity().equals(plan.identity())) {
      throw new BackupException(
          "The cluster has another unfinished restore: "
              + started.get().description()
              + ". Wait for it, run it again to finish it, or abort it with `restore --abort`.");
    }
    requireFreeNames(reader);
    RestoreRecord.Position position =
        started.map(RestoreRecord::position).orElse(RestoreRecord.Position.START);
    for (int i = position.part(); i < plan.parts().size(); i++) {
      BackupPart part = plan.parts().get(i);
      if (!part.id().inTable() && !part.keys().equals(KeyDigest.EMPTY)) {
        requireNoOtherKeys(reader, part.id(), position.in(i), started.isPresent());
      }
    }
    return started;
  }

  private void requireFreeNames(TransactionalReader reader) {
    List<TableName> names =
        Stream.concat(plan.tables().keySet().stream(), plan.views().keySet().stream()).toList();
    Map<Bytes, Bytes> found =
        client.await(
            reader.batchGet(
                names.stream()
                    .flatMap(name -> Stream.of(MetaKeys.table(name), MetaKeys.view(name)))
                    .toList()));
    List<TableName> taken =
        names.stream()
            .filter(
                name ->
                    found.containsKey(MetaKeys.table(name))
                        || found.containsKey(MetaKeys.view(name)))
            .toList();
    if (!taken.isEmpty()) {
      throw new BackupException(
          "The cluster already has "
              + SavedCatalog.abbreviate(taken)
              + ", and a restore never overwrites data. Check --pd, drop or rename the existing"
              + " tables, or restore a table under another name with --table and --as.");
    }
  }

  /**
   * Fails if the part's ranges contain keys that are not from this restore. An interrupted run may
   * have written pairs of the backup beyond its checkpoint, and these are allowed.
   */
  private void requireNoOtherKeys(
      TransactionalReader reader, PartId part, Bytes from, boolean resumed) {
    List<KeyRange> ranges =
        part.ranges(client.await(MetaCounter.last(reader, MetaKeys.tableIds())));
    Iterator<ClusterReader.Found> existing =
        new ClusterReader(client, () -> {})
            .scanAll(part, ClusterReader.from(from, ranges), reader.timestamp());
    try (MergedPairs own = new MergedPairs(resumed ? plan.chain().layers(part) : List.of(), from)) {
      while (existing.hasNext()) {
        FileFormat.Entry found = existing.next().entry();
        KeyValue pair = own.next();
        while (pair != null && pair.key().compareTo(found.key()) < 0) {
          pair = own.next();
        }
        if (pair == null
            || !same(part, pair, new KeyValue(found.key(), found.value().orElseThrow()))) {
          throw new BackupException(
              "The cluster already has "
                  + (part.equals(PartId.RAW) ? "raw" : "transactional")
                  + " keys, such as "
                  + found.key()
                  + " (in hex), and a restore never overwrites data. Check --pd, delete the keys,"
                  + " or restore only tables with --table.");
        }
      }
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  /** Compares two pairs, ignoring expiry times because they are not restored exactly. */
  private static boolean same(PartId part, KeyValue saved, KeyValue found) {
    return part.equals(PartId.RAW)
        ? SavedRawPair.decode(saved).pair().equals(SavedRawPair.decode(found).pair())
        : saved.equals(found);
  }

  /**
   * Starts the restore, or takes it over from its current owner, even if that run is still active.
   */
  RestoreRecord takeOwnership(BackupDirectory directory) {
    return client.transact(
        transaction ->
            requireNoConflicts(transaction)
                .orElseGet(() -> newRecord(transaction, directory))
                .ownedBy(transaction.timestamp().value())
                .store(transaction));
  }

  private RestoreRecord newRecord(OptimisticTransaction transaction, BackupDirectory directory) {
    Map<Long, Long> ids = new TreeMap<>();
    for (SavedTable table : plan.tables().values()) {
      ids.put(table.id(), client.await(MetaCounter.takeTableId(transaction)));
    }
    String description =
        "backup "
            + plan.manifest().number()
            + " of "
            + directory.storage().address().absoluteLocation()
            + " (tables: "
            + SavedCatalog.abbreviate(List.copyOf(plan.tables().keySet()))
            + ")";
    return new RestoreRecord(
        RestoreRecord.VERSION, plan.identity(), description, 0, ids, RestoreRecord.Position.START);
  }

  RestoreRecord checkpoint(RestoreRecord reached) {
    return client.transact(
        transaction -> {
          client.await(reached.requireOwnership(transaction));
          return reached.store(transaction);
        });
  }

  /** Checks the foreign keys between the restored tables and the cluster's other tables. */
  private void publish(OptimisticTransaction transaction, List<TableRecords.Change> tables) {
    // A whole cluster is restored as it was, even if it had a child without its parent.
    boolean whole =
        plan.manifest().only().isEmpty()
            && tables.size() == plan.manifest().catalog().tables().size();
    try {
      client.await(
          client
              .tables()
              .checkingForeignKeys(!whole)
              .records()
              .write(transaction, tables, NameMatching.EXACT),
          VALIDATION_TIMEOUT);
    } catch (InvalidRequestException rejected) {
      if (!(rejected.getCause() instanceof SchemaChangeException)) {
        throw rejected;
      }
      throw new BackupException(
          rejected.getMessage()
              + " No table was restored. Run the restore again afterwards, or run `restore --abort` and restore the table without its foreign keys, with --table and --as.",
          rejected);
    }
  }

  /** Completes the restore by making all tables, views and users visible atomically. */
  void publish(RestoreRecord restore) {
    client.transact(
        transaction -> {
          client.await(restore.requireOwnership(transaction));
          requireFreeNames(transaction);
          List<TableRecords.Change> tables = new ArrayList<>();
          plan.namespaces()
              .forEach(
                  (name, properties) -> {
                    Bytes key = MetaKeys.namespace(name);
                    // Always write the namespace, so that it cannot be dropped concurrently.
                    transaction.put(
                        key,
                        client
                            .await(transaction.get(key))
                            .orElseGet(() -> NamespaceRecord.encode(name, properties)));
                  });
          plan.tables()
              .forEach(
                  (name, table) -> {
                    long id = restore.tableIds().get(table.id());

                    client.await(
                        MetaCounter.skip(transaction, MetaKeys.rowIds(id), table.lastRowId()));
                    StreamMarkers.write(transaction, id, table.streamMarkers());
                    table
                        .storedStatistics()
                        .ifPresent(stored -> transaction.put(MetaKeys.statistics(id), stored));
                    tables.add(TableRecords.Change.create(table.schemaAs(id, name), true));
                  });
          publish(transaction, tables);
          plan.views().forEach((name, stored) -> transaction.put(MetaKeys.view(name), stored));
          client.await(client.tables().users().restore(transaction, plan.users()));
          transaction.delete(MetaKeys.restore());
          return null;
        });
  }
}

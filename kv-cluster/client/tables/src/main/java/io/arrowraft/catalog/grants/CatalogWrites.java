package io.arrowraft.catalog.grants;

import static io.arrowraft.catalog.grants.Privileges.ALTER;
import static io.arrowraft.catalog.grants.Privileges.CREATE;
import static io.arrowraft.catalog.grants.Privileges.DELETE;
import static io.arrowraft.catalog.grants.Privileges.DROP;
import static io.arrowraft.catalog.grants.Privileges.INSERT;
import static io.arrowraft.catalog.grants.Privileges.SELECT;

import io.arrowraft.catalog.change.ChangeRecords;
import io.arrowraft.catalog.change.ChangeRecords.JobSubject;
import io.arrowraft.catalog.change.SchemaChange;
import io.arrowraft.catalog.grants.Privileges.Scope;
import io.arrowraft.catalog.lease.DroppedNames;
import io.arrowraft.catalog.name.NamespaceRecord;
import io.arrowraft.catalog.name.TableNames;
import io.arrowraft.catalog.record.BackReference;
import io.arrowraft.catalog.record.MetaCounter;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.catalog.view.ViewCodec;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.bulk.ImportMarker;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.security.GrantAuthority.Denial;
import io.arrowraft.runtime.security.KeyAccess;
import io.arrowraft.runtime.security.KeyAccess.Kind;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.row.TableKeys;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;

/**
 * Checks the records that a restricted user writes to the catalog in one optimistic prewrite. Each
 * is compared with the record just before the transaction's start. If that is not the latest
 * record, the prewrite fails with a write conflict.
 */
final class CatalogWrites {

  private final Privileges user;
  private final TableOwners owners;
  private final boolean ownersAreCurrent;
  private final SnapshotReader before;

  /**
   * Creates the check.
   *
   * @param ownersAreCurrent whether the owners were read after the request arrived
   */
  CatalogWrites(
      Privileges user, TableOwners owners, boolean ownersAreCurrent, SnapshotReader before) {
    this.user = user;
    this.owners = owners;
    this.ownersAreCurrent = ownersAreCurrent;
    this.before = before;
  }

  /** Fails with {@link Denial} unless the user may make all writes. */
  CompletableFuture<Void> check(List<KeyAccess> writes) {
    user.requireWriterIn("");
    return before
        .batchGet(writes.stream().map(KeyAccess::key).distinct().toList())
        .thenCompose(
            stored -> {
              CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
              for (KeyAccess write : writes) {
                Optional<Bytes> old = Optional.ofNullable(stored.get(write.key()));
                all = all.thenCompose(earlier -> check(write, old));
              }
              return all;
            })
        .exceptionally(
            failure -> {
              Throwable cause = Async.cause(failure);
              if (cause instanceof ArrowraftException known
                  && known.code() != ErrorCode.CORRUPT_DATA
                  && known.code() != ErrorCode.TIMESTAMP_TOO_OLD) {
                throw known;
              }
              // Anything but a failed read is a denial or a record that cannot be decoded.
              throw cause instanceof Denial denial ? denial : invalid();
            });
  }

  private CompletableFuture<Void> check(KeyAccess write, Optional<Bytes> old) {
    CatalogKey kind = CatalogKey.of(write).orElseThrow();
    Optional<Bytes> value = Optional.of(write.value()).filter(any -> write.kind() != Kind.DELETE);
    if (kind == CatalogKey.IMPORT_MARKER) {
      require(kind.suffixOf(write.key()).length == Long.BYTES);
      old.ifPresent(record -> importMarker(write.key(), record));
      value.ifPresent(record -> importMarker(write.key(), record));
      return CompletableFuture.completedFuture(null);
    }
    MatchResult parts = kind.parse(write.key()).orElseThrow();
    switch (kind) {
      case NAMESPACE -> namespace(parts.group(1), old, value);
      case NAME_GUARD -> require(value.isEmpty());
      case BACK_REFERENCE -> {
        String[] names = parts.group(1).split("/", 2);
        backReference(TableName.parse(names[0]), TableName.parse(names[1]), old, value);
      }
      case TABLE -> table(nameIn(parts), old, value);
      case VIEW -> {
        return view(nameIn(parts), old, value);
      }
      case DROPPED_NAME -> {
        user.requireAny(Scope.of(nameIn(parts)), DROP, CREATE);
        value.ifPresent(DroppedNames::requireValid);
      }

      case ROW_IDS -> {
        // Clients would overwrite existing rows with ids that the counter issued twice.
        long last = old.map(stored -> MetaCounter.decode(write.key(), stored)).orElse(0L);
        require(MetaCounter.decode(write.key(), value.orElseThrow(this::invalid)) >= last);
      }
      case JOB -> {
        return job(write.key(), idIn(parts), old, value);
      }
      case ENDED_JOB -> {
        require(old.isEmpty());
        validJob(write.key(), idIn(parts), value.orElseThrow(this::invalid));
      }
      case BACKFILL_PART -> {
        require(parts.group(3) != null);
        return backfillPart(
            Long.parseLong(parts.group(1)), HexFormat.fromHexDigitsToLong(parts.group(2)), value);
      }
      case DELETE_RANGE_TASK -> deleteRangeTask(old, value);
      default -> throw invalid();
    }
    return CompletableFuture.completedFuture(null);
  }

  /** Requires a privilege to write the announced range, which a log backup relies on. */
  private void importMarker(Bytes key, Bytes record) {
    KeyRange keys = ImportMarker.decode(new KeyValue(key, record)).range();
    KeyAccess range = KeyAccess.of(Kind.PUT, keys.start(), keys.end());
    OptionalLong id = TableKeys.tableIdOf(keys.start().unsafeArray());
    Optional<TableName> table =
        id.isPresent() && range.isWithin(KeyRange.prefix(TableKeys.tablePrefix(id.getAsLong())))
            ? owners.name(id.getAsLong())
            : Optional.empty();
    user.requireAny(table.map(Scope::of).orElse(Scope.CLUSTER), INSERT, DELETE, ALTER);
  }

  private void namespace(String name, Optional<Bytes> old, Optional<Bytes> value) {
    user.requireAny(new Scope(name, ""), value.isEmpty() ? DROP : old.isEmpty() ? CREATE : ALTER);
    value.ifPresent(record -> NamespaceRecord.decode(TableNames.namespace(name), record));
  }

  /** A back-reference belongs to its child. A writer of the parent may interrupt its validation. */
  private void backReference(
      TableName parent, TableName child, Optional<Bytes> old, Optional<Bytes> value) {
    boolean interrupts =
        value.isEmpty()
            && old.map(BackReference::decode).filter(BackReference::validating).isPresent();
    if (interrupts) {
      user.requireAny(Scope.of(parent), DELETE, Privileges.UPDATE, ALTER);
    } else if (value.isPresent()) {
      BackReference.decode(value.get());
      user.requireAny(Scope.of(child), ALTER, CREATE);
      user.requireAny(Scope.of(parent), SELECT);
    } else {
      user.requireAny(Scope.of(child), ALTER, DROP);
    }
  }

  private CompletableFuture<Void> view(TableName name, Optional<Bytes> old, Optional<Bytes> value) {
    Scope scope = Scope.of(name);
    if (old.isPresent() && value.isPresent() && !user.has(scope, ALTER)) {
      requireReplace(scope);
    } else if (old.isEmpty() || value.isEmpty()) {
      user.requireAny(scope, value.isEmpty() ? DROP : CREATE);
    }
    value.ifPresent(record -> ViewCodec.decode(name, record));
    // A view must not hide a table.
    return before
        .get(MetaKeys.table(name))
        .thenAccept(table -> require(table.isEmpty() || value.isEmpty()));
  }

  private void table(TableName name, Optional<Bytes> old, Optional<Bytes> value) {
    if (value.isEmpty()) {
      user.requireAny(Scope.of(name), DROP);
      return;
    }
    Optional<TableSchema> previous = old.map(record -> SchemaRecords.decode(name, record));
    TableSchema schema = SchemaRecords.decode(name, value.get());
    require(schema.tableName().equals(name));
    boolean keepsId = previous.filter(was -> was.tableId() == schema.tableId()).isPresent();
    if (previous.isEmpty()) {
      user.requireAny(Scope.of(name), CREATE);
    } else if (!keepsId) {
      requireNewRows(name, previous, schema);
    } else if (SchemaStep.hasSameStructure(previous.get(), schema)) {
      // A table is closed to writes before it is truncated or replaced.
      user.requireAny(Scope.of(name), ALTER, DROP, DELETE);
    } else {
      user.requireAny(Scope.of(name), ALTER);
    }
    requireParents(name, previous, schema.constraints());
    if (!keepsId) {
      requireReserved(schema.tableId(), name);
    }
  }

  /** Requires the privileges to replace a table with {@code schema} under a new id. */
  private void requireNewRows(TableName name, Optional<TableSchema> previous, TableSchema schema) {
    if (previous.filter(was -> SchemaStep.hasSameStructure(was, schema)).isPresent()) {
      user.requireAny(Scope.of(name), DELETE, DROP);
    } else {
      requireReplace(Scope.of(name));
    }
  }

  private void requireReplace(Scope scope) {
    user.requireAny(scope, DROP);
    user.requireAny(scope, CREATE);
  }

  /** Requires SELECT on the parents of new foreign keys, which an SQL server reads for the user. */
  private void requireParents(
      TableName name, Optional<TableSchema> previous, List<TableConstraint> constraints) {
    for (TableConstraint constraint : constraints) {
      if (constraint instanceof TableConstraint.ForeignKey key
          && !key.parent().equals(name)
          && previous.filter(was -> was.constraints().contains(key)).isEmpty()) {
        user.requireAny(Scope.of(key.parent()), SELECT);
      }
    }
  }

  private void requireReserved(long tableId, TableName name) {
    // An outdated copy may not know that the id has been published and renamed.
    if (!ownersAreCurrent || !owners.isReservedFor(tableId, name)) {
      throw user.notAdministrator("to give " + name + " an id that was not reserved for it");
    }
  }

  private CompletableFuture<Void> job(
      Bytes key, long id, Optional<Bytes> old, Optional<Bytes> value) {
    Optional<JobSubject> previous = old.map(record -> ChangeRecords.job(key, record));
    previous.ifPresent(this::requireRunner);
    if (value.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    JobSubject job = validJob(key, id, value.get());
    if (previous
        .filter(was -> was.table().equals(job.table()) && was.change().equals(job.change()))
        .isPresent()) {
      return CompletableFuture.completedFuture(null);
    }
    // The ids of a table's jobs determine their order.
    require(previous.isPresent() || id == before.timestamp().value() + 1);
    return BackReference.of(before, job.table())
        .thenAccept(
            children -> {
              if (ChangeRecords.renamesColumns(job.change())) {
                // Their foreign keys follow the new names.
                children.keySet().forEach(child -> user.requireAny(Scope.of(child), ALTER));
              }
            })
        .thenCompose(permitted -> SchemaRecords.find(before, job.table()))
        .thenAccept(
            schema -> {
              if (job.change() instanceof SchemaChange.Swap swap) {
                requireNewRows(job.table(), schema, swap.staged());
                requireParents(job.table(), schema, swap.staged().constraints());
                requireReserved(swap.staged().tableId(), job.table());
              } else if (job.change() instanceof SchemaChange.Replace replace) {
                requireReplace(Scope.of(job.table()));
                requireParents(job.table(), schema, replace.definition().constraints());
              } else if (job.change() instanceof SchemaChange.Alter alter) {
                for (SchemaChange.Action action : alter.actions()) {
                  if (action instanceof SchemaChange.AddConstraint add) {
                    requireParents(job.table(), schema, List.of(add.constraint()));
                  }
                }
              }
            });
  }

  private JobSubject validJob(Bytes key, long id, Bytes record) {
    JobSubject job = ChangeRecords.job(key, record);
    requireRunner(job);
    require(job.id() == id);
    require(job.tableId() == 0 || owners.name(job.tableId()).equals(Optional.of(job.table())));
    return job;
  }

  /** Requires the privileges to run all steps of a job, so that none is left half done. */
  private void requireRunner(JobSubject job) {
    Scope scope = Scope.of(job.table());
    SchemaChange change = job.change();
    if (change instanceof SchemaChange.RenameTable rename) {
      // A store runs the job, because the user cannot publish the id under the new name.
      user.requireAny(scope, DROP);
      user.requireAny(scope, SELECT);
      user.requireAny(Scope.of(rename.to()), CREATE);
    }
    if (change instanceof SchemaChange.Truncate
        || change instanceof SchemaChange.Replace
        || change instanceof SchemaChange.Swap) {
      user.requireAny(scope, DELETE, DROP);
    } else {
      user.requireAny(scope, ALTER);
    }
    if ((change instanceof SchemaChange.Alter alter
            && alter.actions().stream().anyMatch(CatalogWrites::readsRows))
        || (change instanceof SchemaChange.Swap swap
            && (swap.onlyIfEmpty() || swap.unchangedSince().isPresent()))) {
      user.requireAny(scope, SELECT);
    }
  }

  private static boolean readsRows(SchemaChange.Action action) {
    return action instanceof SchemaChange.AddIndex
        || action instanceof SchemaChange.AddConstraint
        || action instanceof SchemaChange.SetNotNull;
  }

  private CompletableFuture<Void> backfillPart(long tableId, long jobId, Optional<Bytes> value) {
    Bytes key = MetaKeys.job(jobId);
    return before
        .get(key)
        .thenAccept(
            stored -> {
              JobSubject job = ChangeRecords.job(key, stored.orElseThrow(this::invalid));
              requireRunner(job);
              require(job.tableId() == tableId);
              require(
                  value.isEmpty() || ChangeRecords.isBackfillPartOf(job.tableId(), value.get()));
            });
  }

  /** Allows adding a task, and withdrawing that of a staging table. Stores run the tasks. */
  private void deleteRangeTask(Optional<Bytes> old, Optional<Bytes> value) {
    Optional<KeyRange> added = value.flatMap(ChangeRecords::rangeOfNewTask);
    if (old.isPresent() == value.isPresent() || added.isPresent() != value.isPresent()) {
      throw user.notAdministrator("to reclaim the space of dropped tables");
    }
    KeyRange keys = added.orElseGet(() -> ChangeRecords.rangeOfTask(old.get()));
    long id = TableKeys.tableIdOf(keys.start().unsafeArray()).orElseThrow(this::invalid);
    KeyAccess range = KeyAccess.of(Kind.DELETE, keys.start(), keys.end());
    require(range.isWithin(KeyRange.prefix(TableKeys.tablePrefix(id))));
    Scope scope = Scope.of(owners.name(id).orElseThrow(this::invalid));
    if (owners.staged(id).isPresent()) {
      user.requireAny(scope, INSERT, CREATE, DELETE, DROP);
    } else if (range.overlaps(TableKeys.tableRange(id))) {
      user.requireAny(scope, DROP, DELETE);
    } else {
      user.requireAny(scope, ALTER);
    }
  }

  private static TableName nameIn(MatchResult parts) {
    return new TableName(parts.group(1), parts.group(2));
  }

  private static long idIn(MatchResult parts) {
    return HexFormat.fromHexDigitsToLong(parts.group(1));
  }

  private void require(boolean valid) {
    if (!valid) {
      throw invalid();
    }
  }

  private Denial invalid() {
    return user.notAdministrator("to write a catalog record that no schema change produces");
  }
}

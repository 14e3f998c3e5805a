package io.arrowraft.catalog.change;

import static io.arrowraft.table.codec.StoredMessages.named;

import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.proto.CatalogProtos;
import io.arrowraft.catalog.record.CatalogRecords;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.codec.ConstraintCodec;
import io.arrowraft.table.codec.SchemaEditCodec;
import io.arrowraft.table.codec.StoredMessages;
import io.arrowraft.table.codec.TableSchemaCodec;
import io.arrowraft.table.error.SchemaException;

/** Serializes jobs. */
final class JobCodec {
  private JobCodec() {}

  static Bytes encode(Job job) {
    return CatalogRecords.encode(
        CatalogProtos.Job.newBuilder()
            .setId(job.id())
            .setTable(ConstraintCodec.toProto(job.table()))
            .setChange(toProto(job.change()))
            .setChecksForeignKeys(job.checksForeignKeys())
            .setPhase(job.phase().name())
            .setStage(job.stage().name())
            .setTableId(job.tableId())
            .setLastColumnId(job.lastColumnId())
            .setLastIndexId(job.lastIndexId())
            .setState(job.state().name())
            .setSchemaVersion(job.schemaVersion())
            .setRowsDone(job.fill().rowsDone())
            .setRowsExpected(job.fill().rowsExpected())
            .setScanComplete(job.fill().complete())
            .setScanParts(job.fill().parts())
            .setCancelled(job.cancelled())
            .setFailure(job.failure())
            .setFailureKind(job.failureKind().name())
            .setOwner(job.owner())
            .setOwnedUntilMillis(job.ownedUntilMillis())
            .build());
  }

  static Job decode(Bytes key, Bytes stored) {
    return CatalogRecords.decode(
        "the schema change at " + key, stored, CatalogProtos.Job.parser(), JobCodec::fromProto);
  }

  private static Job fromProto(CatalogProtos.Job in) {
    if (in.getScanParts() < 0 || in.getScanParts() > ParallelBackfill.PARTS_MAX) {
      throw new SchemaException("A scan cannot have " + in.getScanParts() + " parts.");
    }
    return new Job(
        in.getId(),
        ConstraintCodec.fromProto(in.getTable()),
        fromProto(in.getChange()),
        in.getChecksForeignKeys(),
        named(Job.Phase.values(), in.getPhase()),
        named(Job.Stage.values(), in.getStage()),
        in.getTableId(),
        in.getLastColumnId(),
        in.getLastIndexId(),
        named(SchemaState.values(), in.getState()),
        in.getSchemaVersion(),
        new Job.Fill(
            in.getRowsDone(), in.getRowsExpected(), in.getScanComplete(), in.getScanParts()),
        in.getCancelled(),
        in.getFailure(),
        named(SchemaChangeException.Kind.values(), in.getFailureKind()),
        in.getOwner(),
        in.getOwnedUntilMillis());
  }

  private static CatalogProtos.Change toProto(SchemaChange change) {
    CatalogProtos.Change.Builder out = CatalogProtos.Change.newBuilder();
    if (change instanceof SchemaChange.RenameTable rename) {
      out.getRenameBuilder()
          .setTo(ConstraintCodec.toProto(rename.to()))
          .setMatching(rename.matching().name());
    } else if (change instanceof SchemaChange.Truncate) {
      out.setTruncate(CatalogProtos.Change.Truncate.getDefaultInstance());
    } else if (change instanceof SchemaChange.Replace replace) {
      out.setReplace(TableSchemaCodec.toProto(replace.definition()));
    } else if (change instanceof SchemaChange.Swap swap) {
      CatalogProtos.Change.Swap.Builder fields =
          out.getSwapBuilder()
              .setStaged(TableSchemaCodec.toProto(swap.staged()))
              .setReclaim(swap.reclaim())
              .setSameDefinition(swap.sameDefinition())
              .setOnlyIfEmpty(swap.onlyIfEmpty())
              .setReplacedTableId(swap.replacedTableId())
              .setRestoredOver(swap.restoredOver())
              .setAltersTable(swap.altersTable());
      swap.unchangedSince().map(Timestamp::value).ifPresent(fields::setUnchangedSince);
    } else {
      out.getAlterBuilder()
          .addAllActions(
              ((SchemaChange.Alter) change)
                  .actions().stream().map(JobCodec::actionToProto).toList());
    }
    return out.build();
  }

  private static SchemaChange fromProto(CatalogProtos.Change in) {
    CatalogProtos.Change.Swap swap = in.getSwap();
    return switch (in.getKindCase()) {
      case ALTER ->
          new SchemaChange.Alter(
              in.getAlter().getActionsList().stream().map(JobCodec::fromProto).toList());
      case RENAME ->
          new SchemaChange.RenameTable(
              ConstraintCodec.fromProto(in.getRename().getTo()),
              named(NameMatching.values(), in.getRename().getMatching()));
      case TRUNCATE -> new SchemaChange.Truncate();
      case REPLACE -> new SchemaChange.Replace(TableSchemaCodec.fromProto(in.getReplace()));
      case SWAP ->
          new SchemaChange.Swap(
              TableSchemaCodec.fromProto(swap.getStaged()),
              swap.getReclaim(),
              swap.getSameDefinition(),
              swap.getOnlyIfEmpty(),
              swap.getReplacedTableId(),
              StoredMessages.optional(swap.hasUnchangedSince(), swap.getUnchangedSince())
                  .map(Timestamp::new),
              swap.getRestoredOver(),
              swap.getAltersTable());
      case KIND_NOT_SET -> throw StoredMessages.unknown("kind of change");
    };
  }

  private static CatalogProtos.Action actionToProto(SchemaChange.Action action) {
    CatalogProtos.Action.Builder out = CatalogProtos.Action.newBuilder();
    if (action instanceof SchemaChange.AddIndex add) {
      out.getAddIndexBuilder()
          .setName(add.name())
          .setUnique(add.unique())
          .addAllColumns(add.columns());
    } else if (action instanceof SchemaChange.DropIndex drop) {
      out.setDropIndex(drop.name());
    } else if (action instanceof SchemaChange.AddColumns add) {
      out.getAddColumnsBuilder()
          .addAllColumns(add.columns().stream().map(TableSchemaCodec::toProto).toList());
    } else if (action instanceof SchemaChange.DropColumns drop) {
      out.getDropColumnsBuilder().addAllNames(drop.names());
    } else if (action instanceof SchemaChange.Edit edit) {
      out.getEditsBuilder()
          .addAllEdits(edit.edits().stream().map(SchemaEditCodec::toProto).toList());
    } else if (action instanceof SchemaChange.AddConstraint add) {
      out.setAddConstraint(ConstraintCodec.toProto(add.constraint()));
    } else {
      out.setSetNotNull(((SchemaChange.SetNotNull) action).column());
    }
    return out.build();
  }

  private static SchemaChange.Action fromProto(CatalogProtos.Action in) {
    CatalogProtos.Action.AddIndex index = in.getAddIndex();
    return switch (in.getKindCase()) {
      case ADD_INDEX ->
          new SchemaChange.AddIndex(index.getName(), index.getUnique(), index.getColumnsList());
      case DROP_INDEX -> new SchemaChange.DropIndex(in.getDropIndex());
      case ADD_COLUMNS ->
          new SchemaChange.AddColumns(
              TableSchemaCodec.fromProto(in.getAddColumns().getColumnsList()));
      case DROP_COLUMNS -> new SchemaChange.DropColumns(in.getDropColumns().getNamesList());
      case EDITS ->
          new SchemaChange.Edit(
              in.getEdits().getEditsList().stream().map(SchemaEditCodec::fromProto).toList());
      case ADD_CONSTRAINT ->
          new SchemaChange.AddConstraint(ConstraintCodec.fromProto(in.getAddConstraint()));
      case SET_NOT_NULL -> new SchemaChange.SetNotNull(in.getSetNotNull());
      case KIND_NOT_SET -> throw StoredMessages.unknown("kind of action");
    };
  }
}

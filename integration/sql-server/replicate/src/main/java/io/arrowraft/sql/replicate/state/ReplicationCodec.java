package io.arrowraft.sql.replicate.state;

import io.arrowraft.catalog.record.CatalogRecords;
import io.arrowraft.keys.Bytes;
import io.arrowraft.sql.replicate.proto.ReplicationProtos;
import io.arrowraft.sql.replicate.schema.SourceTable;
import io.arrowraft.sql.replicate.source.SourcePosition;
import io.arrowraft.table.codec.StoredMessages;
import io.arrowraft.table.codec.TableSchemaCodec;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Converts the records of a replication to and from the messages of {@code replication.proto}.
 * Decoding fails as described in {@link CatalogRecords#decode}.
 */
final class ReplicationCodec {
  private ReplicationCodec() {}

  static Bytes encode(ReplicationState state) {
    ReplicationProtos.State.Builder out =
        ReplicationProtos.State.newBuilder()
            .setSource(state.source())
            .setDatabase(state.database())
            .setServer(state.server())
            .setOwner(state.owner())
            .setPosition(toProto(state.position()))
            .putAllFileCreatedSecondsByServer(state.file())
            .setCollation(state.collation())
            .setCurrentMillis(state.currentMillis())
            .setUpdatedMillis(state.updatedMillis());
    state
        .prepared()
        .forEach((xid, tables) -> out.addPreparedBuilder().setXid(xid).addAllChangedTables(tables));
    return CatalogRecords.encode(out.build());
  }

  static Bytes encode(ReplicaTable table) {
    ReplicationProtos.Table.Builder out =
        ReplicationProtos.Table.newBuilder().setPhase(table.phase().name());
    // The reason can be the message of an exception, which may have none.
    out.setReason(String.valueOf(table.reason()));
    if (table.table() != null) {
      out.setSource(toProto(table.table()));
    }
    if (table.since() != null) {
      out.setSince(toProto(table.since()));
    }
    return CatalogRecords.encode(out.build());
  }

  static ReplicationState decodeState(String namespace, Bytes stored) {
    return CatalogRecords.decode(
        "the replication into " + namespace,
        stored,
        ReplicationProtos.State.parser(),
        ReplicationCodec::fromProto);
  }

  static ReplicaTable decodeTable(String name, Bytes stored) {
    return CatalogRecords.decode(
        "replicated table " + name,
        stored,
        ReplicationProtos.Table.parser(),
        ReplicationCodec::fromProto);
  }

  private static ReplicationProtos.Table.Source toProto(SourceTable table) {
    return ReplicationProtos.Table.Source.newBuilder()
        .setSchema(TableSchemaCodec.toProto(table.schema()))
        .setCharacterSet(table.characterSet())
        .putAllColumnCharacterSets(table.characterSets())
        .setHiddenColumns(table.hiddenColumns())
        .addAllHiddenInputs(table.hiddenInputs())
        .addAllOmissions(table.omissions())
        .build();
  }

  private static ReplicationProtos.Position toProto(SourcePosition position) {
    ReplicationProtos.Position.Builder out = ReplicationProtos.Position.newBuilder();
    if (position instanceof SourcePosition.FileOffset at) {
      out.getFileOffsetBuilder().setFile(at.file()).setOffset(at.offset());
    } else if (position instanceof SourcePosition.Gtids) {
      out.setMysqlGtids(position.text());
    } else {
      out.setMariadbGtids(position.text());
    }
    return out.build();
  }

  private static ReplicationState fromProto(ReplicationProtos.State in) {
    Map<String, Set<String>> prepared = new TreeMap<>();
    for (ReplicationProtos.State.PreparedTransaction transaction : in.getPreparedList()) {
      prepared.put(transaction.getXid(), new TreeSet<>(transaction.getChangedTablesList()));
    }
    return new ReplicationState(
        in.getSource(),
        in.getDatabase(),
        in.getServer(),
        in.getOwner(),
        fromProto(in.getPosition()),
        new TreeMap<>(in.getFileCreatedSecondsByServerMap()),
        in.getCollation(),
        prepared,
        in.getCurrentMillis(),
        in.getUpdatedMillis());
  }

  private static ReplicaTable fromProto(ReplicationProtos.Table in) {
    return new ReplicaTable(
        StoredMessages.named(ReplicaTable.Phase.values(), in.getPhase()),
        in.hasSource() ? fromProto(in.getSource()) : null,
        in.hasSince() ? fromProto(in.getSince()) : null,
        in.getReason());
  }

  private static SourceTable fromProto(ReplicationProtos.Table.Source in) {
    return new SourceTable(
        TableSchemaCodec.fromProto(in.getSchema()),
        in.getCharacterSet(),
        new TreeMap<>(in.getColumnCharacterSetsMap()),
        in.getHiddenColumns(),
        new TreeSet<>(in.getHiddenInputsList()),
        List.copyOf(in.getOmissionsList()));
  }

  private static SourcePosition fromProto(ReplicationProtos.Position in) {
    return switch (in.getKindCase()) {
      case FILE_OFFSET ->
          new SourcePosition.FileOffset(
              in.getFileOffset().getFile(), in.getFileOffset().getOffset());
      case MYSQL_GTIDS -> SourcePosition.Gtids.of(in.getMysqlGtids());
      case MARIADB_GTIDS -> SourcePosition.Domains.of(in.getMariadbGtids());
      case KIND_NOT_SET -> throw StoredMessages.unknown("position kind");
    };
  }
}

package io.arrowraft.sql.session.binlog;

import io.arrowraft.catalog.record.CatalogRecords;
import io.arrowraft.keys.Bytes;
import io.arrowraft.sql.session.binlog.BinlogRecords.Lease;
import io.arrowraft.sql.session.binlog.BinlogRecords.Mode;
import io.arrowraft.sql.session.binlog.proto.BinlogProtos;
import io.arrowraft.table.codec.StoredMessages;

/**
 * Converts the records of the binlog to and from the messages of {@code binlog.proto}. Decoding
 * fails as described in {@link CatalogRecords#decode}.
 */
public final class BinlogCodec {
  private BinlogCodec() {}

  public static Bytes encode(BinlogState state) {
    return CatalogRecords.encode(
        BinlogProtos.State.newBuilder()
            .setUuid(state.uuid())
            .setActive(state.active())
            .setCheckpoint(state.checkpoint())
            .setEnd(toProto(state.end()))
            .setLastGap(state.lastGap())
            .build());
  }

  public static Bytes encode(BinlogFile file) {
    return CatalogRecords.encode(
        BinlogProtos.File.newBuilder()
            .setNumber(file.number())
            .setTransactionsBefore(file.transactionsBefore())
            .setCreatedMillis(file.createdMillis())
            .setPreviousSize(file.previousSize())
            .build());
  }

  public static Bytes encode(Lease lease) {
    return CatalogRecords.encode(
        BinlogProtos.Lease.newBuilder()
            .setHolder(lease.holder())
            .setServer(lease.server())
            .setUntilMillis(lease.untilMillis())
            .setError(lease.error())
            .build());
  }

  static Bytes encode(Mode mode) {
    return CatalogRecords.encode(BinlogProtos.Database.newBuilder().setMode(mode.name()).build());
  }

  static BinlogState decodeState(Bytes stored) {
    return CatalogRecords.decode(
        "the binlog's state",
        stored,
        BinlogProtos.State.parser(),
        in ->
            new BinlogState(
                in.getUuid(),
                in.getActive(),
                in.getCheckpoint(),
                fromProto(in.getEnd()),
                in.getLastGap()));
  }

  static BinlogFile decodeFile(Bytes stored) {
    return CatalogRecords.decode(
        "a binlog file",
        stored,
        BinlogProtos.File.parser(),
        in ->
            new BinlogFile(
                in.getNumber(),
                in.getTransactionsBefore(),
                in.getCreatedMillis(),
                in.getPreviousSize()));
  }

  static Lease decodeLease(Bytes stored) {
    return CatalogRecords.decode(
        "the binlog writer's lease",
        stored,
        BinlogProtos.Lease.parser(),
        in -> new Lease(in.getHolder(), in.getServer(), in.getUntilMillis(), in.getError()));
  }

  static Mode decodeMode(Bytes stored) {
    return CatalogRecords.decode(
        "a database's binlog setting",
        stored,
        BinlogProtos.Database.parser(),
        in -> StoredMessages.named(Mode.values(), in.getMode()));
  }

  private static BinlogProtos.Position toProto(BinlogPosition position) {
    return BinlogProtos.Position.newBuilder()
        .setFile(position.file())
        .setOffset(position.offset())
        .setTransactions(position.transactions())
        .build();
  }

  private static BinlogPosition fromProto(BinlogProtos.Position in) {
    return new BinlogPosition(in.getFile(), in.getOffset(), in.getTransactions());
  }
}

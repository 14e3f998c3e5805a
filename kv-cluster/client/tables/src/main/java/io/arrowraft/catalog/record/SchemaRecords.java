package io.arrowraft.catalog.record;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.codec.TableSchemaCodec;
import io.arrowraft.table.proto.SchemaProtos;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Reads, encodes and decodes stored table schemas. */
public final class SchemaRecords {

  private SchemaRecords() {}

  /** Returns a table's schema, or empty if the table does not exist. */
  public static CompletableFuture<Optional<TableSchema>> find(
      TransactionalReader reader, TableName name) {
    return reader
        .get(MetaKeys.table(name))
        .thenApply(stored -> stored.map(bytes -> decode(name, bytes)));
  }

  /** Returns a table's schema, or fails with {@link ErrorCode#UNKNOWN_TABLE}. */
  public static CompletableFuture<TableSchema> get(TransactionalReader reader, TableName name) {
    return find(reader, name).thenApply(found -> found.orElseThrow(() -> unknown(name)));
  }

  /** Fails with {@link ErrorCode#PERMISSION_DENIED} if a table is a replica. */
  public static void requireWritable(TableSchema table) {
    if (table.isReplica()) {
      throw new InvalidRequestException(ErrorCode.PERMISSION_DENIED, readOnly(table));
    }
  }

  /** Returns the reason why a replica cannot be changed. */
  public static String readOnly(TableSchema replica) {
    return "Table %s is a read-only replica of a MySQL table. Change it in the source, or end the replication with `arrowraft replicate promote`."
        .formatted(replica.tableName());
  }

  public static Bytes encode(TableSchema schema) {
    return CatalogRecords.encode(TableSchemaCodec.toProto(schema));
  }

  public static InvalidRequestException unknown(TableName name) {
    return new InvalidRequestException(
        ErrorCode.UNKNOWN_TABLE, "Table " + name + " does not exist");
  }

  public static TableSchema decode(TableName name, Bytes bytes) {
    return CatalogRecords.decode(
        "table " + name, bytes, SchemaProtos.Table.parser(), TableSchemaCodec::fromProto);
  }
}

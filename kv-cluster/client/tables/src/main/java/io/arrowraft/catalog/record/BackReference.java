package io.arrowraft.catalog.record;

import io.arrowraft.catalog.proto.CatalogProtos;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.table.TableName;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Lists a table among those whose enforced foreign keys may refer to a parent. It is derived from
 * the child's schema, and has a separate key under the parent's name, whether or not the parent
 * exists. One without a foreign key is harmless.
 *
 * @param announcedAt distinguishes the record from earlier ones for the same tables
 * @param validating whether the child's rows are being checked before it is created. A writer that
 *     removes a row of the parent must then delete this record, which repeats the check
 */
public record BackReference(Timestamp announcedAt, boolean validating) {
  /** Returns the back-references of a table, by child. */
  public static CompletableFuture<Map<TableName, BackReference>> of(
      TransactionalReader reader, TableName parent) {
    return PrefixScan.pairs(reader, MetaKeys.backReferences(parent))
        .thenApply(
            pairs -> {
              Map<TableName, BackReference> children = new TreeMap<>();
              pairs.forEach(
                  pair -> children.put(MetaKeys.childOf(pair.key()), decode(pair.value())));
              return children;
            });
  }

  public Bytes encode() {
    return CatalogRecords.encode(
        CatalogProtos.BackReference.newBuilder()
            .setAnnouncedAt(announcedAt.value())
            .setValidating(validating)
            .build());
  }

  public static BackReference decode(Bytes stored) {
    return CatalogRecords.decode(
        "a foreign key's back-reference",
        stored,
        CatalogProtos.BackReference.parser(),
        in -> new BackReference(new Timestamp(in.getAnnouncedAt()), in.getValidating()));
  }
}

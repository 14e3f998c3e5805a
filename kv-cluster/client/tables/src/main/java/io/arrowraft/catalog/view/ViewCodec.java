package io.arrowraft.catalog.view;

import io.arrowraft.catalog.proto.CatalogProtos;
import io.arrowraft.catalog.record.CatalogRecords;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.TableName;
import io.arrowraft.table.codec.StoredMessages;

/** Serializes views. */
public final class ViewCodec {
  private static final int BYTES_MAX = 1 << 20;

  private ViewCodec() {}

  static Bytes encode(TableName name, ViewDefinition view) {
    CatalogProtos.View.Builder out =
        CatalogProtos.View.newBuilder()
            .setQuery(view.query())
            .setColumns(view.columns())
            .addAllQueryColumns(view.queryColumns())
            .addAllNamespace(view.namespace())
            .putAllSettings(view.settings())
            .putAllProperties(view.properties());
    view.schemaMode().ifPresent(out::setSchemaMode);
    view.catalog().ifPresent(out::setCatalog);
    Bytes record = CatalogRecords.encode(out.build());
    if (record.length() > BYTES_MAX) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "The definition of view %s has %d bytes, but the limit is %d. Split it into several views."
              .formatted(name, record.length(), BYTES_MAX));
    }
    return record;
  }

  public static ViewDefinition decode(TableName name, Bytes stored) {
    return CatalogRecords.decode(
        "view " + name,
        stored,
        CatalogProtos.View.parser(),
        in ->
            new ViewDefinition(
                in.getQuery(),
                in.getColumns(),
                in.getQueryColumnsList(),
                StoredMessages.optional(in.hasSchemaMode(), in.getSchemaMode()),
                StoredMessages.optional(in.hasCatalog(), in.getCatalog()),
                in.getNamespaceList(),
                in.getSettingsMap(),
                in.getPropertiesMap()));
  }
}

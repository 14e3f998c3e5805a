package io.arrowraft.catalog.name;

import io.arrowraft.catalog.proto.CatalogProtos;
import io.arrowraft.catalog.record.CatalogRecords;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import java.util.Map;
import java.util.TreeMap;

/** Serializes the properties of a namespace. */
public final class NamespaceRecord {
  private static final int BYTES_MAX = 64 << 10;

  private NamespaceRecord() {}

  public static Bytes encode(String namespace, Map<String, String> properties) {
    Bytes record =
        CatalogRecords.encode(
            CatalogProtos.Namespace.newBuilder().putAllProperties(properties).build());
    if (record.length() > BYTES_MAX) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "The properties of namespace %s exceed the total size limit of %d bytes"
              .formatted(namespace, BYTES_MAX));
    }
    return record;
  }

  public static Map<String, String> decode(String namespace, Bytes stored) {
    return CatalogRecords.decode(
        "namespace " + namespace,
        stored,
        CatalogProtos.Namespace.parser(),
        in -> new TreeMap<>(in.getPropertiesMap()));
  }
}

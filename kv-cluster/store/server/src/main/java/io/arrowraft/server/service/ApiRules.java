package io.arrowraft.server.service;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.kvrpcpb.APIVersion;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.server.raw.ApiVersion;
import java.util.List;

/**
 * Validates requests and keys against the cluster's API version.
 *
 * <pre>
 * cluster   transactional requests               raw requests
 * V1        api_version V1 or V1TTL              api_version V1 or V1TTL
 * V2        V2: keys start with x                V2: keys start with r
 *           V1: keys start with m or t (tables)
 * </pre>
 */
record ApiRules(ApiVersion version) {
  /**
   * The {@code keyspace_id} that clients send when they use no keyspace. Older clients send 0
   * instead.
   */
  private static final int NO_KEYSPACE = -1;

  private static final byte RAW = 'r';
  private static final byte TRANSACTIONAL = 'x';

  /** Key prefixes for metadata and for rows and indexes, used by TiDB and by Arrowraft's tables. */
  private static final byte METADATA = 'm';

  private static final byte TABLE = 't';

  /** Length of a V2 key prefix: one mode byte and a three-byte keyspace id. */
  private static final int PREFIX = 4;

  /** Rejects a request whose API version or keyspace the cluster does not support. */
  void require(Context context) {
    APIVersion requested = context.getApiVersion();
    boolean known =
        requested == APIVersion.V1
            || requested == APIVersion.V1TTL
            || (requested == APIVersion.V2 && version == ApiVersion.V2);
    if (!known) {
      throw new InvalidStoreRequestException(
          "api_version %s is not supported: this cluster uses %s. Set the client's API version to %s."
              .formatted(
                  requested == APIVersion.UNRECOGNIZED ? context.getApiVersionValue() : requested,
                  version,
                  version));
    }
    boolean keyspace = context.getKeyspaceId() != 0 && context.getKeyspaceId() != NO_KEYSPACE;
    if (requested != APIVersion.V2 && (keyspace || !context.getKeyspaceName().isEmpty())) {
      throw new InvalidStoreRequestException(
          "Keyspaces require api_version V2, but this "
              + (version == ApiVersion.V1 ? "cluster uses V1" : "request uses " + requested)
              + ".");
    }
  }

  /**
   * Rejects a raw request that does not use API V2 on a V2 cluster, where it would find no data.
   */
  void requireRaw(Context context) {
    if (version == ApiVersion.V2 && context.getApiVersion() != APIVersion.V2) {
      throw new InvalidStoreRequestException(
          "Raw requests must use api_version V2, because this cluster was started with"
              + " storage.api-version = 2. Set the client's API version to V2, or use a V1"
              + " cluster.");
    }
  }

  /**
   * Rejects transactional writes to keys outside the prefixes allowed for the request's API
   * version.
   */
  void requireAllowedPrefix(Context context, List<Mutation> mutations) {
    if (version == ApiVersion.V1) {
      return;
    }
    boolean inKeyspace = context.getApiVersion() == APIVersion.V2;
    for (Mutation mutation : mutations) {
      ByteString key = mutation.getKey();
      byte kind = key.isEmpty() ? 0 : key.byteAt(0);
      boolean fits =
          inKeyspace
              ? kind == TRANSACTIONAL && key.size() >= PREFIX
              : kind == METADATA || kind == TABLE;
      if (!fits) {
        throw new InvalidStoreRequestException(
            inKeyspace
                ? "In API V2, a transactional key must start with x and a three-byte keyspace id."
                : "Keys outside of tables must use api_version V2, because this cluster was started"
                    + " with storage.api-version = 2. Set the client's API version to V2, or use"
                    + " a V1 cluster.");
      }
    }
  }

  /** Validates a raw key for writing and returns its stored form. */
  byte[] storedKey(byte[] key) {
    if (version == ApiVersion.V2 && (key.length < PREFIX || key[0] != RAW)) {
      throw new InvalidStoreRequestException(
          "In API V2, a raw key must start with r and a three-byte keyspace id.");
    }
    return version.stored(key);
  }
}

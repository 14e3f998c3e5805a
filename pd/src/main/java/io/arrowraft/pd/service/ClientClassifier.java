package io.arrowraft.pd.service;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.pdpb.RequestHeader;
import io.arrowraft.rpc.OwnCallers;
import io.arrowraft.runtime.LruCache;
import io.arrowraft.runtime.rpc.RpcCall;

/**
 * Classifies each connection as a raw or a transactional client from its earlier requests, because
 * the protocol does not carry the client type. See decision record 0010. Confined to the event
 * loop.
 */
final class ClientClassifier {
  /**
   * Maximum number of tracked connections. A connection that is evicted from the cache is
   * reclassified by its later requests.
   */
  private static final int CONNECTIONS_MAX = 50_000;

  private enum Kind {
    RAW,
    TRANSACTIONAL
  }

  private final LruCache<String, Kind> byConnection = LruCache.ofEntries(CONNECTIONS_MAX);

  /**
   * Classifies the caller's connection as transactional, unless it is already classified. Only
   * transactional clients request timestamps.
   */
  void onTimestamp(RpcCall call) {
    if (byConnection.get(call.peer()) == null) {
      byConnection.put(call.peer(), Kind.TRANSACTIONAL);
    }
  }

  /**
   * Returns the format in which region boundaries are returned to a caller.
   *
   * @param keys the keys in the request; empty for a lookup by region id
   */
  RegionBoundaryFormat view(RequestHeader header, RpcCall call, Iterable<ByteString> keys) {
    if (header.getCallerComponent().equals(OwnCallers.COMPONENT)) {
      return RegionBoundaryFormat.STORED;
    }
    for (ByteString key : keys) {
      // Transactional clients encode every key that they look up, so an unencoded key identifies
      // a raw client.
      if (!key.isEmpty() && !Memcomparable.isEncoded(key.toByteArray())) {
        byConnection.put(call.peer(), Kind.RAW);
        return RegionBoundaryFormat.STORED;
      }
    }
    // Default to the raw format. A wrong boundary makes raw clients skip data silently, whereas
    // transactional clients reject it and retry.
    return byConnection.get(call.peer()) == Kind.TRANSACTIONAL
        ? RegionBoundaryFormat.ENCODED
        : RegionBoundaryFormat.STORED;
  }
}

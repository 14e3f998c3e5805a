package io.arrowraft.pd.service;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.pdpb.RequestHeader;
import io.arrowraft.rpc.OwnCallers;
import io.arrowraft.runtime.rpc.RpcCall;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Classifies each connection as a raw or a transactional client from its earlier requests, because
 * the protocol does not carry the client type. See decision record 0002. Confined to the event
 * loop.
 */
final class ClientKinds {
  /**
   * Maximum number of tracked connections. An evicted one is reclassified by its later requests.
   */
  private static final int CONNECTIONS_MAX = 50_000;

  private enum Kind {
    RAW,
    TRANSACTIONAL
  }

  /** Least recently used first. */
  private final LinkedHashMap<String, Kind> byConnection = new LinkedHashMap<>(16, 0.75f, true);

  /** Records a timestamp request, which only transactional clients send. */
  void onTimestamp(RpcCall call) {
    if (byConnection.get(call.peer()) == null) {
      remember(call, Kind.TRANSACTIONAL);
    }
  }

  /**
   * Returns the format in which region boundaries are returned to a caller.
   *
   * @param keys the keys in the request; empty for a lookup by region id
   */
  RegionView view(RequestHeader header, RpcCall call, Iterable<ByteString> keys) {
    if (header.getCallerComponent().equals(OwnCallers.COMPONENT)) {
      return RegionView.STORED;
    }
    for (ByteString key : keys) {
      // Transactional clients encode every key that they look up.
      if (!key.isEmpty() && !Memcomparable.isEncoded(key.toByteArray())) {
        remember(call, Kind.RAW);
        return RegionView.STORED;
      }
    }
    // Default to the raw format. A wrong boundary makes raw clients skip data silently, whereas
    // transactional clients reject it and retry.
    return byConnection.get(call.peer()) == Kind.TRANSACTIONAL
        ? RegionView.ENCODED
        : RegionView.STORED;
  }

  private void remember(RpcCall call, Kind kind) {
    byConnection.put(call.peer(), kind);
    if (byConnection.size() > CONNECTIONS_MAX) {
      Iterator<Map.Entry<String, Kind>> oldest = byConnection.entrySet().iterator();
      oldest.next();
      oldest.remove();
    }
  }
}

package io.arrowraft.sql.session;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.kv.KvClient;
import java.util.ArrayList;
import java.util.List;

/**
 * The clients through which sessions send their reads and writes. Each has its own event loop and
 * connections, because one event loop can keep only a few cores busy. Schemas, their leases and
 * generated keys always come from the engine's own client, which is the first shard. Thread-safe.
 */
final class ClientShards implements AutoCloseable {
  private final List<KvClient> shards = new ArrayList<>();

  ClientShards(KvClient first, int count) {
    shards.add(first);
    try {
      while (shards.size() < count) {
        shards.add(AsyncClient.connect(first.options(), first.calls().environment().meters()));
      }
    } catch (RuntimeException failure) {
      close();
      throw failure;
    }
  }

  KvClient of(long sessionId) {
    return shards.get(Math.floorMod(sessionId, shards.size()));
  }

  /** Closes the shards other than the first. */
  @Override
  public void close() {
    shards.stream().skip(1).forEach(KvClient::close);
  }
}

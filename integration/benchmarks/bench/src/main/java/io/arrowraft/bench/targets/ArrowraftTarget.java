package io.arrowraft.bench.targets;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Three Arrowraft stores and one client in this process, using gRPC and RocksDB. */
public final class ArrowraftTarget implements TargetFactory {
  @Override
  public KeyValueTarget open(Path directory, int regions) {
    EmbeddedCluster cluster = cluster(directory, regions);
    return new Running(cluster, AsyncClient.connect(ClientOptions.of(cluster.pdAddress())));
  }

  /** Starts three stores and splits the key space into {@code regions} regions. */
  public static EmbeddedCluster cluster(Path directory, int regions) {
    EmbeddedCluster cluster = EmbeddedCluster.start(EmbeddedOptions.defaults(directory));
    split(ClientOptions.of(cluster.pdAddress()), regions);
    return cluster;
  }

  static void split(ClientOptions cluster, int regions) {
    try (AsyncClient client = AsyncClient.connect(cluster)) {
      client.await(client.split(KeySpace.RAW, splitKeys(regions)));
    }
  }

  /** Returns the split keys that divide the key space evenly. */
  public static List<Bytes> splitKeys(int regions) {
    List<Bytes> splitKeys = new ArrayList<>();
    for (int region = 1; region < regions; region++) {
      long splitKey = Long.divideUnsigned(-1L, regions) * region;
      splitKeys.add(Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(splitKey).array()));
    }
    return splitKeys;
  }

  private record Running(EmbeddedCluster cluster, AsyncClient client) implements KeyValueTarget {
    @Override
    public void put(byte[] key, byte[] value) {
      client.await(client.raw().put(Bytes.wrap(key), Bytes.wrap(value)));
    }

    @Override
    public byte[] get(byte[] key) {
      return client.await(client.raw().get(Bytes.wrap(key))).map(Bytes::unsafeArray).orElse(null);
    }

    @Override
    public long syncs() {
      return cluster.logSyncs();
    }

    @Override
    public void close() {
      client.close();
      cluster.close();
    }
  }
}

package io.arrowraft.bench.targets;

import io.arrowraft.embedded.EmbeddedCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;
import org.tikv.common.TiConfiguration;
import org.tikv.common.TiSession;
import org.tikv.raw.RawKVClient;
import org.tikv.shade.com.google.protobuf.ByteString;

/**
 * Three Arrowraft stores and TiKV's official Java client in this process, using gRPC and RocksDB.
 * That client sends one request per operation.
 */
public final class OfficialClientTarget implements TargetFactory {
  private static final int TIMEOUT_MILLIS = 20_000;

  @Override
  public KeyValueTarget open(Path directory, int regions) {
    EmbeddedCluster cluster = ArrowraftTarget.cluster(directory, regions);
    return connect(cluster.pdAddress(), List.of(), cluster::logSyncs, cluster::close);
  }

  static KeyValueTarget connect(
      String pdAddress, List<ProcessHandle> storeProcesses, LongSupplier logSyncs, Runnable stop) {
    TiConfiguration configuration = TiConfiguration.createRawDefault(pdAddress);
    // Use the same timeout as the Arrowraft client. The default of two or three seconds is too
    // short for a cold start on a busy machine.
    configuration.setRawKVWriteTimeoutInMS(TIMEOUT_MILLIS);
    configuration.setRawKVReadTimeoutInMS(TIMEOUT_MILLIS);
    configuration.setTimeout(TIMEOUT_MILLIS);
    TiSession session = TiSession.create(configuration);
    return new Running(session, session.createRawClient(), storeProcesses, logSyncs, stop);
  }

  private record Running(
      TiSession session,
      RawKVClient client,
      List<ProcessHandle> storeProcesses,
      LongSupplier logSyncs,
      Runnable stop)
      implements KeyValueTarget {
    @Override
    public void put(byte[] key, byte[] value) {
      client.put(ByteString.copyFrom(key), ByteString.copyFrom(value));
    }

    @Override
    public byte[] get(byte[] key) {
      return client.get(ByteString.copyFrom(key)).map(ByteString::toByteArray).orElse(null);
    }

    @Override
    public long syncs() {
      return logSyncs.getAsLong();
    }

    @Override
    public void close() {
      client.close();
      try {
        session.close();
      } catch (Exception failed) {
        throw new IllegalStateException("Failed to close the TiKV client", failed);
      }
      stop.run();
    }
  }
}

package io.arrowraft.bench.targets;

import java.nio.file.Path;

/** The processes that {@code arrowraft up} starts, and TiKV's Java client in this process. */
public final class UpTarget implements TargetFactory {
  @Override
  public KeyValueTarget open(Path directory, int regions) {
    UpCluster cluster = new UpCluster(directory);
    ArrowraftTarget.split(cluster.clientOptions(), regions);
    return OfficialClientTarget.connect(
        cluster.pdAddress(), cluster.stores(), () -> -1, cluster::close);
  }
}

package io.arrowraft.server.heartbeat;

import io.arrowraft.pd.client.PdClient;
import io.arrowraft.pd.client.RegionHeartbeats;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import io.arrowraft.raft.MultiRaft;
import io.arrowraft.server.merge.RegionMerges;
import io.arrowraft.server.replica.ReplicaHost;
import io.arrowraft.server.split.RegionSplitter;

/**
 * Owns the region heartbeat stream: sends heartbeats for the regions led by this store and receives
 * operator steps from the placement driver. May be called from any thread; each heartbeat is built
 * on its region's event loop.
 */
public final class RegionHeartbeater implements RegionHeartbeats.Listener {
  private final ReplicaHost.Directory<? extends Reporter> directory;
  private final HeartbeatResponseHandler steps;
  private volatile RegionHeartbeats stream;

  /**
   * A replica that sends heartbeats and executes operator steps. Used on the region's event loop.
   */
  public interface Reporter extends RegionSplitter.Splittable, RegionMerges.Mergeable {
    RegionHeartbeatBuilder reports();
  }

  public RegionHeartbeater(
      ReplicaHost.Directory<? extends Reporter> directory,
      RegionSplitter splits,
      RegionMerges merges) {
    this.directory = directory;
    this.steps = new HeartbeatResponseHandler(splits, merges);
  }

  public void open(PdClient pd) {
    stream = pd.openRegionHeartbeats(this);
  }

  /** Sends a heartbeat for a region if this store leads it. */
  public void report(Reporter peer) {
    peer.loop()
        .run(
            () -> {
              RegionHeartbeats open = stream;
              if (open != null && peer.group() != null) {
                peer.reports().next().ifPresent(open::report);
              }
            });
  }

  /** Sends heartbeats for all regions led by this store. */
  void reportAll() {
    directory.all().forEach(this::report);
  }

  /**
   * Divides the regions into {@code parts} groups and sends heartbeats for the leaders in group
   * {@code part}.
   */
  public void reportPart(int part, int parts) {
    for (Reporter peer : directory.all()) {
      if (MultiRaft.slotOf(peer.regionId(), parts) == part) {
        report(peer);
      }
    }
  }

  /**
   * Resends all heartbeats, because the placement driver may have restarted and lost its region
   * state (correctness rule 53).
   */
  @Override
  public void onConnected() {
    reportAll();
  }

  @Override
  public void onCommand(RegionHeartbeatResponse step) {
    directory
        .find(step.getRegionId())
        .ifPresent(peer -> peer.loop().execute(() -> steps.execute(peer, step)));
  }

  public void close() {
    RegionHeartbeats open = stream;
    stream = null;
    if (open != null) {
      open.close();
    }
  }
}

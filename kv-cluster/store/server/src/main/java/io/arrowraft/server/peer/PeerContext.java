package io.arrowraft.server.peer;

import io.arrowraft.pd.client.PdClient;
import io.arrowraft.raft.MultiRaft;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.server.region.ReadGuard;
import io.arrowraft.server.region.RegionObservers;
import io.arrowraft.server.replica.ReplicaHost;
import io.arrowraft.server.replica.StoreMeters;
import io.arrowraft.server.state.LocalSafePoint;
import io.arrowraft.storage.engine.Engine;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Context shared by all replicas of a store.
 *
 * @param configs the current configuration
 * @param regionLoops event loops that own the replicas, assigned by {@link MultiRaft#slotOf}
 * @param applyLoops event loops that apply entries, assigned in the same way
 * @param workers pool for scans
 * @param traffic total load of all regions
 * @param corruptReplicas corrupt replicas, which must not be used
 * @param safePoint the store's GC safe point
 * @param readGuard consulted before a replica read is allowed in a region led by this store
 */
record PeerContext(
    Environment environment,
    long storeId,
    AtomicReference<RegionConfig> configs,
    Engine engine,
    RegionObservers observers,
    PdClient pd,
    List<EventLoop> regionLoops,
    List<EventLoop> applyLoops,
    WorkerPool workers,
    StoreMeters meters,
    StoreTraffic traffic,
    ReadGuard readGuard,
    CorruptReplicas corruptReplicas,
    LocalSafePoint safePoint,
    RegionDirectory directory)
    implements ReplicaHost<RegionPeer> {
  PeerContext {
    regionLoops = List.copyOf(regionLoops);
    applyLoops = List.copyOf(applyLoops);
  }

  @Override
  public RegionConfig config() {
    return configs.get();
  }

  EventLoop regionLoop(long regionId) {
    return regionLoops.get(MultiRaft.slotOf(regionId, regionLoops.size()));
  }

  EventLoop applyLoop(long regionId) {
    return applyLoops.get(MultiRaft.slotOf(regionId, applyLoops.size()));
  }
}

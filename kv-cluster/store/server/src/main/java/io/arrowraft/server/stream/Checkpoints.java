package io.arrowraft.server.stream;

import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.StreamCheckpoint;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The persistent positions of a store's change stream consumers. A checkpoint is written to the
 * data engine before it takes effect. The write needs no sync: a checkpoint survives a crash only
 * if the entries applied before it do, and log compaction syncs the engine before it relies on a
 * checkpoint. Thread-safe.
 */
final class Checkpoints {
  private record Key(long regionId, String consumer) {}

  private final Engine engine;
  private final ConcurrentNavigableMap<Key, StreamPosition> positions =
      new ConcurrentSkipListMap<>(
          Comparator.comparingLong(Key::regionId).thenComparing(Key::consumer));

  Checkpoints(Engine engine) {
    this.engine = engine;
    for (StreamCheckpoint stored : RegionRecords.checkpoints(engine)) {
      long regionId = stored.getRegionId();
      positions.put(
          new Key(regionId, stored.getConsumer()),
          new StreamPosition(
              regionId, stored.getIndex(), stored.getVersion(), stored.getMerging()));
      deleteIfDestroyed(regionId);
    }
  }

  Optional<StreamPosition> find(String consumer, long regionId) {
    return Optional.ofNullable(positions.get(new Key(regionId, consumer)));
  }

  Collection<StreamPosition> all(long regionId) {
    return of(regionId).values();
  }

  List<StreamPosition> ofConsumer(String consumer) {
    return positions.entrySet().stream()
        .filter(each -> each.getKey().consumer().equals(consumer))
        .map(Map.Entry::getValue)
        .toList();
  }

  void put(String consumer, StreamPosition position, WriteBatch batch) {
    RegionRecords.putCheckpoint(
        batch,
        StreamCheckpoint.newBuilder()
            .setConsumer(consumer)
            .setRegionId(position.regionId())
            .setIndex(position.index())
            .setVersion(position.version())
            .setMerging(position.merging())
            .build());
    engine.write(batch, false);
    positions.put(new Key(position.regionId(), consumer), position);
    deleteIfDestroyed(position.regionId());
  }

  /** Removes all checkpoints of a destroyed replica. */
  void delete(long regionId) {
    of(regionId).keySet().forEach(key -> delete(key.consumer(), regionId));
  }

  void delete(String consumer, long regionId) {
    WriteBatch batch = new WriteBatch();
    RegionRecords.deleteCheckpoint(batch, regionId, consumer);
    engine.write(batch, false);
    positions.remove(new Key(regionId, consumer));
  }

  /**
   * Removes a region's checkpoints if its replica no longer exists. The replica may have been
   * destroyed just before a checkpoint was written, or just before a crash.
   */
  private void deleteIfDestroyed(long regionId) {
    if (RegionRecords.regionState(engine, regionId)
        .filter(state -> state.getPhase() != RegionPhase.TOMBSTONE)
        .isEmpty()) {
      delete(regionId);
    }
  }

  private Map<Key, StreamPosition> of(long regionId) {
    Key first = new Key(regionId, "");
    return regionId == Long.MAX_VALUE
        ? positions.tailMap(first)
        : positions.subMap(first, new Key(regionId + 1, ""));
  }
}

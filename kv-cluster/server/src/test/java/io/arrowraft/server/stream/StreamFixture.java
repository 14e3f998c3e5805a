package io.arrowraft.server.stream;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.store.ApplyState;
import io.arrowraft.proto.store.CommitMergeCommand;
import io.arrowraft.proto.store.LoggedEntry;
import io.arrowraft.proto.store.NewRegion;
import io.arrowraft.proto.store.PrepareMergeCommand;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.SplitCommand;
import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.core.HardState;
import io.arrowraft.raft.log.GroupLogState;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.raft.log.LogWrite;
import io.arrowraft.server.apply.RegionApplier;
import io.arrowraft.server.apply.RegionFixture;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.region.RegionObservers;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.replica.CommandCodec;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.memory.MemoryEngine;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A store without Raft: entries go into a log and through real appliers. Region 2 lies before 1.
 */
public final class StreamFixture implements LogStore {
  static final long LAG_MAX = 10;
  private static final long TERM = 6;

  private final Map<Long, NavigableMap<Long, Entry>> logs = new TreeMap<>();
  private final Map<Long, RegionApplier> appliers = new TreeMap<>();
  public MemoryEngine engine = new MemoryEngine();
  public RegionObservers observers;
  public ChangeStreams streams;
  int logReads;

  public StreamFixture() {
    RegionFixture.create(engine, RegionFixture.region(2, "", "c"), RegionFixture.PEER);
    RegionFixture.create(engine, RegionFixture.region(1, "c", ""), RegionFixture.PEER);
    crash();
  }

  /** Starts again with what was synced. */
  public void crash() {
    engine = engine.crash(() -> 0);
    appliers.clear();
    observers = new RegionObservers();
    streams = new ChangeStreams(engine, this, LAG_MAX);
    observers.register(streams);
  }

  RegionApplier applier(long regionId) {
    return appliers.computeIfAbsent(
        regionId,
        id ->
            RegionFixture.applier(
                engine,
                observers,
                RegionRecords.regionState(engine, id).orElseThrow().getRegion(),
                RegionRecords.applyState(engine, id).orElseThrow()));
  }

  NavigableMap<Long, Entry> log(long regionId) {
    return logs.computeIfAbsent(regionId, id -> new TreeMap<>());
  }

  RegionEpoch epoch(long regionId) {
    return applier(regionId).region().getRegionEpoch();
  }

  public RegionSnapshot view(long regionId) {
    return new RegionSnapshot(
        applier(regionId).region(), TERM, applier(regionId).appliedIndex(), engine.snapshot());
  }

  void apply(long regionId, byte[] command) {
    Entry entry = Entry.normal(TERM, applier(regionId).appliedIndex() + 1, command);
    log(regionId).put(entry.index(), entry);
    applier(regionId).apply(List.of(entry));
  }

  public void write(long regionId, WriteBatch.Operation... mutations) {
    apply(regionId, CommandCodec.data(epoch(regionId), List.of(mutations)));
  }

  /** What lies before the key in region 1 becomes region 100. */
  public void split(String key) {
    applier(1).childrenAreReserved();
    apply(1, RegionFixture.split(1, applier(1).region(), key).data());
  }

  /** What lies before a stored key in region 1 becomes another region. */
  public void split(byte[] key, long regionId) {
    NewRegion.Builder part =
        NewRegion.newBuilder()
            .setSplitKey(ByteString.copyFrom(key))
            .setRegionId(regionId)
            .addAllPeerIds(List.of(10 * regionId, 10 * regionId + 1, 10 * regionId + 2));
    applier(1).childrenAreReserved();
    apply(1, CommandCodec.split(epoch(1), SplitCommand.newBuilder().addParts(part).build()));
  }

  /** Compacts all logs to their ends. */
  public void dropLogs() {
    logs.clear();
  }

  void prepareMerge() {
    prepareMerge(2);
  }

  private void prepareMerge(long source) {
    apply(
        source,
        CommandCodec.prepareMerge(
            epoch(source),
            PrepareMergeCommand.newBuilder()
                .setMinIndex(applier(source).appliedIndex() + 1)
                .setTarget(applier(1).region())
                .build()));
  }

  /** Region 2 becomes part of region 1. */
  public void merge() {
    merge(2);
  }

  /** Its left neighbour becomes part of region 1. */
  public void merge(long source) {
    prepareMerge(source);
    applier(1).sourceIsReady(applier(source).asMergeSource());
    apply(
        1,
        CommandCodec.commitMerge(
            epoch(1),
            CommitMergeCommand.newBuilder()
                .setSource(applier(source).region())
                .setCommit(applier(source).appliedIndex())
                .setCommitTerm(TERM)
                .setMinIndex(applier(source).appliedIndex())
                .addEntries(LoggedEntry.newBuilder().setTerm(TERM))
                .build()));
  }

  /** A record gets into region 1 beside the log, as that of a file does. */
  public void ingest(WriteBatch.Put record) {
    engine.write(new WriteBatch().put(record.family(), record.key(), record.value()), false);
    apply(1, CommandCodec.ingest(epoch(1), List.of()));
  }

  /** The same, as part of a snapshot that is five entries ahead. */
  public void install(WriteBatch.Put record) {
    RegionApplier applier = applier(1);
    ApplyState applied =
        ApplyState.newBuilder()
            .setAppliedIndex(applier.appliedIndex() + 5)
            .setAppliedTerm(TERM)
            .build();
    WriteBatch batch = phase(RegionPhase.NORMAL).put(record.family(), record.key(), record.value());
    RegionRecords.putApplyState(batch, 1, applied);
    engine.write(batch, false);
    applier.reset(applier.region(), applied);
    observers.publish(new RegionEvent.SnapshotInstalled(applier.region(), applier.appliedIndex()));
  }

  WriteBatch phase(RegionPhase phase) {
    WriteBatch batch = new WriteBatch();
    RegionRecords.putRegionState(
        batch,
        RegionRecords.regionState(engine, 1).orElseThrow().toBuilder().setPhase(phase).build());
    return batch;
  }

  @Override
  public void submit(LogWrite write) {
    throw new AssertionError("streams write no log");
  }

  @Override
  public Optional<GroupLogState> load(long groupId) {
    return Optional.of(log(groupId))
        .filter(log -> !log.isEmpty())
        .map(log -> new GroupLogState(HardState.INITIAL, log.firstKey() - 1, TERM, log.lastKey()));
  }

  @Override
  public List<Entry> entries(long groupId, long low, long high, long bytesMax) {
    logReads++;
    List<Entry> found = List.copyOf(log(groupId).subMap(low, high).values());
    if (found.size() < high - low) {
      throw CorruptDataException.ofGroup(groupId, "an entry is missing");
    }
    return found.subList(0, Math.min(3, found.size()));
  }

  @Override
  public List<Long> groups() {
    return List.copyOf(logs.keySet());
  }
}

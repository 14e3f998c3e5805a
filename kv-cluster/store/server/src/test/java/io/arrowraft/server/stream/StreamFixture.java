package io.arrowraft.server.stream;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.store.ApplyState;
import io.arrowraft.proto.store.CommitMergeCommand;
import io.arrowraft.proto.store.Family;
import io.arrowraft.proto.store.LoggedEntry;
import io.arrowraft.proto.store.NewRegion;
import io.arrowraft.proto.store.PrepareMergeCommand;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.SplitCommand;
import io.arrowraft.proto.store.StagedFile;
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
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.SortedFiles;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.memory.MemoryEngine;
import io.arrowraft.storage.mvcc.MvccKeys;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A store without Raft that appends entries to a log and applies them with real appliers. Region 2
 * is the left neighbor of region 1.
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

  /** Simulates a crash and restart that keeps only synced writes. */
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

  /** Splits region 1 at the key. The left part becomes region 100. */
  public void split(String key) {
    applier(1).childrenAreReserved();
    apply(1, RegionFixture.split(1, applier(1).region(), key).data());
  }

  /** Splits region 1 at an encoded key. The left part becomes region {@code regionId}. */
  public void split(byte[] key, long regionId) {
    NewRegion.Builder part =
        NewRegion.newBuilder()
            .setSplitKey(ByteString.copyFrom(key))
            .setRegionId(regionId)
            .addAllPeerIds(List.of(10 * regionId, 10 * regionId + 1, 10 * regionId + 2));
    applier(1).childrenAreReserved();
    apply(1, CommandCodec.split(epoch(1), SplitCommand.newBuilder().addParts(part).build()));
  }

  /** Discards all log entries, as a full log compaction would. */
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

  /** Merges region 2 into region 1. */
  public void merge() {
    merge(2);
  }

  /** Merges {@code source}, the left neighbor of region 1, into region 1. */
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

  /** Adds a record to region 1 without putting it in the log, as file ingestion does. */
  public void ingest(WriteBatch.Put record) {
    engine.write(new WriteBatch().put(record.family(), record.key(), record.value()), false);
    apply(1, CommandCodec.ingest(epoch(1), List.of()));
  }

  /** Ingests a file of commit records, which must be in key order, into region 1. */
  public void ingestFile(List<WriteBatch.Put> records) {
    SortedFiles.Name name = new SortedFiles.Name("file", ColumnFamily.WRITE);
    try (SortedFiles.Writer writer = engine.sortedFiles().create(name)) {
      records.forEach(record -> writer.put(record.key(), record.value()));
      writer.finish();
    }
    StagedFile file =
        StagedFile.newBuilder()
            .setName("file")
            .setFamily(Family.WRITE)
            .setRegionId(1)
            .setEpoch(epoch(1))
            .setFirstKey(unversioned(records.get(0)))
            .setLastKey(unversioned(records.get(records.size() - 1)))
            .setLaterCommitTimestamp(
                records.stream()
                    .mapToLong(record -> MvccKeys.timestamp(record.key()))
                    .max()
                    .orElseThrow())
            .build();
    WriteBatch batch = new WriteBatch();
    RegionRecords.putStagedFile(batch, file);
    engine.write(batch, true);
    apply(1, CommandCodec.ingest(epoch(1), List.of(file)));
  }

  private static ByteString unversioned(WriteBatch.Put record) {
    return ByteString.copyFrom(Memcomparable.withoutSuffix(record.key()));
  }

  /** Adds a record to region 1 by simulating a snapshot that is five entries ahead. */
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
    throw new AssertionError("Change streams must not write to the log");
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

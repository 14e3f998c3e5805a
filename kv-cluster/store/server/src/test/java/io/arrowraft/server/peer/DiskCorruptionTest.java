package io.arrowraft.server.peer;

import static io.arrowraft.testkit.Waiting.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.raft.RaftGroupConfig;
import io.arrowraft.raft.transport.PeerTransport;
import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.raft.transport.SnapshotSource;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.threads.SystemRandom;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.runtime.threads.ThreadLoopFactory;
import io.arrowraft.server.apply.RegionFixture;
import io.arrowraft.server.columnar.MemoryChunkFiles;
import io.arrowraft.server.consistency.ReplicaHash;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionHash;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.raftlog.RaftLogEngine;
import io.arrowraft.storage.rocks.RocksEngine;
import io.arrowraft.storage.rocks.RocksMemory;
import io.arrowraft.storage.rocks.RocksOptions;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Tests bit rot on a real disk by flipping one bit of a region's value in a RocksDB file. The
 * affected replica is disabled, and the adjacent region in the same files keeps serving
 * (correctness rule 55).
 */
class DiskCorruptionTest {
  private static final int VALUE_BYTES = 100_000;
  private static final int FRAGMENT_BYTES = 64;

  @TempDir Path root;

  private final RocksMemory memory = new RocksMemory(32 << 20, 8 << 20);
  private final AtomicReference<Throwable> fault = new AtomicReference<>();
  private final byte[] valueToCorrupt = new byte[VALUE_BYTES];
  private final byte[] intactValue = new byte[VALUE_BYTES];
  private RocksOptions options = RocksOptions.dataDefaults().withReplicas();
  private RunningRegions store;

  /** Runs two single-replica regions on real threads and a real disk. */
  private final class RunningRegions {
    private final ThreadLoopFactory loops =
        new ThreadLoopFactory("rot", (component, cause) -> fault.set(cause));
    private final RocksEngine data =
        RocksEngine.open(root.resolve("data"), ColumnFamily.dataFamilies(), options, memory);
    private final RocksEngine log =
        RocksEngine.open(
            root.resolve("log"), ColumnFamily.logFamilies(), RocksOptions.logDefaults(), memory);
    private final StoreRegions regions =
        new StoreRegions(
            new Environment(
                SystemTime.INSTANCE,
                new SystemRandom(),
                loops,
                (component, cause) -> fault.set(cause),
                new SimpleMeterRegistry()),
            1,
            new StoreRegions.Threads(1, 1, 1),
            RegionConfig.defaults(),
            RaftGroupConfig.withTicks(Duration.ofMillis(20), 10, 2),
            new StoreRegions.Storage(
                data,
                new RaftLogEngine(
                    log, loops.newLoop("raft-log"), (component, cause) -> fault.set(cause)),
                new MemoryChunkFiles()),
            new StoreRegions.Links(
                new TestPd().client(),
                unreachable -> new NoPeersTransport(),
                noOtherReplicas(),
                Optional::empty,
                payload -> Optional.empty()));

    private void start() {
      get(regions.start());
    }

    private void stop() {
      get(regions.stop());
      end();
    }

    /** Closes the store without an orderly shutdown, as after a fatal error. */
    private void end() {
      loops.close();
      data.close();
      log.close();
    }

    private void put(long regionId, String key, byte[] value) {
      awaitWithoutFault("a leader", () -> view(regionId).map(RegionView::isLeader).orElse(false));
      RegionView view = view(regionId).orElseThrow();
      get(
          regions
              .regions()
              .write(
                  new RegionContext(
                      regionId,
                      view.region().getRegionEpoch(),
                      view.peer(),
                      0,
                      false,
                      Deadline.after(Duration.ofSeconds(10), SystemTime.INSTANCE)),
                  view.term(),
                  List.of(new WriteBatch.Put(ColumnFamily.RAW, key.getBytes(UTF_8), value))));
    }

    private java.util.Optional<RegionView> view(long regionId) {
      return regions.regions().region(regionId);
    }

    private RegionHash hash(long regionId) {
      return get(regions.regions().regionHash(regionId));
    }
  }

  private static final class NoPeersTransport implements PeerTransport {
    @Override
    public void send(RaftEnvelope envelope) {}

    @Override
    public void sendSnapshot(
        RaftEnvelope envelope, SnapshotSource source, Consumer<Boolean> onDone) {
      source.close();
      onDone.accept(false);
    }
  }

  @AfterEach
  void close() {
    if (store != null) {
      store.stop();
    }
    memory.close();
    assertThat(fault.get()).isNull();
  }

  @Test
  void corruptDataFileDisablesOneReplica() throws IOException, RocksDBException {
    fillAndFlush();
    flipBit(root.resolve("data"));

    open();
    awaitWithoutFault(
        "both replicas serving", () -> store.view(1).isPresent() && store.view(2).isPresent());
    assertThatThrownBy(() -> store.hash(1)).hasCauseInstanceOf(RegionErrorException.class);

    assertPermanentlyDisabled();
  }

  @Test
  void corruptLogFileDisablesOneReplicaAtStartup() throws IOException, RocksDBException {
    fillAndFlush();
    flipBit(root.resolve("log"));

    open();

    assertPermanentlyDisabled();
  }

  @Test
  void corruptionFoundByCompactionStopsStoreOnceAndDisablesOneReplica()
      throws IOException, RocksDBException {
    fillAndFlush();
    flipBit(root.resolve("data"));
    options = withSmallBuffers();
    open();
    joinOthers();
    assertThatThrownBy(this::compact).hasMessageContaining("checksum");
    store.end();
    fault.set(null);

    open();

    assertPermanentlyDisabled();
    compact();
  }

  @Test
  void keepsCorruptDataOfOnlyReplica() throws IOException, RocksDBException {
    fillAndFlush();
    flipBit(root.resolve("data"));
    options = withSmallBuffers();
    open();
    assertThatThrownBy(this::compact).hasMessageContaining("checksum");
    store.end();
    fault.set(null);
    List<Path> tables = tablesWithTheValue(root.resolve("data"));

    store = new RunningRegions();
    store.regions.start();

    assertThatThrownBy(() -> awaitWithoutFault("a replica", () -> store.view(1).isPresent()))
        .hasStackTraceContaining("The only replica of region 1 has data that cannot be read");
    store.end();
    store = null;
    fault.set(null);
    assertThat(tablesWithTheValue(root.resolve("data"))).isEqualTo(tables).isNotEmpty();
  }

  private static RocksOptions withSmallBuffers() {
    RocksOptions usual = RocksOptions.dataDefaults();
    return new RocksOptions(
        usual.formatVersion(),
        usual.bloomBitsPerKey(),
        usual.compress(),
        usual.blockBytes(),
        VALUE_BYTES,
        VALUE_BYTES,
        usual.backgroundJobs(),
        usual.manualWalFlush(),
        true,
        usual.closeDeadline());
  }

  /**
   * Adds peers on two other stores to the stored metadata of region 1. The change takes effect at
   * the next start.
   */
  private void joinOthers() {
    WriteBatch batch = new WriteBatch();
    RegionRecords.putRegionState(
        batch,
        RegionRecords.regionState(store.data, 1).orElseThrow().toBuilder()
            .setRegion(RegionFixture.region(1, "", "m"))
            .build());
    store.data.write(batch, true);
  }

  /** Overwrites the corrupt value until RocksDB compacts the files that contain it. */
  private void compact() {
    int maxLevel0Files = 0;
    while (store.data.pressure().level0Files() >= maxLevel0Files) {
      maxLevel0Files = Math.max(maxLevel0Files, store.data.pressure().level0Files());
      WriteBatch batch = new WriteBatch();
      batch.put(ColumnFamily.RAW, "a".getBytes(UTF_8), intactValue);
      store.data.write(batch, false);
    }
  }

  private void assertPermanentlyDisabled() {
    awaitWithoutFault("the replica disabled", () -> isDisabled(1));
    store.put(2, "y", intactValue);
    assertThat(store.hash(2).keys()).isEqualTo(2);
    store.stop();
    open();
    awaitWithoutFault("the replica disabled after the restart", () -> isDisabled(1));
    store.put(2, "x", intactValue);
    assertThat(isDisabled(2)).isFalse();
  }

  private boolean isDisabled(long regionId) {
    return store.view(regionId).isEmpty()
        && store.regions.takeStatistics().corruptRegions().contains(regionId);
  }

  private void open() {
    store = new RunningRegions();
    store.start();
  }

  /**
   * Writes the test values and compacts them into SST files, one per region, so that no background
   * compaction rewrites the files later.
   */
  private void fillAndFlush() throws RocksDBException {
    Random random = new Random(5);
    random.nextBytes(valueToCorrupt);
    random.nextBytes(intactValue);
    store = new RunningRegions();
    RegionFixture.create(store.data, region(1, "", "m", 11), 11);
    RegionFixture.create(store.data, region(2, "m", "", 21), 21);
    store.start();
    store.put(2, "z", intactValue);
    store.put(1, "a", valueToCorrupt);
    store.put(1, "b", intactValue);
    store.stop();
    store = null;
    compact("data", ColumnFamily.dataFamilies());
    compact("log", ColumnFamily.logFamilies());
  }

  /** Forces the compaction that RocksDB would eventually run in the background. */
  private void compact(String directory, List<ColumnFamily> families) throws RocksDBException {
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    try (DBOptions options = new DBOptions();
        ColumnFamilyOptions familyOptions =
            new ColumnFamilyOptions().setTargetFileSizeBase(VALUE_BYTES);
        CompactRangeOptions whole =
            new CompactRangeOptions()
                .setBottommostLevelCompaction(
                    CompactRangeOptions.BottommostLevelCompaction.kForce);
        RocksDB database =
            RocksDB.open(
                options,
                root.resolve(directory).toString(),
                families.stream()
                    .map(
                        family ->
                            new ColumnFamilyDescriptor(
                                family.familyName().getBytes(UTF_8), familyOptions))
                    .toList(),
                handles)) {
      for (ColumnFamilyHandle handle : handles) {
        database.compactRange(handle, null, null, whole);
        handle.close();
      }
    }
  }

  private static Region region(long id, String start, String end, long peerId) {
    return RegionFixture.region(id, start, end).toBuilder()
        .clearPeers()
        .addPeers(RegionFixture.peer(peerId, 1))
        .build();
  }

  /** Flips one bit in every copy of the value in the directory's SST files. */
  private void flipBit(Path directory) throws IOException {
    List<Path> tables = tablesWithTheValue(directory);
    for (Path table : tables) {
      byte[] content = Files.readAllBytes(table);
      content[find(content, fragment()) + VALUE_BYTES / 2] ^= 1;
      Files.write(table, content);
    }
    assertThat(tables).as("files of %s that hold the value", directory).isNotEmpty();
  }

  private byte[] fragment() {
    return Arrays.copyOfRange(valueToCorrupt, VALUE_BYTES / 4, VALUE_BYTES / 4 + FRAGMENT_BYTES);
  }

  private List<Path> tablesWithTheValue(Path directory) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.filter(each -> each.toString().endsWith(".sst")).sorted().toList()) {
        if (find(Files.readAllBytes(file), fragment()) >= 0) {
          found.add(file);
        }
      }
    }
    return found;
  }

  private static int find(byte[] content, byte[] fragment) {
    for (int at = 0; at + fragment.length <= content.length; at++) {
      if (content[at] == fragment[0]
          && Arrays.equals(content, at, at + fragment.length, fragment, 0, fragment.length)) {
        return at;
      }
    }
    return -1;
  }

  private void awaitWithoutFault(String what, BooleanSupplier condition) {
    await(what, Duration.ofSeconds(30))
        .until(
            () -> {
              boolean holds = condition.getAsBoolean();
              if (!holds && fault.get() != null) {
                throw new AssertionError("The store stopped", fault.get());
              }
              return holds;
            });
  }

  private static <T> T get(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
    } catch (java.util.concurrent.ExecutionException failure) {
      throw new CompletionException(failure.getCause());
    } catch (InterruptedException | java.util.concurrent.TimeoutException late) {
      throw new AssertionError("No result within 30 s", late);
    }
  }

  /** Returns a stub for a store that has no other stores to contact. */
  private static OtherReplicas noOtherReplicas() {
    return new OtherReplicas() {
      @Override
      public CompletionStage<ReplicaHash> hashAt(Peer replica, long regionId, long index) {
        return CompletableFuture.completedFuture(ReplicaHash.of(ReplicaHash.State.UNKNOWN));
      }

      @Override
      public CompletionStage<Boolean> hasMerged(long storeId, long regionId) {
        return CompletableFuture.completedFuture(false);
      }

      @Override
      public CompletionStage<Void> requestCheck(long storeId, long regionId) {
        return CompletableFuture.completedFuture(null);
      }

      @Override
      public CompletionStage<Boolean> requestLeaderTransfer(
          long storeId, long regionId, long successor) {
        return CompletableFuture.completedFuture(false);
      }
    };
  }
}

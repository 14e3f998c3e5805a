package io.arrowraft.server.peer;

import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.raft.RaftGroupConfig;
import io.arrowraft.raft.transport.PeerTransport;
import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.raft.transport.RaftReceiver;
import io.arrowraft.raft.transport.SnapshotSink;
import io.arrowraft.raft.transport.SnapshotSource;
import io.arrowraft.raft.transport.UnreachablePeerListener;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.server.apply.RegionFixture;
import io.arrowraft.server.columnar.MemoryChunkFiles;
import io.arrowraft.server.consistency.ReplicaHash;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.snapshot.SnapshotRanges;
import io.arrowraft.server.txn.MemoryLocks;
import io.arrowraft.server.txn.ReplicaReads;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.memory.FaultyEngine;
import io.arrowraft.storage.memory.MemoryEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A three-store cluster that runs in virtual time, with in-memory engines and logs and a network
 * that can be partitioned.
 */
public final class RegionTestCluster {
  /** Idle ticks before a region hibernates (two seconds). */
  static final int HIBERNATE_TICKS = 20;

  public final VirtualTimeScheduler world;
  public final TestPd pd = new TestPd();
  public final TreeMap<Long, Node> nodes = new TreeMap<>();
  private final RegionConfig config;
  private final TreeSet<Long> cut = new TreeSet<>();
  private int groupMessages;
  private final Set<GroupRoute> blocked = new HashSet<>();
  private Consumer<RaftEnvelope> tap = envelope -> {};

  /** Identifies the messages of one Raft group to one store. */
  private record GroupRoute(long toStore, long groupId) {}

  /** Runs on the caller's loop when a store queries another one about a merge. */
  Runnable beforeMergeQuery = () -> {};

  /** The state of one store, kept across restarts. */
  public static final class Node {
    public final long id;
    public final TestLogs logs;
    public final List<RegionEvent> events = new ArrayList<>();
    public MemoryEngine engine = new MemoryEngine();

    /** The engine as seen by the store, including injected corruption. */
    FaultyEngine disk;

    /** Injects a power loss after any chosen write. */
    public final PowerCut power = new PowerCut();

    private CorruptDataException.CorruptRange damage;
    public VirtualTimeScheduler.NodeRun life;
    public StoreRegions store;
    MemoryLocks memoryLocks;

    private Node(long id, TestLogs logs) {
      this.id = id;
      this.logs = logs;
    }

    public SnapshotRanges snapshotRanges() {
      return store.features.snapshotRanges();
    }

    public RegionStore regions() {
      return store.regions();
    }

    public boolean isUp() {
      return !life.isOver();
    }

    /** Injects corruption into a key range. The corruption persists across restarts. */
    void damage(ColumnFamily family, byte[] start, byte[] end) {
      damage = new CorruptDataException.CorruptRange(family, start, end);
      disk.damage(family, start, end);
    }

    void repair() {
      damage = null;
      disk.repair();
    }
  }

  RegionTestCluster(long seed, RegionConfig config) {
    this.world = new VirtualTimeScheduler(seed);
    this.config = config;
    for (long id = 1; id <= 3; id++) {
      nodes.put(id, new Node(id, new TestLogs(world)));
    }
  }

  /** Adds and starts an empty store. */
  public Node addStore(long id) {
    Node node = new Node(id, new TestLogs(world));
    nodes.put(id, node);
    start(node);
    return node;
  }

  /** Sets a listener that sees every delivered message before its receiver does. */
  public void tap(Consumer<RaftEnvelope> listener) {
    tap = listener;
  }

  /** Starts a cluster with region 1 on all three stores, as peers 11, 12 and 13. */
  public static RegionTestCluster started(long seed, RegionConfig config) {
    RegionTestCluster cluster = new RegionTestCluster(seed, config);
    for (Node node : cluster.nodes.values()) {
      RegionFixture.create(node.engine, wholeRegion(), 10 + node.id);
      cluster.start(node);
    }
    cluster.leaderOf(1);
    return cluster;
  }

  static Region wholeRegion() {
    return RegionFixture.region(1, "", "");
  }

  public void start(Node node) {
    open(node);
    world.await(node.store.start());
    node.store.openHeartbeatStream();
  }

  /** Creates the node's store so that it can receive messages, without starting it. */
  void open(Node node) {
    node.life = new VirtualTimeScheduler.NodeRun();
    node.power.attach(node.life);
    node.logs.attach(node.life, node.power);
    node.disk = new FaultyEngine(node.power.wrap(node.engine));
    if (node.damage != null) {
      node.disk.damage(node.damage.family(), node.damage.start(), node.damage.end());
    }
    node.memoryLocks = new MemoryLocks();
    node.store =
        new StoreRegions(
            world.environment(node.life),
            node.id,
            new StoreRegions.Threads(2, 2, 1),
            config,
            RaftGroupConfig.withTicks(Duration.ofMillis(100), 10, 2)
                .withHibernation(HIBERNATE_TICKS),
            new StoreRegions.Storage(node.disk, node.logs, new MemoryChunkFiles()),
            new StoreRegions.Links(
                pd.client(),
                unreachable -> new SimulatedTransport(node.id, unreachable),
                new InProcessReplicaCalls(node.id),
                Optional::empty,
                new ReplicaReads(node.memoryLocks)));
    node.regions().observers().register(node.events::add);
  }

  /** Simulates a power loss that discards a random part of the unsynced writes. */
  public void crash(Node node) {
    crash(node, world.random());
  }

  /**
   * Simulates a power loss.
   *
   * @param survivors chooses which unsynced writes are kept
   */
  public void crash(Node node, RandomGenerator survivors) {
    node.life.end();
    node.engine = node.engine.crash(survivors);
  }

  /**
   * Starts a store that loses power after the given number of writes. Returns once the store has
   * started or lost power.
   */
  public void startWithPowerLossAfter(Node node, int writes) {
    open(node);
    node.power.after(writes);
    CompletableFuture<Void> started = node.store.start();
    world.until(
        "startup or power loss",
        Duration.ofSeconds(60),
        () -> started.isDone() || node.power.isLost());
    if (!node.power.isLost()) {
      node.store.openHeartbeatStream();
    }
  }

  public void restart(Node node) {
    crash(node);
    start(node);
  }

  public void isolate(Node node) {
    cut.add(node.id);
  }

  /** Drops all messages of one Raft group to one store. */
  public void block(Node node, long groupId) {
    blocked.add(new GroupRoute(node.id, groupId));
  }

  public void unblock() {
    blocked.clear();
  }

  public void heal() {
    cut.clear();
  }

  /**
   * Returns the number of Raft messages sent so far, excluding store-level messages (group id 0).
   */
  int groupMessages() {
    return groupMessages;
  }

  /** Waits until exactly one reachable store leads the region, and returns that store. */
  public Node leaderOf(long regionId) {
    List<Node> found = new ArrayList<>();
    world.until(
        "a leader of region " + regionId,
        Duration.ofSeconds(30),
        () -> {
          found.clear();
          for (Node node : nodes.values()) {
            Optional<RegionView> view =
                node.isUp() && !cut.contains(node.id)
                    ? node.regions().region(regionId)
                    : Optional.empty();
            if (view.isPresent() && view.get().isLeader()) {
              found.add(node);
            }
          }
          return found.size() == 1;
        });
    return found.get(0);
  }

  public List<Node> followersOf(long regionId) {
    long leader = leaderOf(regionId).id;
    return nodes.values().stream().filter(node -> node.id != leader && node.isUp()).toList();
  }

  public RegionContext request(Node node, long regionId) {
    RegionView view = node.regions().region(regionId).orElseThrow();
    return request(view.region().getRegionEpoch(), view.peer(), regionId);
  }

  RegionContext request(RegionEpoch epoch, Peer peer, long regionId) {
    return new RegionContext(
        regionId, epoch, peer, 0, false, Deadline.after(Duration.ofSeconds(5), world));
  }

  public CompletionStage<Void> put(Node node, long regionId, String key, String value) {
    RegionContext request = request(node, regionId);
    long term = node.regions().region(regionId).orElseThrow().term();
    return node.regions().write(request, term, List.of(RegionFixture.put(key, value)));
  }

  /** Writes a key through the current leader and waits for the write to complete. */
  public void mustPut(long regionId, String key, String value) {
    world.await(put(leaderOf(regionId), regionId, key, value));
  }

  /**
   * Reads a key, retrying if the request is rejected, for example because the region has changed.
   */
  public Optional<String> get(Node node, long regionId, String key) {
    for (int attempt = 0; attempt < 20; attempt++) {
      try (RegionSnapshot snapshot =
          world.await(node.regions().snapshot(request(node, regionId)))) {
        byte[] value = snapshot.data().get(ColumnFamily.RAW, RegionFixture.bytes(key));
        return Optional.ofNullable(value)
            .map(bytes -> new String(bytes, java.nio.charset.StandardCharsets.UTF_8));
      } catch (java.util.concurrent.CompletionException error) {
        world.run(Duration.ofMillis(20));
      }
    }
    throw new AssertionError("Failed to read key " + key);
  }

  public List<Region> split(long regionId, String... keys) {
    Node leader = leaderOf(regionId);
    return world.await(
        leader
            .regions()
            .split(
                request(leader, regionId),
                List.of(keys).stream().map(RegionFixture::bytes).toList()));
  }

  /** Waits until all replicas of the region have the same applied index and data. */
  public void awaitReplicasEqual(long regionId) {
    awaitReplicasEqual(regionId, nodes.values().toArray(new Node[0]));
  }

  public void awaitReplicasEqual(long regionId, Node... among) {
    TreeSet<String> hashes = new TreeSet<>();
    try {
      untilEqual(regionId, hashes, List.of(among));
    } catch (AssertionError different) {
      throw new AssertionError("region " + regionId + ": " + hashes, different);
    }
  }

  private void untilEqual(long regionId, TreeSet<String> hashes, List<Node> among) {
    world.until(
        "equal replicas of region " + regionId,
        Duration.ofSeconds(60),
        () -> {
          hashes.clear();
          for (Node node : among) {
            Optional<RegionView> view = node.regions().region(regionId);
            hashes.add(view.isEmpty() ? "absent" : hash(node, regionId));
          }
          return hashes.size() == 1 && !hashes.contains("absent");
        });
  }

  private static String hash(Node node, long regionId) {
    try {
      return io.arrowraft.server.consistency.RegionHasher.hash(node.engine, regionId).toString();
    } catch (io.arrowraft.server.region.RegionErrorException installing) {
      return "absent";
    }
  }

  /** Returns the id of the region that contains the key, according to any store that leads it. */
  public long regionOf(String key) {
    long[] found = new long[1];
    world.until(
        "a leader for key " + key,
        Duration.ofSeconds(30),
        () -> {
          for (Node node : nodes.values()) {
            for (RegionView view : node.isUp() ? node.regions().regions() : List.<RegionView>of()) {
              if (view.isLeader()
                  && io.arrowraft.server.state.KeyRanges.contains(
                      view.region(), RegionFixture.bytes(key))) {
                found[0] = view.region().getId();
                return true;
              }
            }
          }
          return false;
        });
    return found[0];
  }

  public boolean hasChunks(Node node) {
    return !io.arrowraft.server.state.RegionRecords.regionsWithChunks(node.engine).isEmpty();
  }

  boolean isCaughtUp(Node node) {
    return node.regions().region(1).map(RegionView::appliedIndex).orElse(0L)
        >= leaderOf(1).regions().region(1).orElseThrow().appliedIndex();
  }

  static WriteBatch.Operation putOf(String key, String value) {
    return RegionFixture.put(key, value);
  }

  private boolean connected(long from, long to) {
    return !cut.contains(from) && !cut.contains(to) && nodes.get(to).isUp();
  }

  /**
   * In-process implementation of the store-to-store calls for consistency checks, merge status and
   * leader transfer.
   */
  private final class InProcessReplicaCalls implements OtherReplicas {
    private final long from;

    private InProcessReplicaCalls(long from) {
      this.from = from;
    }

    @Override
    public CompletionStage<ReplicaHash> hashAt(Peer replica, long region, long index) {
      long store = replica.getStoreId();
      return connected(from, store)
          ? CompletableFuture.completedFuture(
              nodes.get(store).store.hashAt(region, replica.getId(), index))
          : CompletableFuture.failedFuture(
              new IllegalStateException("store " + store + " is unreachable"));
    }

    @Override
    public CompletionStage<Boolean> hasMerged(long store, long region) {
      beforeMergeQuery.run();
      return connected(from, store)
          ? nodes.get(store).store.hasMerged(region)
          : CompletableFuture.failedFuture(
              new IllegalStateException("store " + store + " is unreachable"));
    }

    @Override
    public CompletionStage<Boolean> requestLeaderTransfer(long store, long region, long successor) {
      return connected(from, store)
          ? nodes.get(store).store.transferLeader(region, successor)
          : CompletableFuture.failedFuture(
              new IllegalStateException("store " + store + " is unreachable"));
    }

    @Override
    public CompletionStage<Void> requestCheck(long store, long region) {
      return connected(from, store)
          ? nodes.get(store).store.checkConsistency(region).thenApply(report -> null)
          : CompletableFuture.failedFuture(
              new IllegalStateException("store " + store + " is unreachable"));
    }
  }

  /** Simulated Raft transport from one store to the others. */
  private final class SimulatedTransport implements PeerTransport {
    private final long from;
    private final UnreachablePeerListener unreachable;

    private SimulatedTransport(long from, UnreachablePeerListener unreachable) {
      this.from = from;
      this.unreachable = unreachable;
    }

    @Override
    public void send(RaftEnvelope envelope) {
      groupMessages += envelope.groupId() == 0 ? 0 : 1;
      long delayMicros = 500L + world.random().nextInt(1000);
      world.after(
          Duration.ofNanos(delayMicros * 1000),
          () -> {
            GroupRoute route = new GroupRoute(envelope.toStore(), envelope.groupId());
            if (connected(from, envelope.toStore()) && !blocked.contains(route)) {
              tap.accept(envelope);
              receiver(envelope.toStore()).receive(envelope);
            } else {
              unreachable.unreachable(envelope.groupId(), envelope.message().to());
            }
          });
    }

    @Override
    public void sendSnapshot(
        RaftEnvelope envelope, SnapshotSource source, Consumer<Boolean> onDone) {
      boolean[] over = new boolean[1];
      Consumer<Boolean> delivered =
          success -> {
            if (!over[0]) {
              over[0] = true;
              onDone.accept(success);
            }
          };
      // Time out the stream in case the receiver crashes.
      world.after(Duration.ofSeconds(2), () -> end(source, delivered, false));
      world.after(
          Duration.ofMillis(1),
          () -> {
            Optional<SnapshotSink> sink =
                connected(from, envelope.toStore())
                    ? receiver(envelope.toStore()).receiveSnapshot(envelope)
                    : Optional.empty();
            if (sink.isEmpty()) {
              end(source, delivered, false);
            } else {
              pump(envelope, source, sink.get(), delivered);
            }
          });
    }

    private void pump(
        RaftEnvelope envelope,
        SnapshotSource source,
        SnapshotSink sink,
        Consumer<Boolean> delivered) {
      source
          .next()
          .whenComplete(
              (piece, failure) -> {
                if (failure != null || !connected(from, envelope.toStore())) {
                  sink.abort();
                  end(source, delivered, false);
                } else if (piece.isPresent()) {
                  sink.write(piece.get())
                      .whenComplete(
                          (none, error) -> {
                            if (error == null) {
                              pump(envelope, source, sink, delivered);
                            } else {
                              sink.abort();
                              end(source, delivered, false);
                            }
                          });
                } else {
                  sink.finish()
                      .whenComplete(
                          (none, error) -> {
                            if (error == null) {
                              tap.accept(envelope);
                              receiver(envelope.toStore()).receive(envelope);
                            }
                            end(source, delivered, error == null);
                          });
                }
              });
    }

    private void end(SnapshotSource source, Consumer<Boolean> delivered, boolean success) {
      source.close();
      delivered.accept(success);
    }

    private RaftReceiver receiver(long store) {
      return nodes.get(store).store.receiver();
    }
  }

  /** Starts a cluster in which region 1 has a single replica, on store 1. */
  public static RegionTestCluster single(long seed, RegionConfig config) {
    RegionTestCluster cluster = new RegionTestCluster(seed, config);
    cluster.nodes.tailMap(2L).clear();
    Node node = cluster.nodes.get(1L);
    Region region = wholeRegion().toBuilder().removePeers(2).removePeers(1).build();
    RegionFixture.create(node.engine, region, RegionFixture.PEER);
    cluster.start(node);
    return cluster;
  }

  /** Appends an entry to the Raft log of a stopped store, bypassing proposal validation. */
  public void appendToLog(Node node, long regionId, byte[] data) {
    node.logs.append(regionId, data);
  }
}

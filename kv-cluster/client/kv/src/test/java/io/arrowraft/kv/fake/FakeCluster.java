package io.arrowraft.kv.fake;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.proto.errorpb.EpochNotMatch;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.errorpb.NotLeader;
import io.arrowraft.proto.errorpb.RegionNotFound;
import io.arrowraft.proto.errorpb.ServerIsBusy;
import io.arrowraft.proto.history.ScanChangesRequest;
import io.arrowraft.proto.history.ScanChangesResponse;
import io.arrowraft.proto.kvrpcpb.CommandPri;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.FlushRequest;
import io.arrowraft.proto.kvrpcpb.FlushResponse;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteResponse;
import io.arrowraft.proto.kvrpcpb.SafePointPassed;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.route.ProbeRequest;
import io.arrowraft.proto.route.ProbeResponse;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Fake cluster of a placement driver and three stores, with injectable region errors and faults.
 * Each request is serialized and deserialized, as on a real connection.
 */
public final class FakeCluster implements RpcClient {
  public static final String PD_ADDRESS = "pd:2379";
  private static final Duration DELAY = Duration.ofMillis(1);

  /** A fault that can be injected into a request. */
  public enum Fault {
    /** The transport is overloaded and does not send the request. */
    NOT_SENT,
    /** The request is lost. */
    LOSE_REQUEST,
    /** The request is executed, but the response is lost. */
    LOSE_ANSWER,
    /** The store rejects the request with a non-retryable error. */
    REFUSE
  }

  private record Interception(Fault fault, Error error, Runnable before) {}

  final TreeMap<Bytes, Region> regions = new TreeMap<>();
  final Map<Long, Long> leaders = new HashMap<>();
  private final VirtualWorld world;
  private final FakeStoreHandler requests = new FakeStoreHandler();
  private final FakePd pd;
  private final Set<Long> down = new HashSet<>();
  private final Map<String, Queue<Interception>> interceptions = new HashMap<>();
  private final List<String> log = new ArrayList<>();
  private final List<Long> replicaReads = new ArrayList<>();
  private final Set<CommandPri> priorities = EnumSet.noneOf(CommandPri.class);
  private Predicate<Message> busy = request -> false;
  private BiFunction<Long, Message, Optional<Message>> script =
      (store, request) ->
          // A store may omit any region from a change query for many regions.
          request instanceof ScanChangesRequest changes && changes.getRegionsCount() > 0
              ? Optional.of(ScanChangesResponse.getDefaultInstance())
              : Optional.empty();
  private boolean pdDown;
  private long nextId = 100;

  public FakeCluster(VirtualWorld world) {
    this.world = world;
    this.pd = new FakePd(this, world);
    Region.Builder whole = Region.newBuilder().setId(1);
    whole.setRegionEpoch(RegionEpoch.newBuilder().setConfVer(1).setVersion(1));
    for (long store = 1; store <= 3; store++) {
      whole.addPeers(Peer.newBuilder().setId(10 + store).setStoreId(store));
    }
    regions.put(Bytes.EMPTY, whole.build());
    leaders.put(1L, 1L);
  }

  public KvClient client() {
    return client(ClientOptions.of(PD_ADDRESS));
  }

  public KvClient client(ClientOptions options) {
    return client(this, options);
  }

  public Environment environment() {
    return world.environment();
  }

  /** Returns connections that can simulate a client crash. */
  public CrashingConnections connections() {
    return new CrashingConnections(this);
  }

  /** Returns connections that can simulate a client pause. */
  public PausedConnections pausing() {
    return new PausedConnections(this);
  }

  /** Creates a client that uses the given connections. */
  public KvClient client(RpcClient connections, ClientOptions options) {
    return new KvClient(
        world.environment(),
        connections,
        options,
        (transactions, guard) -> {
          throw new AssertionError("Unexpected commit guard " + guard);
        },
        () -> {});
  }

  /** Returns the priorities of the requests received so far. */
  public Set<CommandPri> priorities() {
    return priorities;
  }

  /** Returns the ids of the stores that received replica reads, in order. */
  public List<Long> replicaReads() {
    return replicaReads;
  }

  // Fault injection and cluster manipulation.

  public void split(KeySpace space, String... keys) {
    for (String key : keys) {
      splitAt(space.regionKey(Bytes.ofUtf8(key)));
    }
  }

  public void splitAt(Bytes at) {
    Region old = regions.floorEntry(at).getValue();
    RegionEpoch epoch =
        old.getRegionEpoch().toBuilder().setVersion(old.getRegionEpoch().getVersion() + 1).build();
    Region.Builder right =
        old.toBuilder().setId(nextId++).setStartKey(Wire.of(at)).setRegionEpoch(epoch);
    right.clearPeers();
    for (Peer peer : old.getPeersList()) {
      right.addPeers(peer.toBuilder().setId(nextId++));
    }
    regions.put(
        Wire.of(old.getStartKey()),
        old.toBuilder().setEndKey(Wire.of(at)).setRegionEpoch(epoch).build());
    regions.put(at, right.build());
    leaders.put(right.getId(), leaders.get(old.getId()));
  }

  /** Moves the leader of the region that contains a key to the given store. */
  public void lead(long store, KeySpace space, String key) {
    leaders.put(regions.floorEntry(space.regionKey(Bytes.ofUtf8(key))).getValue().getId(), store);
  }

  public void stop(long store) {
    down.add(store);
    leaders.replaceAll((region, leader) -> leader == store ? store % 3 + 1 : leader);
  }

  /** Advances the GC safe point without removing any versions. */
  public void passSafePoint(Timestamp at) {
    pd.safePoint = at.value();
  }

  /** Advances the GC safe point and removes the obsolete versions. */
  public void collect(Timestamp at) {
    passSafePoint(at);
    requests.mvcc().collect(at.value());
  }

  public void stopPlacementDriver() {
    pdDown = true;
  }

  /** Injects a fault into the next request of a method. */
  public void fault(String method, Fault fault) {
    interception(method, new Interception(fault, null, () -> {}));
  }

  /** Responds to the next request of a method with a region error. */
  public void regionError(String method, Error error) {
    regionError(method, error, () -> {});
  }

  /** Runs {@code event} at the next request of a method, then responds with a region error. */
  public void regionError(String method, Error error, Runnable event) {
    interception(method, new Interception(null, error, event));
  }

  /** Runs {@code event} just before the next request of a method is processed. */
  public void before(String method, Runnable event) {
    interception(method, new Interception(null, null, event));
  }

  /** Makes the stores reject all matching requests with {@code ServerIsBusy}. */
  public void busyFor(Predicate<Message> requests) {
    busy = requests;
  }

  /** Replaces the responses for which a function of the store id and the request has a result. */
  public void script(BiFunction<Long, Message, Optional<Message>> responses) {
    script = responses;
  }

  /** Removes all pending injected faults. */
  public void clearFaults() {
    interceptions.clear();
  }

  private void interception(String method, Interception interception) {
    interceptions.computeIfAbsent(method, absent -> new ArrayDeque<>()).add(interception);
  }

  /** Simulates a read of a key by another client. */
  public void read(String key, Timestamp at) {
    requests.mvcc().read(Bytes.ofUtf8(key), at.value(), Context.getDefaultInstance());
  }

  /** Locks a key on behalf of a live transaction, with a TTL of one minute. */
  public LockInfo lockOfLiveTransaction(String key, Timestamp start) {
    ByteString bytes = Wire.of(Bytes.ofUtf8(key));
    requests
        .mvcc()
        .prewrite(
            PrewriteRequest.newBuilder()
                .addMutations(Mutation.newBuilder().setKey(bytes).setValue(bytes))
                .setPrimaryLock(bytes)
                .setStartVersion(start.value())
                .setLockTtl(60_000)
                .setMinCommitTs(start.value() + 1)
                .build());
    return requests.mvcc().lock(bytes);
  }

  /** Returns the number of calls of a method. */
  public long calls(String method) {
    return log.stream().filter(method::equals).count();
  }

  public int regionCount() {
    return regions.size();
  }

  /**
   * Returns the number of raw writes sent without the {@code for_cas} flag, which orders a write
   * with compare-and-swap operations.
   */
  public long blindRawWrites() {
    return requests.blindRawWrites();
  }

  /** Returns the current number of locks. */
  public long locks() {
    return requests.mvcc().locks();
  }

  // RpcClient implementation.

  @Override
  @SuppressWarnings("unchecked")
  public <Q, R> CompletableFuture<R> call(
      String address, RpcMethod<Q, R> method, Q request, Duration timeout) {
    CompletableFuture<R> reply = new CompletableFuture<>();
    Q received = method.requests().decode(method.requests().encode(request));
    if (!(request instanceof ProbeRequest)) {
      log.add(method.name());
    }
    world.later(
        DELAY,
        () -> {
          try {
            Optional<Message> response =
                address.equals(PD_ADDRESS)
                    ? pdCall(method, (Message) received)
                    : storeCall(address, method, (Message) received);
            world.later(
                response.isPresent() ? DELAY : timeout,
                () -> {
                  if (response.isPresent()) {
                    reply.complete((R) response.get());
                  } else {
                    reply.completeExceptionally(
                        new RpcException(RpcStatus.DEADLINE_EXCEEDED, "no response"));
                  }
                });
          } catch (RpcException failure) {
            world.later(DELAY, () -> reply.completeExceptionally(failure));
          }
        });
    return reply;
  }

  private Optional<Message> pdCall(RpcMethod<?, ?> method, Message request) {
    if (pdDown) {
      throw RpcException.unreached("connection refused", null);
    }
    return Optional.of(
        request instanceof ProbeRequest
            ? ProbeResponse.getDefaultInstance()
            : pd.respond(method.name(), request));
  }

  private Optional<Message> storeCall(String address, RpcMethod<?, ?> method, Message request) {
    long store = Long.parseLong(address.substring("store-".length(), address.indexOf(':')));
    if (down.contains(store)) {
      throw RpcException.unreached("connection refused", null);
    }
    if (request instanceof ProbeRequest) {
      return Optional.of(ProbeResponse.getDefaultInstance());
    }
    if (busy.test(request)) {
      ServerIsBusy.Builder reason = ServerIsBusy.newBuilder().setReason("too many pending writes");
      return Optional.of(
          withRegionError(method, Error.newBuilder().setServerIsBusy(reason).build()));
    }
    Queue<Interception> waiting = interceptions.get(method.name());
    Interception intercepted = waiting == null ? null : waiting.poll();
    if (intercepted != null) {
      intercepted.before().run();
      if (intercepted.fault() == Fault.LOSE_REQUEST) {
        return Optional.empty();
      }
      if (intercepted.fault() == Fault.NOT_SENT) {
        throw RpcException.notSent("too many calls in flight");
      }
      if (intercepted.fault() == Fault.REFUSE) {
        throw new RpcException(RpcStatus.INVALID_ARGUMENT, "invalid request");
      }
      if (intercepted.error() != null) {
        return Optional.of(withRegionError(method, intercepted.error()));
      }
    }
    Message response =
        script.apply(store, request).orElseGet(() -> execute(store, method, request));
    return intercepted != null && intercepted.fault() == Fault.LOSE_ANSWER
        ? Optional.empty()
        : Optional.of(response);
  }

  Message execute(long store, RpcMethod<?, ?> method, Message request) {
    Context context =
        (Context) request.getField(request.getDescriptorForType().findFieldByName("context"));
    priorities.add(context.getPriority());
    Optional<Error> error = regionErrorOf(store, context);
    if (error.isEmpty()
        && request instanceof PrewriteRequest prewrite
        && prewrite.getStartVersion() <= pd.safePoint) {
      return PrewriteResponse.newBuilder()
          .addErrors(safePointPassed(prewrite.getStartVersion()))
          .build();
    }
    if (error.isEmpty()
        && request instanceof FlushRequest flush
        && flush.getStartTs() <= pd.safePoint) {
      return FlushResponse.newBuilder().addErrors(safePointPassed(flush.getStartTs())).build();
    }
    return error.isPresent()
        ? withRegionError(method, error.get())
        : requests.respond(method.name(), request, regionById(context.getRegionId()));
  }

  private KeyError safePointPassed(long startTs) {
    return KeyError.newBuilder()
        .setSafePointPassed(
            SafePointPassed.newBuilder().setTimestamp(startTs).setSafePoint(pd.safePoint))
        .build();
  }

  private Optional<Error> regionErrorOf(long store, Context context) {
    Region region = regionById(context.getRegionId());
    if (region == null) {
      return Optional.of(
          Error.newBuilder()
              .setMessage("region not found")
              .setRegionNotFound(RegionNotFound.newBuilder().setRegionId(context.getRegionId()))
              .build());
    }
    long leader = leaders.get(region.getId());
    if (context.getReplicaRead()) {
      replicaReads.add(store);
    }
    if (leader != store && !context.getReplicaRead()) {
      Peer peer =
          region.getPeersList().stream().filter(p -> p.getStoreId() == leader).findFirst().get();
      return Optional.of(
          Error.newBuilder().setNotLeader(NotLeader.newBuilder().setLeader(peer)).build());
    }
    if (!region.getRegionEpoch().equals(context.getRegionEpoch())) {
      EpochNotMatch.Builder now = EpochNotMatch.newBuilder();
      regions.values().forEach(each -> now.addCurrentRegions(leaderFirst(each)));
      return Optional.of(Error.newBuilder().setEpochNotMatch(now).build());
    }
    return Optional.empty();
  }

  private Region leaderFirst(Region region) {
    long leader = leaders.get(region.getId());
    List<Peer> peers = new ArrayList<>(region.getPeersList());
    peers.sort(java.util.Comparator.comparing(peer -> peer.getStoreId() == leader ? 0 : 1));
    return region.toBuilder().clearPeers().addAllPeers(peers).build();
  }

  Region regionById(long id) {
    return regions.values().stream()
        .filter(region -> region.getId() == id)
        .findFirst()
        .orElse(null);
  }

  Region regionOf(ByteString regionKey) {
    return regions.floorEntry(Wire.of(regionKey)).getValue();
  }

  private static Message withRegionError(RpcMethod<?, ?> method, Error error) {
    Message empty = (Message) method.responses().decode(new ByteArrayInputStream(new byte[0]));
    FieldDescriptor field = empty.getDescriptorForType().findFieldByName("region_error");
    return empty.toBuilder().setField(field, error).build();
  }

  @Override
  @SuppressWarnings("unchecked")
  public <Q, R> RpcStream<Q> open(
      String address, RpcMethod<Q, R> method, Duration timeout, RpcReceiver<R> responses) {
    if (method.name().equals("Tso")) {
      return (RpcStream<Q>)
          pd.timestamps((RpcReceiver<io.arrowraft.proto.pdpb.TsoResponse>) responses);
    }
    if (method.name().equals("BatchCommands")) {
      // Batching is unsupported, so that faults can be injected into individual requests.
      world.later(
          DELAY,
          () ->
              responses.onError(
                  new RpcException(RpcStatus.UNIMPLEMENTED, method + " is not served")));
      return new ResponseStream<>((request, send) -> {}, responses);
    }
    return new ResponseStream<>(
        (request, send) ->
            world.later(
                DELAY,
                () -> {
                  try {
                    storeCall(address, method, (Message) request)
                        .ifPresent(message -> send.accept((R) message));
                    responses.onComplete();
                  } catch (RpcException failure) {
                    responses.onError(failure);
                  }
                }),
        responses);
  }

  /** A streaming call that responds to each request using a handler. */
  static final class ResponseStream<Q, R> implements RpcStream<Q> {
    interface Handler<Q, R> {
      void reply(Q request, Consumer<R> send);
    }

    private final Handler<Q, R> handler;
    private final RpcReceiver<R> receiver;

    ResponseStream(Handler<Q, R> handler, RpcReceiver<R> receiver) {
      this.handler = handler;
      this.receiver = receiver;
    }

    @Override
    public void send(Q message) {
      handler.reply(message, receiver::onMessage);
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void request(int count) {
      // Flow control is ignored.
    }

    @Override
    public void complete() {
      // Nothing to do: responses are triggered only by requests.
    }

    @Override
    public void fail(RpcException failure) {
      receiver.onError(failure);
    }
  }
}

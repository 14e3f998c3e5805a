package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.Region;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionRequest;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.proto.history.Change;
import io.arrowraft.proto.history.RegionChanges;
import io.arrowraft.proto.history.RegionVersion;
import io.arrowraft.proto.history.ScanChangesRequest;
import io.arrowraft.proto.history.ScanChangesResponse;
import io.arrowraft.proto.metapb.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads the changes of many regions with one request for each store. A hibernating leader has no
 * lease, so a second request to each store verifies that the other replicas still have its term.
 * This is the proof of a read index (correctness rule 48), but it wakes no region. The result omits
 * every region for which anything fails. Confined to the client's event loop.
 */
final class ChangePrefetch {
  private static final int REGIONS_MAX = 4_096;

  /** Keeps an unreachable store from delaying the regions that have another leader by now. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final RegionCalls calls;
  private final Backoff backoff;
  private final Function<
          List<RegionVersion>, RegionRequest<ScanChangesRequest, ScanChangesResponse>>
      request;
  private final Map<Long, Region> regionsById = new LinkedHashMap<>();

  /** All requested changes of one region. */
  record Prefetched(Region region, List<Change> changes) {}

  ChangePrefetch(
      RegionCalls calls,
      Backoff backoff,
      Function<List<RegionVersion>, RegionRequest<ScanChangesRequest, ScanChangesResponse>>
          request) {
    this.calls = calls;
    this.backoff = backoff;
    this.request = request;
  }

  /** Returns the regions of a range that could be read, by their first key. */
  CompletableFuture<Map<Bytes, Prefetched>> read(ChangeRange range) {
    return locate(range)
        .thenCompose(
            located ->
                send(
                    // A single region needs only one ordinary request.
                    regionsById.size() > 1 ? List.copyOf(regionsById.values()) : List.<Region>of(),
                    Region::id,
                    region -> List.of(region.leader())))
        .thenApply(responses -> responses.flatMap(each -> each.getRegionsList().stream()).toList())
        .thenCompose(
            found ->
                send(found, RegionChanges::getRegionId, RegionChanges::getMustConfirmList)
                    .thenApply(responses -> confirmed(found, responses)));
  }

  private CompletableFuture<Void> locate(ChangeRange range) {
    KeySpace space = KeySpace.TRANSACTIONAL;
    return addCached(range)
        .map(
            rest ->
                calls
                    .loadRegions(
                        space.regionKey(rest.start()), space.regionKey(rest.end()), backoff)
                    .thenRun(() -> addCached(rest)))
        .orElse(CompletableFuture.completedFuture(null));
  }

  /** Adds the cached regions of a range, and returns the rest after a cache miss. */
  private Optional<ChangeRange> addCached(ChangeRange range) {
    Optional<ChangeRange> left = Optional.of(range);
    while (left.isPresent() && regionsById.size() < REGIONS_MAX) {
      Optional<Region> region =
          calls.cachedRegion(KeySpace.TRANSACTIONAL.regionKey(left.get().start()));
      if (region.isEmpty()) {
        return left;
      }
      // A stale route may begin before the key, and its result would repeat earlier changes. Stale
      // routes can also repeat an id, but a response names a region only by its id.
      if (firstKey(region.get()).equals(left.get().start())) {
        regionsById.putIfAbsent(region.get().id(), region.get());
      }
      left = ChangePageReader.after(region.get(), left.get());
    }
    return Optional.empty();
  }

  /** Sends one request to each store of the given replicas, and returns the responses. */
  private <T> CompletableFuture<Stream<ScanChangesResponse>> send(
      List<T> regions, Function<T, Long> idOf, Function<T, List<Peer>> replicasOf) {
    Map<Long, List<RegionVersion>> byStore = new TreeMap<>();
    for (T region : regions) {
      long id = idOf.apply(region);
      RegionVersion version =
          RegionVersion.newBuilder().setId(id).setEpoch(regionsById.get(id).epoch()).build();
      for (Peer replica : replicasOf.apply(region)) {
        byStore.computeIfAbsent(replica.getStoreId(), store -> new ArrayList<>()).add(version);
      }
    }
    List<CompletableFuture<Optional<ScanChangesResponse>>> sent = new ArrayList<>();
    byStore.forEach(
        (store, wanted) ->
            sent.add(calls.callStore(store, request.apply(wanted), TIMEOUT, backoff.fork())));
    return CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> sent.stream().flatMap(each -> each.getNow(Optional.empty()).stream()));
  }

  private Map<Bytes, Prefetched> confirmed(
      List<RegionChanges> found, Stream<ScanChangesResponse> responses) {
    Map<Long, Long> termOfPeer = new HashMap<>();
    responses
        .flatMap(each -> each.getReplicasList().stream())
        .forEach(replica -> termOfPeer.put(replica.getPeerId(), replica.getTerm()));
    Map<Bytes, Prefetched> result = new HashMap<>();
    for (RegionChanges changes : found) {
      if (changes.getMustConfirmList().stream()
          .allMatch(peer -> termOfPeer.getOrDefault(peer.getId(), 0L) == changes.getTerm())) {
        Region region = regionsById.get(changes.getRegionId());
        result.put(firstKey(region), new Prefetched(region, changes.getChangesList()));
      }
    }
    return result;
  }

  private static Bytes firstKey(Region region) {
    return KeySpace.TRANSACTIONAL.keyAt(region.startKey());
  }
}

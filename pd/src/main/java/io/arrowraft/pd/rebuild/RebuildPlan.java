package io.arrowraft.pd.rebuild;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.pd.etcd.StoredRecord;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.RegionTree;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.ServiceSafePointRecord;
import io.arrowraft.pd.state.StateCopies;
import io.arrowraft.pd.state.StateWrite;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreState;
import io.arrowraft.proto.pd.ServiceSafePoint;
import io.arrowraft.proto.pd.StateCopy;
import io.arrowraft.proto.pd.StoreSurvey;
import io.arrowraft.runtime.rpc.ProtocolVersion;
import io.arrowraft.runtime.rpc.RpcClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The state with which a rebuilt placement driver starts.
 *
 * @param timestampFloor the physical part of all new timestamps is at least this value, in
 *     milliseconds since the epoch
 * @param copy the cluster's metadata, stores, settings and service safe points
 * @param missing the stores that are part of the cluster and did not respond
 */
public record RebuildPlan(
    ClusterSurvey survey,
    long generation,
    long timestampFloor,
    StateCopy copy,
    List<Region> regions,
    List<Long> missing) {

  /** The service safe point that gives applications time to register theirs again. */
  public static final String GC_HOLD = "pd-recovery";

  private static final Duration GC_HOLD_TIME = Duration.ofHours(1);

  /**
   * Derives the state from a survey.
   *
   * @param acceptedMissing the stores that need not respond
   * @param timestampsAfter a timestamp that all new ones must exceed, or 0
   * @throws IllegalStateException if the survey does not prove which ids and timestamps are unused
   */
  public static RebuildPlan of(
      ClusterSurvey survey, Set<Long> acceptedMissing, long timestampsAfter, Instant now) {
    List<Store> unresponsive = survey.unresponsive();
    requireAccepted(survey, unresponsive, acceptedMissing);
    long ceiling = highest(survey, report -> report.getRecord().getTimestampCeiling());
    StateCopy newest = survey.newestCopy();
    if (ceiling == 0 || !newest.hasMeta()) {
      throw new IllegalStateException(
          ("None of the %d responding stores has a recovery record. Stores keep one only after all"
                  + " nodes have run protocol version %s or later. Restore the placement driver's"
                  + " data directory, or restore a backup into a new cluster.")
              .formatted(survey.stores().size(), ProtocolVersion.KEEPS_RECOVERY_RECORDS));
    }
    long generation =
        Math.max(
            highest(survey, report -> report.getRecord().getGeneration()),
            survey.survivor().map(StateCopies::generation).orElse(0L));
    long issued =
        Math.max(
            Math.max(ceiling, Timestamps.physicalMillis(timestampsAfter)),
            survey.survivor().map(state -> StateCopies.ceiling(state).orElse(0)).orElse(0L));
    StateCopy.Builder copy = newest.toBuilder().clearMembers();
    mergeStores(survey, copy);
    raiseSafePoints(survey, copy, now);
    return new RebuildPlan(
        survey,
        generation + 1,
        issued + 1,
        copy.build(),
        newestRegions(survey, copy.getStoresList()),
        unresponsive.stream().map(Store::getId).toList());
  }

  /** Returns the id of the rebuilt placement driver's only member. */
  public long memberId() {
    return StateCopies.firstId(generation);
  }

  /**
   * Makes the stores reject the old placement driver. This cannot be undone. If it fails, a new
   * survey and plan can be made.
   *
   * @return the records of the new state, which has no members yet
   */
  public CompletableFuture<List<StateWrite>> fence(RpcClient rpc) {
    List<StoredRecord> etcd =
        survey.survivor().map(state -> state.etcd().records()).orElse(List.of());
    return survey
        .fence(rpc, generation)
        .thenApply(
            ceiling ->
                StateCopies.restore(
                    copy, generation, Math.max(timestampFloor, ceiling + 1), regions, etcd));
  }

  private static void requireAccepted(
      ClusterSurvey survey, List<Store> unresponsive, Set<Long> accepted) {
    List<String> problems =
        unresponsive.stream()
            .filter(store -> !accepted.contains(store.getId()))
            .map(
                store ->
                    "store %d at %s (%s)"
                        .formatted(
                            store.getId(),
                            store.getAddress(),
                            survey
                                .failures()
                                .getOrDefault(store.getAddress(), "now used by another store")))
            .toList();
    if (!problems.isEmpty()) {
      throw new IllegalStateException(
          ("No response from %s. Start each store, pass its new address with --stores, or pass its"
                  + " id with --missing to continue without it.")
              .formatted(String.join(", ", problems)));
    }
  }

  private static long highest(ClusterSurvey survey, ToLongFunction<StoreSurvey> value) {
    return survey.reports().mapToLong(value).max().orElse(0);
  }

  /** Keeps each store's lifecycle state and labels, and takes its address from the store itself. */
  private static void mergeStores(ClusterSurvey survey, StateCopy.Builder copy) {
    Map<Long, Store> stores = new TreeMap<>();
    copy.getStoresList().forEach(store -> stores.put(store.getId(), store));
    for (StoreSurvey report : survey.reports().toList()) {
      stores.merge(
          report.getStore().getId(),
          report.getStore(),
          (known, reported) -> known.toBuilder().setAddress(reported.getAddress()).build());
    }
    copy.clearStores();
    // An outdated start time would make the running process look like a duplicate of the store.
    stores.values().forEach(store -> copy.addStores(store.toBuilder().clearStartTimestamp()));
  }

  /**
   * Raises the GC safe point to the highest that a store enforces. Service safe points are raised
   * with it, because a lower one would let clients register timestamps that are already collected.
   */
  private static void raiseSafePoints(ClusterSurvey survey, StateCopy.Builder copy, Instant now) {
    long safePoint =
        Math.max(
            Math.max(copy.getMeta().getSafePoint(), highest(survey, StoreSurvey::getSafePoint)),
            survey.survivor().map(PdState::safePoint).orElse(0L));
    copy.getMetaBuilder().setSafePoint(safePoint);
    Map<String, ServiceSafePoint> holds = new TreeMap<>();
    List<ServiceSafePoint> wanted = new ArrayList<>();
    wanted.add(hold(ServiceSafePointRecord.GC_WORKER, Long.MAX_VALUE));
    wanted.addAll(copy.getServiceSafePointsList());
    wanted.add(hold(ByteString.copyFromUtf8(GC_HOLD), now.plus(GC_HOLD_TIME).getEpochSecond()));
    for (ServiceSafePoint hold : wanted) {
      holds.put(
          hold.getService().toString(StandardCharsets.ISO_8859_1),
          hold.toBuilder().setSafePoint(Timestamps.max(hold.getSafePoint(), safePoint)).build());
    }
    copy.clearServiceSafePoints().addAllServiceSafePoints(holds.values());
  }

  private static ServiceSafePoint hold(ByteString service, long expiresAt) {
    return ServiceSafePoint.newBuilder().setService(service).setExpiresAt(expiresAt).build();
  }

  /**
   * Returns the newest known region for each key. Leaders replace these with their heartbeats, but
   * a region without a leader would otherwise remain unknown.
   */
  private static List<Region> newestRegions(ClusterSurvey survey, List<Store> stores) {
    Set<Long> tombstones =
        stores.stream()
            .filter(store -> store.getState() == StoreState.Tombstone)
            .map(Store::getId)
            .collect(Collectors.toSet());
    List<Region> reported = new ArrayList<>();
    survey.survivor().ifPresent(state -> reported.addAll(state.regions()));
    survey
        .reports()
        .filter(report -> !report.getBootstrapPending())
        .filter(report -> !tombstones.contains(report.getStore().getId()))
        .forEach(report -> reported.addAll(report.getRegionsList()));
    if (reported.isEmpty()) {
      // A store deletes its prepared first region unless the placement driver lists it.
      survey.reports().forEach(report -> reported.addAll(report.getRegionsList()));
    }
    reported.sort(
        Comparator.comparingLong((Region region) -> region.getRegionEpoch().getVersion())
            .thenComparingLong(region -> region.getRegionEpoch().getConfVer()));
    RegionTree tree = new RegionTree();
    tree.reset(reported);
    return tree.all().stream().map(RegionInfo::meta).toList();
  }
}

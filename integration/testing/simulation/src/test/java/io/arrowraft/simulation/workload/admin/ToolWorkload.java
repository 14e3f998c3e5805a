package io.arrowraft.simulation.workload.admin;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.simulation.check.Violation;
import io.arrowraft.simulation.workload.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Exercises the placement driver calls used by tools and services: region lookups by key and id,
 * statistics, id allocation, splits and GC safe points, which must never decrease.
 */
public final class ToolWorkload implements Workload {
  private static final int REGIONS_MAX = 1_000;
  private static final Duration HOLD = Duration.ofSeconds(4);

  /**
   * Offsets from the current time for safe point requests. {@code DAY_MILLIS} yields an invalid
   * safe point in the future. {@code FAR_PAST_MILLIS} yields a valid one, far enough back that
   * other workloads can still read at old timestamps.
   */
  private static final long DAY_MILLIS = 86_400_000;

  private static final long FAR_PAST_MILLIS = 3_600_000;

  private final int splitsMax;
  private final List<Violation> violations = new ArrayList<>();
  private int splits;
  private long safePoint;
  private long lastId;
  private long advances;

  public ToolWorkload(int splitsMax) {
    this.splitsMax = splitsMax;
  }

  @Override
  public String name() {
    return "tools";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    PdClient placement = client.placement();
    Bytes key = Bytes.ofUtf8("raw/%02d".formatted(random.nextInt(100)));
    return switch (random.nextInt(10)) {
      case 0 -> placement.previousRegion(key).thenAccept(found -> {});
      case 1 -> placement.region(key).thenAccept(found -> mustHold(found, key));
      case 2 -> placement.rangeStatistics(Bytes.EMPTY, Bytes.EMPTY).thenAccept(found -> {});
      case 3 -> regionById(placement, random);
      case 4 -> id(placement);
      case 5 ->
          placement
              .stores()
              .thenCompose(stores -> placement.store(stores.get(0).id()))
              .thenAccept(found -> {});
      case 6 -> hold(placement, "service-" + random.nextInt(3));
      case 7 -> advance(placement);
      case 8 -> placement.isBootstrapped().thenAccept(known -> {});
      default -> split(placement, key);
    };
  }

  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    return advance(client.placement());
  }

  @Override
  public List<Violation> check() {
    return List.copyOf(violations);
  }

  private void mustHold(Optional<PdRegion> found, Bytes key) {
    boolean holds =
        found.isEmpty()
            || (found.get().startKey().compareTo(key) <= 0
                && (found.get().endKey().isEmpty() || found.get().endKey().compareTo(key) > 0));
    if (!holds) {
      violations.add(
          new Violation("tools", "region " + found.get() + " does not contain key " + key));
    }
  }

  private static CompletableFuture<Void> regionById(PdClient placement, RandomGenerator random) {
    return placement
        .scanRegions(Bytes.EMPTY, Bytes.EMPTY, REGIONS_MAX)
        .thenCompose(
            regions ->
                regions.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : placement
                        .regionById(regions.get(random.nextInt(regions.size())).id())
                        .thenAccept(found -> {}));
  }

  private CompletableFuture<Void> id(PdClient placement) {
    long before = lastId;
    return placement
        .allocateId()
        .thenAccept(
            id -> {
              if (id <= before) {
                violations.add(
                    new Violation("tools", "id %d was allocated after %d".formatted(id, before)));
              }
              lastId = Math.max(lastId, id);
            });
  }

  private void mustBePast(Timestamp reached, Timestamp present) {
    if (reached.compareTo(present) > 0) {
      violations.add(
          new Violation(
              "tools",
              "the safe point %s is later than the current timestamp %s"
                  .formatted(reached, present)));
    }
  }

  private static Timestamp tomorrow(Timestamp now) {
    return new Timestamp(now.value() + Timestamps.of(DAY_MILLIS, 0));
  }

  private static Timestamp past(Timestamp now) {
    return new Timestamp(now.value() - (Timestamps.of(FAR_PAST_MILLIS, 0)));
  }

  private static CompletableFuture<Void> hold(PdClient placement, String service) {
    return placement
        .timestamp()
        .thenCompose(now -> placement.updateServiceSafePoint(service, HOLD, past(now)))
        .thenAccept(held -> {});
  }

  /**
   * Advances the GC safe point. Every second call simulates a clock that is one day fast; that
   * request may be rejected and must never move the safe point into the future.
   */
  private CompletableFuture<Void> advance(PdClient placement) {
    long before = safePoint;
    boolean fastClock = advances++ % 2 == 1;
    return placement
        .timestamp()
        .thenCompose(
            now ->
                fastClock
                    ? placement.advanceGcSafePoint(tomorrow(now)).handle((moved, refused) -> moved)
                    : placement.advanceGcSafePoint(past(now)))
        .thenCompose(moved -> placement.gcSafePoint())
        .thenCompose(
            now ->
                placement
                    .timestamp()
                    .thenAccept(present -> mustBePast(now, present))
                    .thenApply(known -> now))
        .thenAccept(
            now -> {
              if (now.value() < before) {
                violations.add(
                    new Violation(
                        "tools",
                        "the safe point went from %d to %d".formatted(before, now.value())));
              }
              safePoint = Math.max(safePoint, now.value());
            });
  }

  private CompletableFuture<Void> split(PdClient placement, Bytes key) {
    if (splits >= splitsMax) {
      return placement.region(key).thenAccept(found -> mustHold(found, key));
    }
    splits++;
    return placement.splitRegions(List.of(key)).thenAccept(made -> {});
  }
}

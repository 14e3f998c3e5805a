package io.arrowraft.simulation.workload.admin;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.simulation.check.Violation;
import io.arrowraft.simulation.workload.Workload;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Splits regions at keys used by the other workloads, and scatters regions, while they run. */
public final class SplitWorkload implements Workload {
  private static final int REGIONS_MAX = 1_000;

  private final int splitsMax;
  private int splits;

  public SplitWorkload(int splitsMax) {
    this.splitsMax = splitsMax;
  }

  @Override
  public String name() {
    return "split";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    if (splits >= splitsMax || random.nextInt(100) < 60) {
      return scatter(client, random);
    }
    splits++;
    return switch (random.nextInt(5)) {
      case 0 ->
          client.split(
              KeySpace.TRANSACTIONAL,
              List.of(Bytes.ofUtf8("bank/%04d".formatted(random.nextInt(20)))));
      case 1 ->
          client.split(
              KeySpace.TRANSACTIONAL,
              List.of(
                  Bytes.ofUtf8("pair/" + (random.nextBoolean() ? "a" : "b") + "00"),
                  Bytes.ofUtf8("set/")));
      case 2 ->
          client.split(
              KeySpace.TRANSACTIONAL, List.of(Bytes.ofUtf8("set/" + (1 + random.nextInt(7)))));
      case 3 -> {
        // Separates keys that a single transaction reads or writes together.
        String at = Character.toString('a' + random.nextInt(26));
        yield client.split(KeySpace.TRANSACTIONAL, List.of(Bytes.ofUtf8(at + "/")));
      }
      default ->
          client.split(
              KeySpace.RAW, List.of(Bytes.ofUtf8("raw/%02d".formatted(random.nextInt(100)))));
    };
  }

  /** Requests a scatter of some regions, which mainly moves their leaders. */
  private static CompletableFuture<Void> scatter(AsyncClient client, RandomGenerator random) {
    return client
        .placement()
        .scanRegions(Bytes.EMPTY, Bytes.EMPTY, REGIONS_MAX)
        .thenCompose(
            regions -> {
              List<Long> chosen =
                  regions.stream()
                      .filter(region -> random.nextInt(4) == 0)
                      .map(PdRegion::id)
                      .toList();
              return chosen.isEmpty()
                  ? CompletableFuture.completedFuture(null)
                  : client.placement().scatter(chosen, "simulation");
            });
  }

  /** Returns no violations: an incorrect split is detected by the other workloads. */
  @Override
  public List<Violation> check() {
    return List.of();
  }
}

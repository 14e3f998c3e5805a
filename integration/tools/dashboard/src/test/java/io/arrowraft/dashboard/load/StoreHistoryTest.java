package io.arrowraft.dashboard.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.dashboard.FakePlacement;
import io.arrowraft.dashboard.source.DashboardSources;
import io.arrowraft.pd.history.History;
import io.arrowraft.proto.store.ReadLoadResponse;
import io.arrowraft.proto.store.SettingEvent;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StoreHistoryTest {
  private final FakePlacement cluster = new FakePlacement();
  private final DashboardSources sources = cluster.sources(() -> null);
  private final StoreHistory history = new StoreHistory(sources);

  @AfterEach
  void stop() {
    cluster.close();
  }

  /** Sets a store's cumulative counts of reads that took up to 1 ms and up to 50 ms. */
  private void report(long store, long seconds, long fast, long slow) {
    cluster.respond(
        store,
        "ReadLoad",
        ReadLoadResponse.newBuilder()
            .setNanos(seconds * 1_000_000_000)
            .setWallMillis(System.currentTimeMillis() + (store == 3 ? 3_600_000 : 0))
            .addAllBucketMicros(List.of(1000L, 50_000L))
            .addAllReads(List.of(fast, slow))
            .addAllWrites(List.of(0L, 0L))
            .build());
  }

  private LoadInterval.Load sample() {
    CompletableFuture.supplyAsync(history::sample, sources.loop()).thenCompose(done -> done).join();
    List<StoreHistory.Sample> samples = history.samples().join();
    return samples.get(samples.size() - 1).load();
  }

  @Test
  void mergesTheHistogramsOfStoresAndSkipsARestartedStore() {
    LongStream.rangeClosed(1, 3).forEach(store -> report(store, 10, 5000, 5000));
    assertThat(sample()).isNull();

    report(1, 20, 5000 + 9950, 5000);
    report(2, 20, 5000, 5000 + 50);
    report(3, 20, 10, 10);
    LoadInterval.Load load = sample();

    assertThat(load.readsPerSecond()).isEqualTo(1000);
    assertThat(load.readP99Millis()).isEqualTo(1);
    assertThat(load.writeP99Millis()).isNull();
    assertThat(history.latest().get(2L).load().readP99Millis()).isEqualTo(50);
    assertThat(history.latest().get(3L).load()).isNull();
    assertThat(history.latest().get(3L).clockOffsetMillis()).isGreaterThan(3_000_000);
  }

  @Test
  void recordsAChangedSettingOfAStoreOnceAcrossLeaders() {
    SettingEvent change = SettingEvent.newBuilder().setMillis(7).setText("Reset log.level").build();
    cluster.respond(2, "ReadLoad", ReadLoadResponse.newBuilder().addSettingEvents(change).build());

    for (StoreHistory leader : List.of(history, history, new StoreHistory(sources))) {
      CompletableFuture.supplyAsync(leader::sample, sources.loop())
          .thenCompose(done -> done)
          .join();
    }

    assertThat(cluster.history(History.Kind.SETTING).join())
        .containsExactly(new History.Entry(History.Kind.SETTING, 7, "Reset log.level on store 2."));
  }

  @Test
  void keepsTheLastLoadOfADeadStoreButOmitsItFromTheTotal() {
    LongStream.rangeClosed(1, 3).forEach(store -> report(store, 10, 0, 0));
    sample();
    LongStream.rangeClosed(1, 3).forEach(store -> report(store, 20, 100, 0));
    sample();

    cluster.stores.set(2, FakePlacement.store(3, false));
    LongStream.rangeClosed(1, 2).forEach(store -> report(store, 30, 300, 0));

    assertThat(sample().readsPerSecond()).isEqualTo(40);
    assertThat(history.latest().get(1L).report().staleness()).isNull();
    assertThat(history.latest().get(3L).report().staleness()).isNotNull();
    assertThat(history.latest().get(3L).load().readsPerSecond()).isEqualTo(10);
  }
}

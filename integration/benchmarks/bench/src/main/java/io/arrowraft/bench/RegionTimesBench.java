package io.arrowraft.bench;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.pd.main.PdProcess;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.rpc.http.Telemetry;
import io.arrowraft.runtime.threads.OpenResources;
import io.arrowraft.server.main.StoreProcess;
import io.arrowraft.server.settings.MemorySettings;
import io.arrowraft.server.settings.RaftSettings;
import io.arrowraft.server.settings.ServerSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Measures how long a large region takes to be sent as a snapshot, to move to another store, and to
 * split.
 */
public final class RegionTimesBench {
  static final String USAGE = "options: --mib=256 (size of the region)";

  private static final String HOST = "127.0.0.1";
  private static final long CACHE_BYTES = 256L << 20;
  private static final int VALUE_BYTES = 1_000;
  private static final int PAIRS_PER_CALL = 1_024;
  private static final int CALLS_AT_ONCE = 4;
  private static final long UNSPLIT_BYTES = 1L << 40;
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final Bytes INSIDE = Bytes.wrap(key(0));

  private final OpenResources opened = new OpenResources();
  private final Path directory;

  private final PdProcess placementDriver;
  private int stores;

  private RegionTimesBench(Path directory) {
    this.directory = directory;

    placementDriver =
        opened.add(
            PdProcess.start(
                directory.resolve("pd"),
                PdConfig.defaults(HOST, 0),
                RegionTimesBench::onFault,
                Telemetry.unexposed(new SimpleMeterRegistry())));
  }

  /** See {@link #USAGE}. */
  public static void main(String[] args) throws Exception {
    long mib = 256;
    for (String arg : args) {
      if (!arg.startsWith("--mib=")) {
        throw new IllegalArgumentException("Unknown option " + arg + "; " + USAGE);
      }
      mib = Long.parseLong(arg.substring("--mib=".length()));
    }
    Path directory = Files.createTempDirectory("arrowraft-region");
    RegionTimesBench bench = new RegionTimesBench(directory);
    try {
      bench.run(mib);
    } finally {
      bench.opened.close();
      BenchmarkProcesses.delete(directory);
    }
  }

  private static void onFault(String component, Throwable cause) {
    System.err.println("Fatal error in " + component + ": " + cause);
    Runtime.getRuntime().halt(1);
  }

  private StoreProcess store() {
    stores++;
    return opened.add(
        StoreProcess.start(
            directory.resolve("store-" + stores),
            StoreSettings.fixed()
                .with(ServerSettings.PD_ENDPOINTS, List.of(placementDriver.address()))
                .with(MemorySettings.BLOCK_CACHE, CACHE_BYTES / 4)
                .with(RaftSettings.SPLIT_SIZE, UNSPLIT_BYTES),
            RegionTimesBench::onFault,
            Telemetry.unexposed(new SimpleMeterRegistry())));
  }

  private void run(long mib) throws IOException, InterruptedException {
    for (int store = 0; store < 3; store++) {
      store();
    }
    ClientOptions options = ClientOptions.of(placementDriver.address());
    try (AsyncClient client =
        AsyncClient.connect(options.withLimits(options.limits().withBatchBytesMax(256 << 10)))) {
      await("three replicas", () -> region(client).peers().size() == 3);
      print("loading " + mib + " MiB", timed(() -> load(client, mib << 20)));
      StoreProcess fourth = store();
      long id = region(client).id();
      long leader = region(client).leader().map(Peer::getStoreId).orElseThrow();
      long from =
          region(client).peers().stream()
              .map(Peer::getStoreId)
              .filter(store -> store != leader)
              .findFirst()
              .orElseThrow();
      long to = fourth.node().storeId();
      long begin = System.nanoTime();
      if (!begin(id, from, to)) {
        return;
      }
      await("the snapshot", () -> fourth.node().regions().region(id).isPresent());
      print("snapshot to a new store", System.nanoTime() - begin);
      await("the move", () -> hasMoved(region(client), from, to));
      print("move of a replica", System.nanoTime() - begin);
      Bytes middle = Bytes.wrap(key(1L << 62));
      print("split in two", timed(() -> client.await(client.split(KeySpace.RAW, List.of(middle)))));
      print(
          "first write to the new region",
          timed(() -> client.await(client.raw().put(middle, INSIDE))));
    }
  }

  private static void load(AsyncClient client, long bytes) {
    SplittableRandom random = new SplittableRandom(1);
    List<CompletableFuture<Void>> running = new ArrayList<>();
    for (long put = 0; put < bytes; put += (long) PAIRS_PER_CALL * VALUE_BYTES) {
      Map<Bytes, Bytes> pairs = new TreeMap<>();
      for (int pair = 0; pair < PAIRS_PER_CALL; pair++) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        pairs.put(Bytes.wrap(key(random.nextLong() >>> 1)), Bytes.wrap(value));
      }
      running.add(client.raw().batchPut(pairs));
      if (running.size() == CALLS_AT_ONCE) {
        running.forEach(client::await);
        running.clear();
      }
    }
    running.forEach(client::await);
  }

  private static byte[] key(long number) {
    return ByteBuffer.allocate(16).putLong(number).array();
  }

  private static PdRegion region(AsyncClient client) {
    return client.await(client.placement().region(INSIDE)).orElseThrow();
  }

  private static boolean hasMoved(PdRegion region, long from, long to) {
    Optional<Peer> there =
        region.peers().stream().filter(peer -> peer.getStoreId() == to).findFirst();
    return region.peers().stream().noneMatch(peer -> peer.getStoreId() == from)
        && region.peers().size() == 3
        && there.map(Peer::getRoleValue).orElse(-1) == 0;
  }

  /**
   * Requests the move through the placement driver's HTTP API, and returns whether the request was
   * accepted.
   */
  private boolean begin(long region, long from, long to) throws IOException, InterruptedException {
    String body =
        "{\"name\":\"transfer-peer\",\"region_id\":%d,\"from_store_id\":%d,\"to_store_id\":%d}"
            .formatted(region, from, to);
    HttpResponse<String> response =
        HttpClient.newHttpClient()
            .send(
                HttpRequest.newBuilder(
                        URI.create("http://" + placementDriver.address() + "/pd/api/v1/operators"))
                    .POST(HttpRequest.BodyPublishers.ofString(body))
                    .build(),
                HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() / 100 != 2) {
      System.out.println("The move was rejected: " + response.statusCode() + " " + response.body());
      return false;
    }
    return true;
  }

  private static long timed(Runnable work) {
    long begin = System.nanoTime();
    work.run();
    return System.nanoTime() - begin;
  }

  private static void await(String what, BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException("Timed out waiting for " + what + " after " + TIMEOUT);
      }
      Thread.sleep(5);
    }
  }

  private static void print(String what, long nanos) {
    System.out.println(String.format(Locale.ROOT, "%-32s %8.2f s", what, nanos / 1e9));
  }
}

package io.arrowraft.e2e;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.stage.StageWriter;
import io.arrowraft.catalog.stage.TableStage;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.coprocessor.read.ReadBatch;
import io.arrowraft.coprocessor.read.ReadLimits;
import io.arrowraft.coprocessor.read.ReadRequest;
import io.arrowraft.coprocessor.read.ReadStatistics;
import io.arrowraft.coprocessor.read.TableReader;
import io.arrowraft.coprocessor.read.TableReaders;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.coprocessor.ReplicaRouting;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which replica builds the chunks of a bulk load, and that scans find it. */
class ChunkPlacementIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int ROWS = 12_000;
  private static final String MOVE =
      "{\"name\":\"transfer-peer\",\"region_id\":%d,\"from_store_id\":%d,\"to_store_id\":%d}";

  /** Too few rows for a scan to start a build, so no scan in this test can cause one. */
  private static final int SCANNED = 3000;

  private record Scan(long sum, ReadStatistics statistics) {}

  private final HttpClient http = HttpClient.newHttpClient();
  private AsyncClient client;
  private TableReaders readers;
  private TableSchema schema;

  @Test
  void scansReadChunksAfterLoadLeaderChangeAndReplicaMove(@TempDir Path data) {
    try (BufferAllocator allocator = new RootAllocator();
        EmbeddedCluster cluster =
            EmbeddedCluster.start(EmbeddedOptions.defaults(data).withStores(4));
        AsyncClient connected = AsyncClient.connect(cluster.clientOptions())) {
      client = connected;
      readers = new TableReaders(client.coprocessor(), SystemTime.INSTANCE, allocator);
      TableHandle table = loadAndAwaitChunks();

      awaitRedirect(cluster);
      client.await(table.autoCommit().upsert(table.row(7L, 102L)));
      Scan routed = scan(ReplicaRouting.Replica.AUTO);
      assertThat(routed.sum()).isEqualTo(2 * SCANNED + 100);
      assertThat(routed.statistics().rowsFromChunks()).isGreaterThanOrEqualTo(SCANNED - 1);

      Scan onLeader = scan(ReplicaRouting.Replica.LEADER);
      assertThat(onLeader.sum()).isEqualTo(routed.sum());
      assertThat(onLeader.statistics().replicaRegions()).isZero();

      moveAllReplicas(cluster);
      awaitChunks("chunks on a new replica");
      assertThat(scan(ReplicaRouting.Replica.AUTO).sum()).isEqualTo(routed.sum());
      cluster.check();
    }
  }

  private TableHandle loadAndAwaitChunks() {
    TableDefinition definition =
        TableDefinition.named("chunks.loaded")
            .required("id", DataType.BIGINT)
            .required("amount", DataType.BIGINT)
            .primaryKey("id")
            .build();
    TableStage stage = client.await(client.tables().stages().stage(definition));
    schema = stage.schema();
    awaitCondition(
        "three voters",
        TIMEOUT,
        () ->
            Optional.of(region().peers())
                .filter(
                    peers -> peers.stream().filter(p -> p.getRole() == PeerRole.Voter).count() < 3)
                .map(String::valueOf));
    StageWriter writer = client.tables().stages().stageWriter(stage.state(), 32 << 20);
    for (long id = 0; id < ROWS; id++) {
      client.await(writer.add(id, 2L));
    }
    List<Long> runs = client.await(writer.finish(), TIMEOUT);
    awaitChunks("chunks before the table is published");
    client.await(stage.seal(runs));
    TableHandle table = client.tables().handle(client.await(stage.create()));
    client.await(stage.release());
    return table;
  }

  private void awaitChunks(String description) {
    awaitCondition(
        description,
        TIMEOUT,
        () ->
            Optional.of(scan(ReplicaRouting.Replica.AUTO).statistics())
                .filter(read -> read.rowsFromChunks() < SCANNED - 1)
                .map(String::valueOf));
  }

  /** Replaces each replica with one on the store that has none. */
  private void moveAllReplicas(EmbeddedCluster cluster) {
    for (Peer old : region().peers()) {
      awaitCondition(
          "the removal of peer " + old.getId(),
          TIMEOUT,
          () -> {
            PdRegion region = region();
            if (region.peers().stream().noneMatch(peer -> peer.getId() == old.getId())) {
              return Optional.empty();
            }
            return client.await(client.placement().stores()).stream()
                .map(store -> store.id())
                .filter(id -> region.peers().stream().noneMatch(peer -> peer.getStoreId() == id))
                .findFirst()
                .map(
                    free ->
                        addOperator(cluster, MOVE.formatted(region.id(), old.getStoreId(), free)))
                .or(() -> Optional.of("a move is in progress"));
          });
    }
  }

  /** Submits an operator to the placement driver, and returns the response. */
  private String addOperator(EmbeddedCluster cluster, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + cluster.pdAddress() + "/pd/api/v1/operators"))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    return client.await(http.sendAsync(request, HttpResponse.BodyHandlers.ofString())).body();
  }

  private PdRegion region() {
    Bytes row = Bytes.wrap(TableKeys.rowKey(schema.tableId(), 0));
    return client
        .await(client.placement().region(KeySpace.TRANSACTIONAL.regionKey(row)))
        .orElseThrow();
  }

  private Scan scan(ReplicaRouting.Replica replica) {
    ScanColumn amount = ScanColumn.of(schema, schema.column("amount").orElseThrow());
    ReadRequest request =
        new ReadRequest(
            PlanRequest.of(Plan.of(new TableScan(schema.tableId(), List.of(amount), false))),
            List.of(TableKeys.handleRange(schema.tableId(), 0, SCANNED - 1)),
            client.await(client.timestamp()),
            ReadLimits.defaults());
    try (TableReader reader =
        readers.open(request.withRouting(new ReplicaRouting(replica, TIMEOUT)))) {
      long sum = 0;
      for (Optional<ReadBatch> batch = reader.next(); batch.isPresent(); batch = reader.next()) {
        for (int row = 0; row < batch.get().rowCount(); row++) {
          sum += (Long) batch.get().vectors().get(0).getObject(row);
        }
      }
      return new Scan(sum, reader.statistics());
    }
  }

  /** Moves the leader away from the chunks, and waits until a scan is redirected to them. */
  private void awaitRedirect(EmbeddedCluster cluster) {

    awaitCondition(
        "a scan on a follower",
        TIMEOUT,
        () -> {
          if (scan(ReplicaRouting.Replica.LEADER).statistics().rowsFromChunks() == 0) {
            return Optional.of(scan(ReplicaRouting.Replica.AUTO).statistics())
                .filter(read -> read.replicaRegions() == 0)
                .map(String::valueOf);
          }
          PdRegion region = region();
          long target =
              region.peers().stream()
                  .filter(peer -> !region.leader().equals(Optional.of(peer)))
                  .mapToLong(Peer::getStoreId)
                  .findFirst()
                  .orElseThrow();
          String body =
              "{\"name\":\"transfer-leader\",\"region_id\":%d,\"to_store_id\":%d}"
                  .formatted(region.id(), target);
          return Optional.of(addOperator(cluster, body));
        });
  }
}

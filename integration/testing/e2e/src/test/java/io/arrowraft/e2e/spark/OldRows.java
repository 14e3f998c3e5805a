package io.arrowraft.e2e.spark;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.LongStream;

/** A table whose row versions become eligible for garbage collection while they are being read. */
final class OldRows {
  static final String TABLE = "old.rows";
  static final int COUNT = 50;
  static final Duration TIMEOUT = Duration.ofSeconds(90);

  private OldRows() {}

  /** Creates the table with version 1 of each row. */
  static TableHandle load(AsyncClient client) {
    client.await(
        client
            .tables()
            .createTable(
                TableDefinition.named(TABLE)
                    .required("id", DataType.BIGINT)
                    .required("version", DataType.BIGINT)
                    .primaryKey("id")
                    .build()));
    TableHandle table = client.await(client.tables().open(TABLE));
    client.await(
        client.retrying(
            transaction ->
                table.insertAll(
                    transaction,
                    LongStream.range(0, COUNT).mapToObj(id -> table.row(id, 1L)).toList())));
    return table;
  }

  /** Overwrites all rows, and gives garbage collection time to remove the old versions. */
  static void overwrite(EmbeddedCluster cluster, AsyncClient client, TableHandle table)
      throws Exception {
    Timestamp begun = client.await(client.timestamp());
    enableAggressiveGc(cluster);
    client.transact(
        transaction -> {
          LongStream.range(0, COUNT)
              .forEach(id -> client.await(table.upsert(transaction, table.row(id, 2L))));
          return null;
        });
    client.await(
        client.transactions().after(Timestamp.of(begun.physicalMillis() + 5_000, 0)), TIMEOUT);
  }

  /** Waits until garbage collection has passed a timestamp. */
  static void awaitCollected(AsyncClient client, Timestamp timestamp) {
    awaitCondition(
        "garbage collection",
        TIMEOUT,
        () ->
            Optional.of(safePoint(client))
                .filter(reached -> reached <= timestamp.value())
                .map(reached -> "the safe point is " + reached));
  }

  /** Configures garbage collection to remove versions older than one second. */
  static void enableAggressiveGc(EmbeddedCluster cluster) throws Exception {
    HttpResponse<String> changed =
        HttpClient.newHttpClient()
            .send(
                HttpRequest.newBuilder(
                        URI.create("http://" + cluster.pdAddress() + "/pd/api/v1/config"))
                    .POST(
                        HttpRequest.BodyPublishers.ofString(
                            "{\"gc-life-time\":\"1s\",\"gc-run-interval\":\"1s\"}"))
                    .build(),
                HttpResponse.BodyHandlers.ofString());
    assertThat(changed.statusCode()).as(changed.body()).isEqualTo(200);
  }

  /** Returns the GC safe point. */
  static long safePoint(AsyncClient client) {
    return client.await(client.placement().gcSafePoint()).value();
  }
}

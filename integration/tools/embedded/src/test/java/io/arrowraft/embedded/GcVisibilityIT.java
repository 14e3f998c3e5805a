package io.arrowraft.embedded;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.txn.ServiceSafePoint;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.row.TableKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the effects of garbage collection that are visible to clients. */
class GcVisibilityIT {
  private static final Bytes KEY = Bytes.ofUtf8("k");

  @TempDir private Path directory;

  @Test
  void rejectsReadsBelowSafePointAndServesNewerOnes() {
    try (EmbeddedCluster cluster = EmbeddedCluster.start(EmbeddedOptions.defaults(directory));
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      Timestamp before = null;
      for (int i = 0; i < 5; i++) {
        Bytes value = Bytes.ofUtf8("v" + i);
        client.transact(
            transaction -> {
              transaction.put(KEY, value);
              return null;
            });
        before = i == 0 ? client.await(client.timestamp()) : before;
      }
      Timestamp old = before;
      assertThat(read(client, old)).contains(Bytes.ofUtf8("v0"));
      Timestamp now = client.await(client.timestamp());

      client.await(client.placement().advanceGcSafePoint(now));

      await("the safe point to reach the store")
          .pollInterval(Duration.ofMillis(100))
          .until(() -> !isServed(client, old));
      assertThatThrownBy(() -> read(client, old))
          .isInstanceOfSatisfying(
              ArrowraftException.class,
              failure -> assertThat(failure.code()).isEqualTo(ErrorCode.TIMESTAMP_TOO_OLD))
          .hasMessageContaining(Long.toString(old.value()))
          .hasMessageContaining(Long.toString(now.value()));
      assertThat(read(client, now)).contains(Bytes.ofUtf8("v4"));
      cluster.check();
    }
  }

  @Test
  void serviceSafePointStaysValidUntilClosed() {
    try (EmbeddedCluster cluster =
            EmbeddedCluster.start(EmbeddedOptions.defaults(directory).withStores(1));
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      Timestamp now = client.await(client.timestamp());
      ServiceSafePoint hold =
          client.await(client.serviceSafePoint("report", now).keepAlive(Duration.ofMinutes(5)));
      Timestamp later = client.await(client.timestamp());
      ServiceSafePoint other =
          client.await(client.serviceSafePoint("other", later).keepAlive(Duration.ofMinutes(5)));

      assertThat(hold.isLost()).isFalse();
      assertThat(hold.timestamp()).isEqualTo(now);
      hold.close();
      other.close();
    }
  }

  @Test
  void oldSnapshotsReadDroppedTableUntilItIsReclaimed() {
    try (EmbeddedCluster cluster = EmbeddedCluster.start(EmbeddedOptions.defaults(directory));
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      client.await(
          client
              .tables()
              .createTable(
                  TableDefinition.named("shop.gone")
                      .required("id", DataType.BIGINT)
                      .primaryKey("id")
                      .build()));
      TableHandle gone = client.await(client.tables().open("shop.gone"));
      client.await(
          gone.autoCommit()
              .insertAll(
                  LongStream.range(0, 100)
                      .mapToObj(id -> Row.builder().set("id", id).build())
                      .toList()));
      long id = gone.schema().tableId();
      client.await(
          client.split(
              KeySpace.TRANSACTIONAL,
              List.of(Bytes.wrap(TableKeys.rowKey(id, 30)), Bytes.wrap(TableKeys.rowKey(id, 60)))));
      SnapshotReader before = client.await(client.snapshot());
      client.await(client.tables().dropTable("shop.gone"));
      client.await(client.tables().changes().resume());
      assertThat(client.await(gone.scan(before, RowQuery.all(), 200)).rows()).hasSize(100);

      Timestamp waitsFor =
          client.await(client.tables().changes().reclaims()).get(0).waitsFor().orElseThrow();
      Timestamp after = client.await(client.transactions().after(waitsFor));
      client.await(client.placement().advanceGcSafePoint(after));
      client.await(client.tables().changes().resume());

      assertThat(client.await(client.tables().changes().reclaims())).isEmpty();
      Bytes start = Bytes.wrap(TableKeys.tablePrefix(id));
      assertThat(
              client
                  .await(
                      client
                          .snapshotAt(after)
                          .scan(start, Bytes.wrap(TableKeys.tablePrefix(id + 1)), 10))
                  .pairs())
          .isEmpty();
      // The stores have not yet refreshed the safe point; they received it only with the request
      // that destroyed the range.
      assertThatThrownBy(() -> client.await(gone.scan(before, RowQuery.all(), 200)))
          .isInstanceOfSatisfying(
              ArrowraftException.class,
              failure -> assertThat(failure.code()).isEqualTo(ErrorCode.TIMESTAMP_TOO_OLD));
      cluster.check();
    }
  }

  private static Optional<Bytes> read(AsyncClient client, Timestamp at) {
    return client.await(client.snapshotAt(at).get(KEY));
  }

  private static boolean isServed(AsyncClient client, Timestamp at) {
    try {
      read(client, at);
      return true;
    } catch (ArrowraftException rejected) {
      return false;
    }
  }
}

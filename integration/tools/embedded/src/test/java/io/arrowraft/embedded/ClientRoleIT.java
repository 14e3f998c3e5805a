package io.arrowraft.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.lease.SchemaLease;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.proto.etcdserverpb.DeleteRangeRequest;
import io.arrowraft.proto.etcdserverpb.KVGrpc;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.grpc.GrpcRpcClient;
import io.arrowraft.rpc.grpc.GrpcTransportOptions;
import io.arrowraft.rpc.grpc.tls.LocalCertificates;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.table.DataType;
import io.arrowraft.table.row.TableKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Verifies over TLS which destructive operations the {@code client} role may perform. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClientRoleIT {
  private static final Duration TTL = Duration.ofHours(1);
  private static final int ROWS = 5_000;
  private static final Bytes KEY = Bytes.ofUtf8("key");

  private LocalCertificates certificates;
  private EmbeddedCluster cluster;
  private AsyncClient client;
  private AsyncClient administrator;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    certificates = LocalCertificates.in(Files.createDirectory(directory.resolve("tls")));
    cluster = EmbeddedCluster.start(options(directory));
    client = connect(cluster, Role.CLIENT);
    administrator = connect(cluster, Role.ADMINISTRATOR);
  }

  @AfterAll
  void stop() {
    client.close();
    administrator.close();
    cluster.check();
    cluster.close();
  }

  @Test
  void clientCannotMoveTheGcSafePoint() {
    Timestamp now = client.await(client.timestamp());

    assertDenied(client.placement().updateServiceSafePoint("gc_worker", TTL, now), "add 'gc'");
    assertDenied(client.placement().advanceGcSafePoint(now), "add 'gc'");

    assertThat(
            client
                .await(client.placement().updateServiceSafePoint("probe", Duration.ZERO, now))
                .safePoint())
        .isLessThan(now);
  }

  @Test
  void clientChangesOnlyItsOwnServiceSafePoints() {
    Timestamp then = client.await(client.timestamp());
    Timestamp later = client.await(client.timestamp());
    client.await(administrator.placement().updateServiceSafePoint("backup-1", TTL, then));

    assertDenied(
        client.placement().updateServiceSafePoint("backup-1", Duration.ZERO, then),
        "belongs to CN=administrator");
    assertDenied(
        client.placement().updateServiceSafePoint("backup-1", TTL, later),
        "belongs to CN=administrator");
    assertDenied(
        client.placement().updateServiceSafePoint("backup-1", Duration.ofSeconds(1), then),
        "belongs to CN=administrator");

    client.await(client.placement().updateServiceSafePoint("stream", TTL, then));
    client.await(client.placement().updateServiceSafePoint("stream", TTL, later));
    client.await(client.placement().updateServiceSafePoint("stream", Duration.ZERO, later));
    client.await(client.placement().updateServiceSafePoint("abandoned", TTL, then));
    client.await(
        administrator.placement().updateServiceSafePoint("abandoned", Duration.ZERO, then));
    Timestamp last = client.await(client.timestamp());
    assertThat(client.await(administrator.placement().advanceGcSafePoint(last))).isEqualTo(then);
    client.await(administrator.placement().updateServiceSafePoint("backup-1", Duration.ZERO, then));
    assertThat(client.await(administrator.placement().advanceGcSafePoint(last))).isEqualTo(last);
  }

  @Test
  void clientCannotEraseARange() {
    put(client);
    client.await(client.raw().put(KEY, KEY));

    assertThatThrownBy(
            () -> client.await(client.transactions().destroy(Bytes.EMPTY, Bytes.EMPTY, 99)))
        .isInstanceOfSatisfying(
            InvalidRequestException.class,
            denied -> assertThat(denied.code()).isEqualTo(ErrorCode.PERMISSION_DENIED))
        .hasMessageContaining("add 'delete-range' to security.client-permissions");
    assertDenied(
        client.raw().deleteRange(Bytes.ofUtf8("a"), Bytes.ofUtf8("z")), "add 'raw-delete-range'");

    assertThat(client.await(client.await(client.snapshot()).get(KEY))).contains(KEY);
    assertThat(client.await(client.raw().get(KEY))).contains(KEY);
  }

  @Test
  void clientCannotEraseEtcdKeys() {
    ByteString all = ByteString.copyFrom(new byte[1]);
    try (GrpcRpcClient rpc =
        new GrpcRpcClient(
            "test",
            GrpcTransportOptions.defaults().withSecurity(certificates.options(Role.CLIENT)))) {
      assertDenied(
          rpc.call(
              cluster.pdAddress(),
              RpcMethods.of(KVGrpc.getDeleteRangeMethod()),
              DeleteRangeRequest.newBuilder().setKey(all).setRangeEnd(all).build(),
              Duration.ofSeconds(30)),
          "add 'etcd-write'");
    }
  }

  @Test
  void clientImportsTruncatesAndDropsTablesAndReclaimsTheirKeys() {
    client.await(client.tables().namespaces().create("shop"));
    KeyRange dropped = importTable("shop.dropped");
    KeyRange truncated = importTable("shop.truncated");
    KeyRange kept = importTable("shop.kept");

    client.await(client.tables().dropTable("shop.dropped"));
    client.await(client.await(client.tables().alter().truncate("shop.truncated")).done());
    assertThat(client.await(client.tables().changes().reclaim())).isEqualTo(2);
    assertThat(keysIn(dropped)).isEqualTo(ROWS);
    Timestamp afterLease =
        client.await(
            client.transactions().after(SchemaLease.endOf(client.await(client.timestamp()))));
    client.await(administrator.placement().advanceGcSafePoint(afterLease));

    assertThat(client.await(client.tables().changes().reclaim())).isZero();
    assertThat(keysIn(dropped)).isZero();
    assertThat(keysIn(truncated)).isZero();
    assertThat(keysIn(kept)).isEqualTo(ROWS);
  }

  @Test
  void clientPermissionsSettingAllowsRangeDeletionAndGcCalls(@TempDir Path directory) {
    try (EmbeddedCluster permissive =
            EmbeddedCluster.start(
                options(directory).withSetting("security.client-permissions", "delete-range,gc"));
        AsyncClient permitted = connect(permissive, Role.CLIENT)) {
      put(permitted);

      permitted.await(permitted.transactions().destroy(Bytes.EMPTY, Bytes.EMPTY, 99));
      Timestamp now = permitted.await(permitted.timestamp());

      assertThat(permitted.await(permitted.snapshotAt(now).get(KEY))).isEmpty();
      assertThat(
              permitted
                  .await(permitted.placement().updateServiceSafePoint("gc_worker", TTL, now))
                  .safePoint())
          .isEqualTo(now);
      assertDenied(permitted.raw().deleteRange(KEY, KEY.next()), "add 'raw-delete-range'");
    }
  }

  private EmbeddedOptions options(Path directory) {
    return EmbeddedOptions.defaults(directory)
        .withStores(1)
        .withSecurity(certificates.options(Role.MEMBER));
  }

  private AsyncClient connect(EmbeddedCluster to, Role role) {
    return AsyncClient.connect(
        ClientOptions.of(to.pdAddress()).withSecurity(certificates.options(role)));
  }

  private static void put(AsyncClient writer) {
    writer.transact(
        transaction -> {
          transaction.put(KEY, KEY);
          return null;
        });
  }

  private KeyRange importTable(String name) {
    client.await(
        client
            .tables()
            .createTable(
                TableDefinition.named(name)
                    .required("id", DataType.BIGINT)
                    .primaryKey("id")
                    .build()));
    TableHandle table = client.await(client.tables().open(name));
    client.await(
        table
            .bulk()
            .importRows(
                LongStream.range(0, ROWS)
                    .mapToObj(id -> Row.builder().set("id", id).build())
                    .iterator(),
                ImportOptions.defaults(),
                done -> {}));
    return KeyRange.prefix(TableKeys.tablePrefix(table.schema().tableId()));
  }

  private int keysIn(KeyRange range) {
    return client
        .await(client.await(client.snapshot()).scan(range.start(), range.end(), 2 * ROWS))
        .pairs()
        .size();
  }

  private void assertDenied(CompletableFuture<?> call, String message) {
    assertThatThrownBy(() -> client.await(call)).hasMessageContaining(message);
  }
}

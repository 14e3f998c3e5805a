package io.arrowraft.embedded;

import static io.arrowraft.embedded.GrantCases.assertDenied;
import static io.arrowraft.embedded.GrantCases.create;
import static io.arrowraft.embedded.GrantCases.STALENESS;
import static io.arrowraft.embedded.GrantCases.KEY;
import org.junit.jupiter.api.Nested;
import io.arrowraft.pd.client.RangeStatistics;
import io.arrowraft.proto.kvrpcpb.SplitRegionResponse;
import io.arrowraft.proto.kvrpcpb.SplitRegionRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.arrowraft.client.Arrowraft;
import io.arrowraft.client.Database;
import io.arrowraft.client.Table;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.internal.AsyncClient;
import io.arrowraft.client.internal.bulk.ImportMarker;
import io.arrowraft.client.internal.bulk.ImportOptions;
import io.arrowraft.client.internal.bulk.PairSource;
import io.arrowraft.client.internal.keyvalue.ChangeRange;
import io.arrowraft.client.internal.region.KeySpace;
import io.arrowraft.client.internal.table.TableNames;
import io.arrowraft.client.internal.table.TableRestore;
import io.arrowraft.client.internal.table.UserAccount;
import io.arrowraft.client.internal.table.UserAccount.Grant;
import io.arrowraft.client.internal.table.change.ForgedJobs;
import io.arrowraft.client.internal.table.schema.DelegatedCalls;
import io.arrowraft.client.internal.table.schema.MetaCounter;
import io.arrowraft.client.internal.table.schema.MetaKeys;
import io.arrowraft.client.internal.table.schema.NameMatching;
import io.arrowraft.client.internal.table.schema.SchemaRecords;
import io.arrowraft.client.internal.txn.SnapshotReader;
import io.arrowraft.client.internal.txn.WritableTransaction;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.proto.coprocessor.Request;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.MvccGetByKeyRequest;
import io.arrowraft.proto.kvrpcpb.MvccGetByStartTsRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.ResolveLockRequest;
import io.arrowraft.proto.kvrpcpb.ScanLockRequest;
import io.arrowraft.proto.kvrpcpb.ScanRequest;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.grpc.tls.LocalCertificates;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.table.DataType;
import io.arrowraft.table.SchemaStep;
import io.arrowraft.table.TableKeys;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests the grants of the user {@code client}, whose certificate has the role client. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StoreGrantsIT {

  private EmbeddedCluster cluster;
  private AsyncClient admin;
  private AsyncClient client;
  private Database adminDatabase;
  private Database database;
  private GrantCases.Fixture fixture;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    LocalCertificates certificates =
        LocalCertificates.in(Files.createDirectory(directory.resolve("tls")));
    cluster =
        EmbeddedCluster.start(
            EmbeddedOptions.defaults(directory)
                .withStores(1)
                .withSecurity(certificates.options(Role.MEMBER))
                .withSetting("security.enforce-grants", "true")
                .withSetting("security.grants-max-staleness", STALENESS.toMillis() + "ms")
                .withSetting("security.client-permissions", "delete-range,raw-delete-range"));
    ClientOptions plain = ClientOptions.of(cluster.pdAddress());
    admin = AsyncClient.connect(plain.withSecurity(certificates.options(Role.ADMINISTRATOR)));
    client = AsyncClient.connect(plain.withSecurity(certificates.options(Role.CLIENT)));
    adminDatabase = Arrowraft.connect(admin.options());
    database = Arrowraft.connect(client.options());
    TableSchema secret = create(adminDatabase, "hr.salaries").schema();
    fixture = new GrantCases.Fixture(admin, client, adminDatabase, database, secret);
    // A cluster that has never had users must not be open to all.
    assertDenied(() -> client.await(client.raw().get(KEY)), "'client' has no SQL user");
  }

  @AfterAll
  void stop() {
    database.close();
    adminDatabase.close();
    client.close();
    admin.close();
    cluster.check();
    cluster.close();
  }

  @Nested
  class Privileges extends PrivilegeCases {
 Privileges() {
 super(fixture);
 }
  }

  @Nested
  class Catalog extends CatalogGrantCases {
 Catalog() {
 super(fixture);
 }
  }

  @Nested
  class ForgedTransactions extends ForgedTransactionCases {
 ForgedTransactions() {
 super(fixture);
 }
  }

  @Nested
  class HiddenKeys extends HiddenKeyCases {
 HiddenKeys() {
 super(fixture);
 }
  }
}

package io.arrowraft.embedded;

import static io.arrowraft.embedded.GrantCases.KEY;
import static io.arrowraft.embedded.GrantCases.STALENESS;
import static io.arrowraft.embedded.GrantCases.assertDenied;
import static io.arrowraft.embedded.GrantCases.create;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.Arrowraft;
import io.arrowraft.client.Database;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.rpc.grpc.tls.LocalCertificates;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.table.TableSchema;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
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

package io.arrowraft.e2e.spark;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.user.UserAccount;
import io.arrowraft.catalog.user.UserAccount.Grant;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.rpc.grpc.tls.LocalCertificates;
import io.arrowraft.runtime.security.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests Spark with a certificate whose grants the stores enforce. */
@Tag("nightly")
class SparkGrantsIT {
  private final SparkSession spark =
      SparkSession.builder()
          .master("local[2]")
          .config("spark.ui.enabled", "false")
          .config("spark.driver.host", "127.0.0.1")
          .config("spark.sql.shuffle.partitions", "2")
          .getOrCreate();

  @AfterEach
  void stopSpark() {
    spark.stop();
  }

  @Test
  void jobReadsAndWritesOnlyWhatIsGranted(@TempDir Path directory) throws IOException {

    LocalCertificates certificates =
        LocalCertificates.in(Files.createDirectory(directory.resolve("tls")));
    try (EmbeddedCluster cluster =
            EmbeddedCluster.start(
                EmbeddedOptions.defaults(directory)
                    .withStores(1)
                    .withSecurity(certificates.options(Role.MEMBER))
                    .withSetting("security.enforce-grants", "true"));
        AsyncClient admin = AsyncClient.connect(cluster.clientOptions())) {
      addCatalog("admin", cluster, certificates, Role.ADMINISTRATOR);
      addCatalog("job", cluster, certificates, Role.CLIENT);
      sql("CREATE NAMESPACE admin.shop");
      for (String table : new String[] {"orders", "salaries", "events"}) {
        sql("CREATE TABLE admin.shop." + table + " AS SELECT id, id v FROM range(10)");
      }
      sql("CREATE TABLE admin.shop.empty (id BIGINT, v BIGINT)");
      Set<Grant> grants = new TreeSet<>();
      grants.add(new Grant("shop", "empty", "SELECT"));
      grants.add(new Grant("shop", "empty", "INSERT"));
      grants.add(new Grant("shop", "orders", "SELECT"));
      grants.add(new Grant("shop", "events", "INSERT"));
      Stream.of("SELECT", "INSERT", "UPDATE", "DELETE", "CREATE", "ALTER", "DROP")
          .forEach(privilege -> grants.add(new Grant("mart", "", privilege)));
      UserAccount user = new UserAccount("client", 1, Optional.empty(), grants);
      admin.await(admin.tables().users().change(users -> users.put("client", user)));

      assertThat(sql("SELECT sum(v) FROM job.shop.orders WHERE v > 7")).isEqualTo("[[17]]");
      sql("INSERT INTO job.shop.events SELECT * FROM job.shop.orders");
      assertThat(sql("SELECT count(*) FROM admin.shop.events")).isEqualTo("[[20]]");
      sql("CREATE NAMESPACE job.mart");
      sql("CREATE TABLE job.mart.copy AS SELECT * FROM job.shop.orders");
      sql("UPDATE job.mart.copy SET v = 0 WHERE id > 2");
      sql("DELETE FROM job.mart.copy WHERE id = 1");
      assertThat(sql("SELECT sum(v) FROM job.mart.copy")).isEqualTo("[[2]]");
      sql("INSERT OVERWRITE job.mart.copy SELECT * FROM job.shop.orders WHERE id < 4");
      sql("CREATE OR REPLACE TABLE job.mart.copy AS SELECT id FROM job.mart.copy");
      assertThat(sql("SELECT sum(id) FROM job.mart.copy")).isEqualTo("[[6]]");
      sql("DROP TABLE job.mart.copy");

      assertDenied("SELECT * FROM job.shop.salaries", "SELECT ON `shop`.`salaries`");
      assertDenied("SELECT max(v) FROM job.shop.events", "SELECT ON `shop`.`events`");
      assertDenied("INSERT INTO job.shop.orders VALUES (11, 11)", "INSERT ON `shop`.`orders`");
      assertDenied("DROP TABLE job.shop.orders", "ON `shop`.`orders`");
      assertDenied("CREATE TABLE job.shop.more (id INT)", "CREATE ON `shop`.`more`");
      assertThat(sql("SELECT count(*) FROM admin.shop.orders")).isEqualTo("[[10]]");
      sql("INSERT INTO job.shop.empty SELECT * FROM job.shop.orders");
      assertThat(sql("SELECT count(*) FROM job.shop.empty")).isEqualTo("[[10]]");
      keepsStatisticsThatItMayNotWrite();
      cluster.check();
    }
  }

  private void keepsStatisticsThatItMayNotWrite() {
    spark.conf().set("spark.datasource.tikv.statistics.auto", "false");
    sql("INSERT OVERWRITE admin.shop.orders SELECT id, id % 7 FROM range(70000)");
    spark.conf().unset("spark.datasource.tikv.statistics.auto");
    sql("SELECT count(*) FROM job.shop.orders JOIN range(3) r ON v = r.id");
    awaitCondition(
        "statistics",
        Duration.ofMinutes(1),
        () ->
            Optional.of(sql("CALL job.system.statistics('shop.orders')"))
                .filter(rows -> !rows.contains(",70000,0,7,")));
    assertThat(sql("CALL admin.system.statistics('shop.orders')")).isEqualTo("[]");
  }

  private void addCatalog(
      String name, EmbeddedCluster cluster, LocalCertificates certificates, Role role) {
    String prefix = "spark.sql.catalog." + name;
    spark.conf().set(prefix, "io.arrowraft.spark.TikvCatalog");
    spark.conf().set(prefix + ".pd.addresses", cluster.pdAddress());
    spark.conf().set(prefix + ".ca", certificates.authority().toString());
    spark.conf().set(prefix + ".cert", certificates.certificate(role).toString());
    spark.conf().set(prefix + ".key", certificates.key(role).toString());
  }

  private String sql(String statement) {
    return spark.sql(statement).collectAsList().toString();
  }

  private void assertDenied(String statement, String grant) {
    assertThatThrownBy(() -> sql(statement)).hasMessageContaining(grant + " TO 'client'");
  }
}

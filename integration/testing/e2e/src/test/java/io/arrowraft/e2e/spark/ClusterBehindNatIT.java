package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.e2e.CommandOutput;
import io.arrowraft.e2e.NamedCertificate;
import io.arrowraft.runtime.rpc.AddressMapping;
import io.arrowraft.runtime.security.SecurityOptions;
import io.arrowraft.runtime.threads.OpenResources;
import io.arrowraft.table.DataType;
import io.arrowraft.testkit.DelayProxy;
import io.arrowraft.testkit.FreePorts;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.RunningProgram;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reaches a TLS cluster through proxies. Only the nodes can resolve the names that they advertise,
 * and their certificate is valid only for these names.
 */
@Tag("nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClusterBehindNatIT {
  private static final TestTable TABLE =
      new TestTable(
          TableDefinition.named("nat.numbers")
              .required("id", DataType.BIGINT)
              .primaryKey("id")
              .build(),
          List.of(new Object[] {1L}, new Object[] {2L}, new Object[] {3L}),
          List.of());
  private static final String QUERY = "SELECT id FROM %snat.numbers WHERE id > 1 ORDER BY id";

  private final OpenResources opened = new OpenResources();
  private Path directory;
  private NamedCertificate tls;
  private int[] ports;
  private String pd;
  private String mapping;

  @BeforeAll
  void startCluster(@TempDir Path temporary) throws IOException {
    directory = temporary;
    tls = NamedCertificate.create(directory.resolve("tls"), "pd.invalid", "store.invalid");
    ports = FreePorts.consecutive(6);
    pd = "pd.invalid:" + ports[0];
    Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost pd.invalid store.invalid\n");
    String inside = "-Djdk.net.hosts.file=hosts -XX:TieredStopAtLevel=1";
    opened
        .add(
            arrowraft(
                    inside,
                    "pd --data=pd --replicas=1 --advertise-host=pd.invalid --port=" + ports[0])
                .start())
        .awaitReady();
    String store =
        "store run --data=store --advertise-host=store.invalid --set=memory-usage-limit=1GiB --pd=%s --address=127.0.0.1:%d --status-address=127.0.0.1:%d";
    opened.add(arrowraft(inside, store.formatted(pd, ports[1], ports[2])).start()).awaitReady();

    List<String> entries = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      int proxy = opened.add(DelayProxy.forward(ports[i])).port();
      entries.add("%s.invalid:%d=127.0.0.1:%d".formatted(i == 0 ? "pd" : "store", ports[i], proxy));
    }
    mapping = String.join(",", entries);
    try (AsyncClient client =
        AsyncClient.connect(client().withAddressMapping(AddressMapping.parse(mapping).entries()))) {
      TABLE.load(client);
    }
  }

  @AfterAll
  void stopCluster() {
    opened.close();
  }

  @Test
  void clientWithoutTheMappingCannotConnect() {
    assertThatThrownBy(() -> AsyncClient.connect(client())).hasMessageContaining(pd);
  }

  @Test
  void commandsReachThePlacementDriverAndBothPortsOfAStore() {
    String options = " --pd=" + pd + " --address-mapping=" + mapping;

    assertThat(arrowraft("", "ctl config set log.level info --store all" + options).run().success())
        .contains("log.level");
    String region = CommandOutput.firstId(arrowraft("", "ctl region" + options).run().success());
    arrowraft("", "ctl region check-consistency " + region + options).run().success();
    assertThat(
            arrowraft(
                    "",
                    "ctl store --pd=other.invalid:1 --address-mapping=other.invalid:1=127.0.0.1:"
                        + ports[0])
                .run()
                .failure())
        .contains("matching other.invalid");
  }

  @Test
  void sqlServerReadsTables() {
    String server =
        "sql-server --pd=%s --address-mapping=%s --port=%d --flight-port=%d --status-port=%d";
    try (RunningProgram sql =
        arrowraft(
                "-XX:TieredStopAtLevel=1",
                server.formatted(pd, mapping, ports[3], ports[4], ports[5]))
            .start()) {
      sql.awaitReady();

      assertThat(
              Program.of(SourceTree.launcher())
                  .in(directory)
                  .run("sql", "--format=csv", "--port=" + ports[4], "-e", QUERY.formatted(""))
                  .success()
                  .lines())
          .containsSubsequence("2", "3");
    }
  }

  @Test
  @Tag("spark-connect")
  void sparkDriverAndExecutorsReadTables() throws IOException {
    String catalog = "spark.sql.catalog.tikv";
    Map<String, String> settings =
        Map.ofEntries(
            Map.entry("spark.ui.enabled", "false"),
            Map.entry("spark.plugins", "org.apache.spark.sql.connect.SparkConnectPlugin"),
            Map.entry("spark.connect.grpc.binding.address", "127.0.0.1"),
            Map.entry("spark.connect.grpc.binding.port", "0"),
            Map.entry(catalog, "io.arrowraft.spark.TikvCatalog"),
            Map.entry(catalog + ".pd.addresses", pd),
            Map.entry(catalog + ".address.mapping", mapping),
            Map.entry(catalog + ".ca", tls.ca().toString()),
            Map.entry(catalog + ".cert", tls.cert().toString()),
            Map.entry(catalog + ".key", tls.key().toString()));

    try (SubmittedApplication application =
        SubmittedApplication.submit(
            Files.createDirectory(directory.resolve("spark")),
            Path.of(System.getProperty("java.home")),
            settings,
            List.of(QUERY.formatted("tikv.")))) {
      assertThat(application.linesAfter(SubmittedProgram.ANSWER)).containsExactly("[[2], [3]]");
    }
  }

  private ClientOptions client() {
    return ClientOptions.of(pd)
        .withSecurity(
            SecurityOptions.of(tls.ca().toString(), tls.cert().toString(), tls.key().toString()));
  }

  private Program arrowraft(String javaOptions, String arguments) {
    List<String> command = new ArrayList<>(List.of(SourceTree.launcher().toString()));
    command.addAll(List.of(arguments.split(" ")));
    command.addAll(tls.options());
    return Program.of(command)
        .in(directory)
        .withEnvironment(Map.of("ARROWRAFT_JAVA_OPTIONS", javaOptions));
  }
}

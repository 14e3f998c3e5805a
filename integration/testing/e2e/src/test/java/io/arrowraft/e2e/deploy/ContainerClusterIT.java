package io.arrowraft.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.e2e.CommandOutput;
import io.arrowraft.e2e.NamedCertificate;
import io.arrowraft.runtime.threads.OpenResources;
import io.arrowraft.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the containers that the Compose file and the Helm chart describe in an {@link ImageRoot}.
 */
@Tag("nightly")
class ContainerClusterIT {
  private static final String DATA = "/var/lib/arrowraft";
  private static final String WRITE =
      "CREATE DATABASE d; CREATE TABLE d.t (id INT PRIMARY KEY); INSERT INTO d.t VALUES (41), (1);";
  private static final String READ = "SELECT sum(id) FROM d.t";

  private static ImageRoot image;

  @TempDir private Path directory;
  private final OpenResources opened = new OpenResources();

  /** The image has fixed ports, so each container listens on its own loopback address. */
  private final String subnet =
      "127.%d.%d."
          .formatted(
              ThreadLocalRandom.current().nextInt(1, 255),
              ThreadLocalRandom.current().nextInt(256));

  private final Map<String, String> addresses = new TreeMap<>();

  @BeforeAll
  static void buildImage(@TempDir Path shared) throws IOException {
    image = new ImageRoot(shared.resolve("root"));
  }

  @AfterEach
  void killContainers() {
    opened.close();
  }

  @Test
  void runsOtherCommandsWithoutRootOrWriteAccess() {
    Container shell = new Container(image, "shell", Map.of(), Map.of(), List.of());

    assertThat(shell.exec(List.of("id")).success()).startsWith("uid=10001(arrowraft)");
    assertThat(shell.exec(List.of("touch", DATA + "/file")).failure()).contains("Read-only");
    assertThat(shell.exec(List.of("ls", "/opt/arrowraft/cache/arrowraft")).success())
        .contains("cksum-classes-");
    assertThat(shell.exec(List.of(image.entryPoint().get(0), "store", "list", "--help")).success())
        .contains("arrowraft store list");
    assertThat(shell.exec(List.of(image.entryPoint().get(0), "store", "--config-check")).failure())
        .contains("without TLS");
    shell.exec(image.healthCheck()).failure();
  }

  @Test
  void composeServicesBecomeHealthyAndServeSql() throws IOException {
    Path secrets = password("secrets");
    JsonNode services = DeploymentFiles.compose(secrets.resolve("password")).get("services");
    Map<String, Container> containers = new TreeMap<>();
    for (List<String> wave :
        List.of(List.of("pd"), List.of("store-1", "store-2", "store-3"), List.of("sql"))) {
      for (String name : wave) {
        String host = services.get(name).get("hostname").asText();
        Map<String, Path> mounts =
            Map.of(DATA, image.own(directory.resolve(name)), "/run/secrets", secrets);
        Container container =
            new Container(
                image,
                host,
                environment(host, host),
                mounts,
                strings(services.get(name).get("command")));
        containers.put(name, opened.add(container).start());
      }
      wave.forEach(name -> containers.get(name).await(image.healthCheck()));
    }

    Container sql = containers.get("sql");
    assertThat(sql(sql, WRITE + READ, "--host=sql", "--password-file=/run/secrets/password"))
        .contains("42");
    JsonNode prometheus =
        DeploymentFiles.yaml(
                Files.readString(Tarball.home().resolve("deploy/compose/prometheus.yml")))
            .get(0);
    assertThat(strings(prometheus.findValue("targets")))
        .hasSameSizeAs(containers.keySet())
        .allSatisfy(
            target ->
                assertThat(sql.exec(List.of("curl", "-sf", target + "/metrics")).success())
                    .contains("arrowraft_clock_timestamp_seconds"));
    for (String name : List.of("sql", "store-1", "pd")) {
      containers.get(name).stop();
    }
  }

  @Test
  void chartBootstrapsWithTlsAndSurvivesRestarts() throws IOException {
    NamedCertificate.create(
        directory.resolve("nodes"), "*.db-pd.ns.svc", "*.db-store.ns.svc", "db-sql-0");
    image.own(directory.resolve("nodes"));
    password("root");
    String values =
        "tls.secretName=nodes,sql.tlsSecretName=nodes,sql.rootPasswordSecretName=root,store.config=slow-log-threshold = '7s'";
    List<JsonNode> chart = DeploymentFiles.chart(values);
    JsonNode probes =
        DeploymentFiles.resource(chart, "StatefulSet", "db-store").findValue("containers").get(0);
    List<String> live = strings(probes.at("/livenessProbe/exec/command"));
    List<String> ready = strings(probes.at("/readinessProbe/exec/command"));
    List<Container> pds = new ArrayList<>();
    List<Container> stores = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      pds.add(pod(chart, "StatefulSet", "db-pd", i));
      stores.add(pod(chart, "StatefulSet", "db-store", i));
    }
    Container sql = pod(chart, "Deployment", "db-sql", 0);

    // Without a majority, a node is live and not ready.
    for (Container first : List.of(pds.get(0).start(), stores.get(0).start())) {
      first.await(live);
      first.exec(ready).failure();
    }
    // A new store exits after 20 s without a placement driver, and Kubernetes would restart it.
    stores.get(0).close();
    List.of(pds.get(1), pds.get(2)).forEach(Container::start);
    pds.forEach(pd -> pd.await(ready));
    stores.forEach(Container::start);
    stores.forEach(store -> store.await(ready));
    sql.start().await(ready);
    String[] login = {
      "--host=db-sql-0",
      "--password-file=/run/arrowraft/root/password",
      "--tls-ca=/run/arrowraft/sql-tls/ca.crt"
    };
    sql(sql, WRITE, login);

    assertThat(stores.get(0).stop()).contains("stopped");
    stores.get(0).start().await(ready);
    List<JsonNode> existing = DeploymentFiles.chart(values + ",pd.initialMembers=0");
    pds.get(0).stop();
    Container restarted = pod(existing, "StatefulSet", "db-pd", 0).start();
    restarted.await(ready);

    // Replace a member that has lost its volume, as the manual describes.
    pds.get(2).stop();
    String pd = "--pd=db-pd-0.db-pd.ns.svc:2379";
    restarted.exec(List.of("arrowraft", "ctl", "member", "delete", "db-pd-2", pd)).success();
    Program.of("rm").in(directory).run("-r", "db-pd-2").success();
    pod(existing, "StatefulSet", "db-pd", 2).start().await(ready);

    assertThat(restarted.exec(List.of("arrowraft", "ctl", "health", pd)).success())
        .contains("db-pd-2");
    String store =
        CommandOutput.firstId(restarted.exec(List.of("arrowraft", "ctl", "store", pd)).success());
    assertThat(
            restarted.exec(List.of("arrowraft", "ctl", "config", "--store=" + store, pd)).success())
        .contains("7s");
    assertThat(sql(sql, READ, login)).contains("42");
  }

  /** Creates the container of a pod. The Secrets are the directories with their names. */
  private Container pod(List<JsonNode> chart, String kind, String name, int ordinal)
      throws IOException {
    String pod = name + "-" + ordinal;
    JsonNode spec = DeploymentFiles.resource(chart, kind, name).at("/spec/template/spec");
    JsonNode container = spec.at("/containers/0");
    Map<String, String> environment = environment(pod, pod + "." + name + ".ns.svc");
    for (JsonNode variable : container.get("env")) {
      String value =
          variable.has("valueFrom")
              ? pod
              : variable.get("value").asText().replace("$(POD_NAME)", pod);
      environment.merge(variable.get("name").asText(), value, (own, given) -> own + " " + given);
    }
    Map<String, Path> volumes = new TreeMap<>(Map.of("data", image.own(directory.resolve(pod))));
    for (JsonNode volume : spec.get("volumes")) {
      if (volume.has("secret")) {
        volumes.put(
            volume.get("name").asText(),
            directory.resolve(volume.at("/secret/secretName").asText()));
      } else if (volume.has("configMap")) {
        Path files = Files.createDirectories(directory.resolve(name + "-config"));
        JsonNode map =
            DeploymentFiles.resource(chart, "ConfigMap", volume.at("/configMap/name").asText());
        for (Map.Entry<String, JsonNode> file : map.get("data").properties()) {
          Files.writeString(files.resolve(file.getKey()), file.getValue().asText());
        }
        volumes.put(volume.get("name").asText(), image.own(files));
      }
    }
    Map<String, Path> mounts = new TreeMap<>();
    for (JsonNode mount : container.get("volumeMounts")) {
      mounts.put(mount.get("mountPath").asText(), volumes.get(mount.get("name").asText()));
    }
    List<String> arguments =
        strings(container.get("args")).stream()
            .map(each -> each.replace("$(POD_NAME)", pod))
            .toList();
    return opened.add(new Container(image, pod, environment, mounts, arguments));
  }

  private Map<String, String> environment(String host, String fullName) throws IOException {
    if (addresses.putIfAbsent(host, subnet + (addresses.size() + 1)) == null) {
      image.addHost(addresses.get(host), fullName, host);
    }
    return new TreeMap<>(
        Map.of(
            "ARROWRAFT_LISTEN_HOST",
            addresses.get(host),
            "ARROWRAFT_JAVA_OPTIONS",
            "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"));
  }

  private Path password(String secret) throws IOException {
    Path files = Files.createDirectory(directory.resolve(secret));
    Files.writeString(files.resolve("password"), "a long password\n");
    return image.own(files);
  }

  private static String sql(Container container, String statements, String... options) {
    List<String> command = new ArrayList<>(List.of("arrowraft", "sql", "-e", statements));
    command.addAll(List.of(options));
    return container.exec(command).success();
  }

  private static List<String> strings(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).toList();
  }
}

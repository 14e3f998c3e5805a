package io.arrowraft.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.testkit.Prerequisites;
import io.arrowraft.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the deployment files of the tarball with the programs that will read them. */
@Tag("nightly")
class DeploymentFilesIT {
  private static final String MINIMAL = "insecure=true,sql.rootPasswordSecretName=root";

  @TempDir private Path directory;

  @Test
  void imageScriptsPassLint() throws IOException {
    Program.installed("shellcheck")
        .in(Tarball.home().resolve("deploy/container"))
        .run("--severity=warning", "arrowraft-entrypoint", "arrowraft-health", "prepare-image")
        .success();
  }

  @Test
  void chartPassesLint() throws IOException {
    Program.installed("helm")
        .in(Tarball.home())
        .run(
            "lint",
            "--strict",
            "deploy/helm/arrowraft",
            "--set",
            MINIMAL + ",podMonitor.enabled=true")
        .success();
  }

  @Test
  void chartLetsNodesStartTogetherAndStopOneAtATime() throws IOException {
    List<JsonNode> chart = DeploymentFiles.chart(MINIMAL);

    for (String name : List.of("db-pd", "db-store")) {
      JsonNode set = DeploymentFiles.resource(chart, "StatefulSet", name).get("spec");
      JsonNode service =
          DeploymentFiles.resource(chart, "Service", set.get("serviceName").asText());
      JsonNode budget = DeploymentFiles.resource(chart, "PodDisruptionBudget", name).get("spec");
      assertThat(set.get("podManagementPolicy").asText()).isEqualTo("Parallel");
      assertThat(service.at("/spec/publishNotReadyAddresses").asBoolean()).isTrue();
      assertThat(budget.get("maxUnavailable").asInt()).isEqualTo(1);
      assertThat(
              List.of(
                  service.at("/spec/selector"),
                  set.at("/selector/matchLabels"),
                  budget.at("/selector/matchLabels"),
                  set.findValue("requiredDuringSchedulingIgnoredDuringExecution")
                      .at("/0/labelSelector/matchLabels")))
          .containsOnly(set.at("/template/metadata/labels"));
      assertThat(set.findValue("image").asText()).matches("arrowraft:\\d.*");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "insecure=false | tls.secretName",
        "tls.secretName=nodes | tls.secretName",
        "sql.rootPasswordSecretName= | sql.rootPasswordSecretName",
        "pd.replicas=5 | pd.initialMembers",
        "store.replica=5 | replica",
        "store.resources.limits.memory=null | memory"
      })
  void chartRejectsUnsafeOrMisspelledValues(String value, String named) throws IOException {
    assertThat(DeploymentFiles.template(MINIMAL + "," + value).failure()).contains(named);
  }

  @Test
  void chartPassesThePodsZoneToStoresAndSqlServers() throws IOException {
    List<JsonNode> chart = DeploymentFiles.chart(MINIMAL + ",zoneLabel=where");

    for (JsonNode pods :
        List.of(
            DeploymentFiles.resource(chart, "StatefulSet", "db-store"),
            DeploymentFiles.resource(chart, "Deployment", "db-sql"))) {
      assertThat(pods.findValue("args").toString()).contains("--labels=zone=$(ZONE)");
      assertThat(pods.findValuesAsText("fieldPath")).contains("metadata.labels['where']");
      assertThat(pods.findValue("topologySpreadConstraints").at("/0/labelSelector/matchLabels"))
          .isEqualTo(pods.at("/spec/template/metadata/labels"));
    }
  }

  @Test
  void composeFileMountsFilesThatExist() throws IOException {
    JsonNode services = DeploymentFiles.compose(directory.resolve("password")).get("services");

    assertThat(services.findParents("source"))
        .filteredOn(mount -> mount.path("type").asText().equals("bind"))
        .hasSize(5)
        .allSatisfy(mount -> assertThat(Path.of(mount.get("source").asText())).isRegularFile());
    JsonNode build = services.findValue("build");
    assertThat(Path.of(build.get("context").asText(), build.get("dockerfile").asText())).exists();
    assertThat(services.findValuesAsText("host_ip"))
        .hasSameSizeAs(services.findValues("published"))
        .containsOnly("127.0.0.1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"pd", "store", "sql"})
  void systemdUnitIsValidAndItsCommandAcceptsTheTemplate(String kind) throws IOException {
    Path home = Tarball.home();
    String name = "arrowraft-" + kind + ".service";
    String unit =
        Files.readString(home.resolve("deploy/systemd/" + name))
            .replace("/opt/arrowraft", home.toString())
            .replace("/etc/arrowraft", home + "/conf");
    Path file = Files.writeString(directory.resolve(name), unit);
    String analyze = Prerequisites.executable("systemd-analyze").toString();

    assertThat(Program.of(analyze).in(directory).run("verify", file).success())
        .doesNotContain(name);
    Program.of(analyze)
        .in(directory)
        .run("security", "--offline=true", "--threshold=20", file)
        .success();
    String start =
        unit.lines().filter(line -> line.startsWith("ExecStart=")).findFirst().orElseThrow();
    List<String> command = new ArrayList<>(List.of(start.replace("ExecStart=", "").split(" ")));
    command.add("--config-check");
    assertThat(
            Program.of(command)
                .in(directory)
                .withEnvironment(Map.of("XDG_CACHE_HOME", "/dev/null"))
                .run()
                .success())
        .contains("is valid");
  }

  @Test
  void alertsFireForTheirConditions() throws IOException {
    Path dashboards = Tarball.home().resolve("dashboards");
    String promtool = Prerequisites.executable("promtool").toString();
    Files.copy(
        dashboards.resolve("arrowraft-alerts.yml"), directory.resolve("arrowraft-alerts.yml"));
    Files.copy(Path.of("src/test/resources/alerts-test.yml"), directory.resolve("alerts-test.yml"));
    Files.copy(
        Tarball.home().resolve("deploy/compose/prometheus.yml"),
        directory.resolve("prometheus.yml"));

    Program.of(promtool)
        .in(directory)
        .run("check", "config", "prometheus.yml", dashboards.resolve("prometheus.yml"))
        .success();
    Program.of(promtool).in(directory).run("test", "rules", "alerts-test.yml").success();
  }
}

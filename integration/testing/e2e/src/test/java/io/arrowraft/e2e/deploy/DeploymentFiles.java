package io.arrowraft.e2e.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.arrowraft.testkit.Prerequisites;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.ProgramResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Renders the Compose file and the Helm chart of the tarball. */
final class DeploymentFiles {
  private DeploymentFiles() {}

  static JsonNode compose(Path passwordFile) throws IOException {
    List<String> command =
        List.of(
            Prerequisites.executable("docker-compose").toString(),
            "-f",
            "deploy/compose/compose.yaml",
            "config");
    Map<String, String> environment = Map.of("ARROWRAFT_PASSWORD_FILE", passwordFile.toString());
    return yaml(Program.of(command).in(Tarball.home()).withEnvironment(environment).run().success())
        .get(0);
  }

  /** Runs {@code helm template} for the release db in the namespace ns. */
  static ProgramResult template(String values) throws IOException {
    return Program.installed("helm")
        .in(Tarball.home())
        .run("template", "db", "deploy/helm/arrowraft", "--namespace=ns", "--set", values);
  }

  static List<JsonNode> chart(String values) throws IOException {
    return yaml(template(values).success());
  }

  static JsonNode resource(List<JsonNode> chart, String kind, String name) {
    return chart.stream()
        .filter(each -> each.path("kind").asText().equals(kind))
        .filter(each -> each.at("/metadata/name").asText().equals(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError("The chart has no " + kind + " " + name));
  }

  static List<JsonNode> yaml(String documents) throws IOException {
    return new YAMLMapper().readerFor(JsonNode.class).<JsonNode>readValues(documents).readAll();
  }
}

package io.arrowraft.e2e.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.arrowraft.e2e.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Renders the Compose file and the Helm chart of the tarball. */
final class DeploymentFiles {
  private DeploymentFiles() {}

  static JsonNode compose(Path passwordFile) throws IOException {
    List<String> command =
        List.of(Program.installed("docker-compose"), "-f", "deploy/compose/compose.yaml", "config");
    Map<String, String> environment = Map.of("ARROWRAFT_PASSWORD_FILE", passwordFile.toString());
    return yaml(new Program(Tarball.home(), environment, command).success()).get(0);
  }

  /** Starts {@code helm template} for the release db in the namespace ns. */
  static Program template(String values) throws IOException {
    return Program.start(
        Tarball.home(),
        Program.installed("helm"),
        "template",
        "db",
        "deploy/helm/arrowraft",
        "--namespace=ns",
        "--set",
        values);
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

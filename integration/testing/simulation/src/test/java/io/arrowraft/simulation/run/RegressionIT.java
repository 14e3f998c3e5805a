package io.arrowraft.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replays simulation runs that previously found bugs, with their original options. Each run is a
 * file in {@code regressions} that is named after the fixed behavior and describes the bug.
 */
class RegressionIT {
  @ParameterizedTest
  @MethodSource("runs")
  void passesRunThatPreviouslyFailed(Path run) throws IOException {
    JsonNode kept = new ObjectMapper().readTree(run.toFile());
    SimulationOptions options = OptionsJson.read(kept.required("options").toString());
    for (JsonNode seed : kept.required("seeds")) {
      SimulationReport report = Simulation.of(seed.longValue(), options);
      assertThat(report.violations())
          .as("original bug: %s%n%s", kept.required("found").textValue(), report.details())
          .isEmpty();
    }
  }

  static List<Named<Path>> runs() throws IOException, URISyntaxException {
    Path folder = Path.of(RegressionIT.class.getResource("/regressions").toURI());
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .sorted()
          .map(file -> Named.of(file.getFileName().toString().replace(".json", ""), file))
          .toList();
    }
  }
}

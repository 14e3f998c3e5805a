package io.arrowraft.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests stale reads during region splits and merges, with faults chosen by the seed. */
@Tag("nightly")
class StaleReadsSimulationIT {
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void staleSnapshotsAreConsistentAndWithinTheirBound(long seed) {
    SimulationReport report =
        Simulation.of(
            seed,
            SimulationOptions.drawn(seed).withWorkloads(List.of("monotonic", "split", "merge")));
    assertThat(report.passed()).as(report.details()).isTrue();
  }
}

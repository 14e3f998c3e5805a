package io.arrowraft.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Distributed transactions while regions split and merge, under the faults that a seed draws. */
class DistributedWriteSimulationIT {
  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void sharesThatAreLostAndRepeatedKeepTheTotal(long seed) {
    SimulationReport report =
        Simulation.of(
            seed,
            SimulationOptions.drawn(seed)
                .withWorkloads(List.of("timestamps", "split", "merge", "distributed")));
    assertThat(report.isGood()).as(report.details()).isTrue();
  }
}

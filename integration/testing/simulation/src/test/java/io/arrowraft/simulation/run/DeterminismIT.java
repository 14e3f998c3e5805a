package io.arrowraft.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.simulation.main.Simulate;
import io.arrowraft.testkit.ChildJvm;
import io.arrowraft.testkit.RunningProgram;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("nightly")
class DeterminismIT {
  private static final long SEED = 8;
  private static final Pattern TRACE = Pattern.compile("trace ([0-9a-f]{16}), (\\d+) events");

  /**
   * Each JVM uses a different identity hash generator and a different salt for the iteration order
   * of the JDK's immutable sets. The JVM randomizes the salt at startup if class data sharing is
   * off.
   */
  @Test
  void sameSeedProducesSameTraceInJvmsWithDifferentHashSeeds() {
    RunningProgram one = fork("-XX:hashCode=5", "-Xshare:off");
    RunningProgram other = fork("-XX:hashCode=0", "-Xshare:auto", "-XX:+UseSerialGC");
    SimulationReport here = Simulation.of(SEED);
    String trace = here.traceHash() + " after " + here.events();
    assertThat(trace(one)).isEqualTo(trace);
    assertThat(trace(other)).isEqualTo(trace);
  }

  private static RunningProgram fork(String... options) {
    List<String> jvmOptions =
        new ArrayList<>(
            List.of("-XX:+UnlockExperimentalVMOptions", "-XX:TieredStopAtLevel=1", "-Xmx512m"));
    jvmOptions.addAll(List.of(options));
    return ChildJvm.of(Simulate.class, jvmOptions.toArray(String[]::new)).start(SEED);
  }

  private static String trace(RunningProgram process) {
    String output = process.awaitExit().output();
    Matcher matcher = TRACE.matcher(output);
    assertThat(matcher.find()).as(output).isTrue();
    return matcher.group(1) + " after " + matcher.group(2);
  }
}

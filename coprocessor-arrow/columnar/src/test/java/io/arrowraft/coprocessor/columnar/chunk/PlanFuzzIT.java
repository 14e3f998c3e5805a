package io.arrowraft.coprocessor.columnar.chunk;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.testkit.ChildJvm;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.RunningProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs valid plans over rows and column chunks in a JVM with a small heap. Each plan must return
 * the reference executor's result, fail with a typed error or stop when it is cancelled, and must
 * release all its memory. The system properties {@code arrowraft.fuzz.seed} and {@code
 * arrowraft.fuzz.plans} select the plans.
 */
@Tag("nightly")
class PlanFuzzIT {
  /** The time after which a fuzzer that has not started another plan counts as stuck. */
  private static final Duration PLAN_TIMEOUT = Duration.ofMinutes(2);

  @TempDir private Path folder;

  @Test
  void randomPlansRunWithin160MibHeap() throws Exception {
    fuzz(Integer.getInteger("arrowraft.fuzz.plans", PlanFuzzer.PLANS_FOR_COVERAGE));
  }

  @Test
  void twentyThousandRandomPlansRunWithin160MibHeap() throws Exception {
    fuzz(20_000);
  }

  private void fuzz(int plans) throws IOException {
    Path log = folder.resolve("fuzzer.log");
    Program program =
        ChildJvm.of(PlanFuzzer.class, "-Xmx160m", "-Xss512k", "-XX:+UseSerialGC")
            .withLog(folder.resolve("progress.log"))
            .withErrorLog(log);
    try (RunningProgram fuzzer = program.start(Long.getLong("arrowraft.fuzz.seed", 1), plans)) {
      String previous = "";
      while (!fuzzer.exitsWithin(PLAN_TIMEOUT)) {
        String current = fuzzer.output().lines().reduce("", (earlier, later) -> later);
        System.out.println(current);
        assertThat(current)
            .withFailMessage("The fuzzer is stuck: %s", current)
            .isNotEqualTo(previous);
        previous = current;
      }
      assertThat(fuzzer.awaitExit().exitCode())
          .withFailMessage("%s", Files.readString(log))
          .isZero();
    }
  }
}

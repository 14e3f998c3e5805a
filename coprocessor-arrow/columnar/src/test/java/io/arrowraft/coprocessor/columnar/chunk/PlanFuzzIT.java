package io.arrowraft.coprocessor.columnar.chunk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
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

  private void fuzz(int plans) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(
            option ->
                option.matches(
                    "--(add-opens|sun-misc|enable-native).*|-XX:(TieredStop|\\+IgnoreUnrecognized).*"))
        .forEach(command::add);
    command.addAll(
        List.of(
            "-Xmx160m",
            "-Xss512k",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("java.class.path"),
            PlanFuzzer.class.getName(),
            Long.getLong("arrowraft.fuzz.seed", 1).toString(),
            Integer.toString(plans)));
    Path log = folder.resolve("fuzzer.log");
    Path progress = folder.resolve("progress.log");
    Process fuzzer =
        new ProcessBuilder(command)
            .redirectError(log.toFile())
            .redirectOutput(progress.toFile())
            .start();
    try {
      String previous = "";
      while (!fuzzer.waitFor(PLAN_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        String current = Files.readString(progress).lines().reduce("", (earlier, later) -> later);
        System.out.println(current);
        assertThat(current)
            .withFailMessage("The fuzzer is stuck: %s", current)
            .isNotEqualTo(previous);
        previous = current;
      }
      assertThat(fuzzer.exitValue()).withFailMessage("%s", Files.readString(log)).isZero();
    } finally {
      fuzzer.destroyForcibly();
    }
  }
}

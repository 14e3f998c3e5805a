package io.arrowraft.cli.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the supervision of a process that cannot be launched or has lost data. */
class SupervisedProcessTest {
  private static final long TIMEOUT_SECONDS = 60;

  private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();
  private final AtomicInteger attempts = new AtomicInteger();
  @TempDir private Path data;
  private Path notADirectory;

  @BeforeEach
  void obstruct() throws IOException {
    notADirectory = Files.createFile(data.resolve("file"));
  }

  /**
   * Regression test: a store stayed down permanently if its replacement process was killed during
   * launch.
   */
  @Test
  void retriesAfterFailedLaunch() throws InterruptedException {
    SupervisedProcess process = supervise(2);
    try {
      assertThat(next()).startsWith("store-1: pid");
      assertThat(next()).startsWith("store-1 exited with code 0");
      assertThat(next()).startsWith("store-1 cannot be started").contains("next attempt in 1 s");
      assertThat(next()).startsWith("store-1: pid");
    } finally {
      process.stop();
      process.awaitExit(Duration.ZERO, false);
    }
  }

  @Test
  void reportsFailedFirstLaunchAndCanStillBeStopped() throws InterruptedException {
    SupervisedProcess process = supervise(1);

    assertThatThrownBy(() -> process.startResult().get(TIMEOUT_SECONDS, TimeUnit.SECONDS))
        .hasMessageContainingAll("store-1 cannot be started", notADirectory.toString());
    process.stopWithCluster();
    process.awaitExit(Duration.ZERO, true);
  }

  @Test
  void reportsDataLossAndDoesNotRestart() throws InterruptedException {
    SupervisedProcess process =
        new SupervisedProcess(
            "store-1",
            () -> {
              Class<?> main =
                  attempts.incrementAndGet() == 1 ? ExitsWhenReady.class : ExitsWithDataLoss.class;
              return new ServerProcess(
                  "store-1",
                  List.of("-cp", System.getProperty("java.class.path"), main.getName()),
                  List.of(),
                  data);
            },
            messages::add,
            () -> {});
    process.start();
    try {
      assertThat(next()).startsWith("store-1: pid");
      assertThat(next()).startsWith("store-1 exited with code 0");
      assertThat(next()).contains("its WAL is missing", "it will not be restarted");
    } finally {
      process.stop();
    }
  }

  static final class ExitsWithDataLoss {
    private ExitsWithDataLoss() {}

    public static void main(String[] ignored) {
      System.out.println("arrowraft: its WAL is missing");
      System.exit(FatalExit.DATA_LOST);
    }
  }

  /**
   * Supervises a process whose launch fails at the given attempt. Every other attempt starts a JVM
   * that reports readiness and exits.
   */
  private SupervisedProcess supervise(int failingAttempt) {
    SupervisedProcess process =
        new SupervisedProcess(
            "store-1",
            () ->
                new ServerProcess(
                    "store-1",
                    List.of(
                        "-cp",
                        System.getProperty("java.class.path"),
                        ExitsWhenReady.class.getName()),
                    List.of(),
                    attempts.incrementAndGet() == failingAttempt ? notADirectory : data),
            messages::add,
            () -> {});
    process.start();
    return process;
  }

  static final class ExitsWhenReady {
    private ExitsWhenReady() {}

    public static void main(String[] ignored) {
      System.out.println(ServerProcess.READY);
    }
  }

  private String next() throws InterruptedException {
    return messages.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }
}

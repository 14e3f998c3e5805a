package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.testkit.FreePorts;
import io.arrowraft.testkit.ProgramResult;
import io.arrowraft.testkit.TestCache;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the test suites of the official Go, Rust and Python clients while regions split, a client
 * crashes and a store is killed. The suites are in {@code integration/testing/clients}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClientProgramsIT {
  private static final int STORES = 3;
  private static final String VICTIM = "store-2";
  private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(60);

  private static final String CARGO_TARGET = "--target-dir=" + TestCache.folder("cargo");
  private static final String VENV = TestCache.folder("python-client").toString();

  private static final ClientProgram GO =
      new ClientProgram(
          "go",
          List.of("go", "mod", "download"),
          List.of("go", "test", "-count=1", "-vet=off", "."),
          List.of("go", "run", "./greeting"),
          "greeting/main.go");
  private static final ClientProgram RUST =
      new ClientProgram(
          "rust",
          List.of("cargo", "fetch", "--locked"),
          List.of("cargo", "test", "--locked", CARGO_TARGET),
          List.of("cargo", "run", "--locked", CARGO_TARGET, "--example", "greeting"),
          "examples/greeting.rs");
  private static final ClientProgram PYTHON =
      new ClientProgram(
          "python",
          List.of(
              "sh",
              "-c",
              "python3 -m venv \"$0\" && \"$0/bin/pip\" install -r requirements.txt",
              VENV),
          List.of(VENV + "/bin/python", "run_tests.py"),
          List.of(VENV + "/bin/python", "greeting.py"),
          "greeting.py");

  private LocalCluster cluster;
  private int victimsPort;

  @BeforeAll
  void start(@TempDir Path data) throws Exception {
    int[] ports = FreePorts.consecutive(STORES + 1);
    cluster = LocalCluster.start(data, STORES, ports[0], ports[1], "--split-size=4");
    victimsPort = ports[2];
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void goClientSuitePasses() throws Exception {
    check(GO, "hello from Go");
  }

  @Test
  void rustClientSuitePasses() throws Exception {
    check(RUST, "hello from Rust");
  }

  @Test
  void pythonClientSuitePasses() throws Exception {
    check(PYTHON, "hello from Python");
  }

  private void check(ClientProgram program, String greeting) throws Exception {
    program.prepare();
    ProgramResult example = program.greet(cluster.pdAddress());
    assertThat(example.output()).contains(greeting);
    example.success();

    long victim = cluster.pid(VICTIM);
    ProgramResult tests =
        program.test(
            Map.of(
                "ARROWRAFT_PD",
                cluster.pdAddress(),
                "ARROWRAFT_VICTIM",
                victim + "@127.0.0.1:" + victimsPort));
    tests.success();
    // Verifies that the suite actually killed the store.
    cluster.awaitRestart(VICTIM, victim, RESTART_TIMEOUT);
  }
}

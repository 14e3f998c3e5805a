package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.testkit.FreePorts;
import io.arrowraft.testkit.ProgramResult;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the placement driver's etcd API with etcd's Java client. The client runs in a separate JVM,
 * because its versions of gRPC, protobuf and Netty conflict with this project's.
 */
@Tag("nightly")
class EtcdClientLongIT {
  private static final int MEMBERS = 3;

  @Test
  void jetcdClientWorksAcrossLeaderChanges(@TempDir Path data) throws Exception {
    int[] ports = FreePorts.consecutive(MEMBERS + 1);
    List<String> command = new ArrayList<>(List.of("java", "-cp", "lib/*", "EtcdProgram.java"));
    for (int member = 0; member < MEMBERS; member++) {
      command.add("127.0.0.1:" + ports[member]);
    }
    ClientProgram program =
        new ClientProgram(
            "jetcd",
            List.of("mvn", "-B", "-q", "dependency:copy-dependencies", "-DoutputDirectory=lib"),
            command,
            List.of(),
            "");
    program.prepare();
    try (LocalCluster cluster =
        LocalCluster.start(data, 1, ports[0], ports[MEMBERS], "--pd=" + MEMBERS)) {
      ProgramResult outcome = program.test(Map.of());
      assertThat(outcome.exitCode())
          .as("on %s: %s", cluster.pdAddress(), outcome.output())
          .isZero();
    }
  }
}

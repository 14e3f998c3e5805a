package io.arrowraft.cli.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalPdMembershipTest {
  @TempDir private Path data;

  private ClusterLayout layout(int placementDrivers) {
    return new ClusterLayout(data, 3, placementDrivers, new LocalPorts(2379, 20160, 20180));
  }

  @Test
  void newClusterStartsWithRequestedMemberCount() throws IOException {
    assertThat(PdMembership.open(layout(3))).isEqualTo(new PdMembership(3, 3));
    assertThat(PdMembership.open(layout(0))).isEqualTo(new PdMembership(3, 3));
  }

  @Test
  void addsJoiningMembersToSingleMemberCluster() throws IOException {
    assertThat(PdMembership.open(layout(0))).isEqualTo(new PdMembership(1, 1));
    assertThat(PdMembership.open(layout(3))).isEqualTo(new PdMembership(1, 3));
    assertThat(PdMembership.open(layout(5))).isEqualTo(new PdMembership(1, 5));
  }

  @Test
  void assumesSingleMemberWithoutMembershipFile() throws IOException {
    Files.createDirectories(data.resolve("pd"));
    assertThat(PdMembership.open(layout(3))).isEqualTo(new PdMembership(1, 3));
  }

  @Test
  void rejectsFewerMembersThanExist() throws IOException {
    PdMembership.open(layout(3));
    assertThatThrownBy(() -> PdMembership.open(layout(1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(
            "has 3 placement drivers and cannot be started with fewer. Use --pd 3");
  }

  @Test
  void rejectsOverlappingPortsAndEvenMemberCount() {
    assertThatThrownBy(() -> new ClusterLayout(data, 3, 3, new LocalPorts(20158, 20160, 20180)))
        .hasMessageContaining("--pd-port 20158 conflicts with the store ports");
    assertThatThrownBy(() -> layout(2)).hasMessageContaining("--pd must be 1, 3 or 5");
  }
}

package io.arrowraft.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LocalPortsTest {
  @Test
  void usesDefaultStorePortsWithDefaultPdPort() {
    assertThat(LocalPorts.of(2379, null, null)).isEqualTo(new LocalPorts(2379, 20160, 20180));
  }

  @Test
  void derivesStorePortsFromCustomPdPort() {
    assertThat(LocalPorts.of(3379, null, null)).isEqualTo(new LocalPorts(3379, 3389, 3409));
  }

  @Test
  void prefersExplicitPorts() {
    assertThat(LocalPorts.of(3379, 4000, null)).isEqualTo(new LocalPorts(3379, 4000, 4020));
    assertThat(LocalPorts.of(2379, null, 5000)).isEqualTo(new LocalPorts(2379, 20160, 5000));
  }
}

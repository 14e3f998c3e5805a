package io.arrowraft.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.testkit.FreePorts;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ConnectTest {
  @Test
  void failsToConnectWhenPlacementDriverIsUnreachable() throws IOException {
    int port = FreePorts.one();
    assertThatThrownBy(() -> AsyncClient.connect(ClientOptions.of("127.0.0.1:" + port)))
        .isInstanceOf(RoutingException.class)
        .hasMessageContaining("127.0.0.1:" + port)
        .satisfies(
            failure ->
                assertThat(((RoutingException) failure).code())
                    .isEqualTo(ErrorCode.PLACEMENT_UNREACHABLE));
  }
}

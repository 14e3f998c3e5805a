package io.arrowraft.runtime.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AdvertisedAddressTest {
  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0", "::", "[::]", "0:0:0:0:0:0:0:0", "*", ""})
  void requiresAdvertisedHostWhenListeningOnWildcard(String host) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> AdvertisedAddress.require(host, ""))
        .withMessageContaining("'" + host + "'")
        .withMessageContaining("--advertise-host");
    assertThatCode(() -> AdvertisedAddress.require(host, "store-1")).doesNotThrowAnyException();
  }

  @Test
  void rejectsInvalidAdvertisedHost() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> AdvertisedAddress.require("127.0.0.1", "http://store-1"))
        .withMessageContaining("'http://store-1'");
    for (String host : List.of("127.0.0.1", "::1", "[::1]", "store_2", "pd-0.pd.svc")) {
      assertThatCode(() -> AdvertisedAddress.require(host, "")).doesNotThrowAnyException();
    }
  }

  @Test
  void combinesAdvertisedHostWithBoundPort() {
    assertThat(AdvertisedAddress.of("0.0.0.0:20160", "store-1")).isEqualTo("store-1:20160");
    assertThat(AdvertisedAddress.of("127.0.0.1:20160", "")).isEqualTo("127.0.0.1:20160");
  }

  @Test
  void advertisesNothingForADisabledEndpoint() {
    assertThat(AdvertisedAddress.of("", "h")).isEmpty();
  }
}

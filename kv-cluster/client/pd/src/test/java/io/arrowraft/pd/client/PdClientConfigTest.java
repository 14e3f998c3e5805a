package io.arrowraft.pd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class PdClientConfigTest {
  @Test
  void acceptsAddressesWithOrWithoutSchemeAndRejectsInvalidOnes() {
    assertThat(PdClientConfig.defaults("http://a:1/, b:2").addresses())
        .containsExactly("a:1", "b:2");
    assertThatThrownBy(() -> PdClientConfig.defaults("nonsense"))
        .isInstanceOf(PdException.class)
        .hasMessageContaining("Invalid placement driver address 'nonsense'");
    assertThatThrownBy(() -> PdClientConfig.defaults(" "))
        .hasMessageContaining("No placement driver address is configured");
  }
}

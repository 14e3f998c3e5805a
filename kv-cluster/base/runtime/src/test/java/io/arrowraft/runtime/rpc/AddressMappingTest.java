package io.arrowraft.runtime.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressMappingTest {
  private static final AddressMapping MAPPING =
      AddressMapping.parse("a:1 = gate:7, a=b, b=c, [fd00::1]:1=[::1]:2, fd00::2=[::1]");

  @ParameterizedTest
  @CsvSource({
    "a:1, gate:7",
    "A:1, gate:7",
    "a:2, b:2",
    "other:1, other:1",
    "[fd00::1]:1, [::1]:2",
    "[fd00::2]:5, [::1]:5"
  })
  void appliesTheMostSpecificEntryOnce(String advertised, String reachable) {
    assertThat(MAPPING.reachable(RpcAddress.parse(advertised))).hasToString(reachable);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "a=", "=b", "a:1=b", "a=b:1", "a:0=b:1", "a:1=http://b:1", "a=b=c"})
  void rejectsMalformedEntries(String text) {
    assertThatThrownBy(() -> AddressMapping.parse(text))
        .hasMessageStartingWith("Invalid address mapping");
  }

  @Test
  void rejectsAnAddressThatIsMappedTwice() {
    assertThatThrownBy(() -> AddressMapping.parse("a:1=b:1,A:1=c:1"))
        .hasMessageContaining("A:1 is mapped twice");
  }
}

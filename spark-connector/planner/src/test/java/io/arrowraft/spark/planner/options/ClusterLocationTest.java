package io.arrowraft.spark.planner.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterLocationTest {
  private static final Map<String, String> SECURE =
      Map.of("pd.addresses", "a:1,b:2", "ca", "ca.pem", "cert", "spark.pem", "key", "spark.key");

  @Test
  void addressMappingReachesTheClientAndDistinguishesCatalogs() {
    Map<String, String> options = Map.of("pd.addresses", "a:1", "address.mapping", "a:1=gate:2");
    ClusterLocation mapped = ClusterLocation.of(new CaseInsensitiveStringMap(options));
    ClusterLocation direct = mapped.withAddressMapping("");

    assertThat(mapped.client().addressMapping()).containsOnly(Map.entry("a:1", "gate:2"));
    assertThat(mapped.options()).isEqualTo(options);
    assertThat(mapped.isServedBy(direct)).isFalse();
    assertThat(direct.isServedBy(mapped)).isTrue();
    assertThat(mapped.name()).isNotEqualTo(direct.name());
    assertThatThrownBy(() -> mapped.withAddressMapping("a:1").client())
        .hasMessageContaining("address.mapping");
  }

  @Test
  void roundTripsThroughOptions() {
    ClusterLocation location = ClusterLocation.of(new CaseInsensitiveStringMap(SECURE));

    assertThat(location)
        .isEqualTo(new ClusterLocation("a:1,b:2", "ca.pem", "spark.pem", "spark.key"));
    assertThat(location.options()).isEqualTo(SECURE);
  }

  @Test
  void catalogWithTlsCanServeLocationThatSpecifiesNoCertificates() {
    ClusterLocation secure = ClusterLocation.of(new CaseInsensitiveStringMap(SECURE));
    ClusterLocation bare = new ClusterLocation("a:1,b:2", "", "", "");

    assertThat(bare.isServedBy(secure)).isTrue();
    assertThat(secure.isServedBy(bare)).isFalse();
  }

  @Test
  void rejectsIncompleteTlsOptions(@TempDir Path directory) throws Exception {
    String file = Files.createFile(directory.resolve("any.pem")).toString();

    assertThat(new ClusterLocation("a:1", file, file, file).client().security().scheme())
        .isEqualTo("https");
    assertThatThrownBy(() -> new ClusterLocation("a:1", file, file, "").client())
        .hasMessageStartingWith(
            "Invalid value for option 'key': cert-path and key-path must be set together");
    assertThatThrownBy(() -> new ClusterLocation("a:1", "", file, file).client())
        .hasMessageContaining("ca-path is not set");
  }

  @Test
  void stallTimeoutConfiguresClientAndRequiresMatchingCatalog() {
    Map<String, String> options = Map.of("pd.addresses", "a:1", "stall.seconds", "3600");
    ClusterLocation longStall = ClusterLocation.of(new CaseInsensitiveStringMap(options));
    ClusterLocation usual = new ClusterLocation("a:1", "", "", "");
    assertThat(longStall.client().timeouts().stall()).hasHours(1);
    assertThat(usual.client().timeouts().stall()).hasMinutes(10);
    assertThat(usual.client().waitsForBusyStores()).isTrue();
    assertThat(longStall.options()).isEqualTo(options);
    assertThat(longStall.isServedBy(usual)).isFalse();
    assertThat(longStall.name()).isNotEqualTo(usual.name());
    assertThat(usual.isServedBy(longStall)).isTrue();
  }
}

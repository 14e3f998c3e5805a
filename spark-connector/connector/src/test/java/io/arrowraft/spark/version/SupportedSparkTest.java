package io.arrowraft.spark.version;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SupportedSparkTest {
  @ParameterizedTest
  @ValueSource(strings = {"4.1.0", "4.2.0-SNAPSHOT", "4.3.0", "4.3.7-vendor-1", "vendor-build"})
  void acceptsPatchReleasesAndUnrecognizedVersions(String version) {
    assertThatCode(() -> SupportedSpark.require(version)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.5.7", "4.0.1", "4.4.0", "4.10.1", "5.0.0-preview1"})
  void rejectsOlderAndNewerVersionsAndNamesRemedy(String version) {
    assertThatThrownBy(() -> SupportedSpark.require(version))
        .isInstanceOf(UnsupportedOperationException.class)
        .hasMessageContaining("supports Spark 4.1 to 4.3, but this is Spark " + version)
        .hasMessageEndingWith("pip install 'pyspark==4.3.*'");
  }

  @Test
  void acceptsVersionOnTestClassPath() {
    assertThatCode(SupportedSpark::require).doesNotThrowAnyException();
  }
}

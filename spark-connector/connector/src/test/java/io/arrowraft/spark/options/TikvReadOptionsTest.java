package io.arrowraft.spark.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.spark.TikvSource;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import java.time.Duration;
import java.util.Map;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.junit.jupiter.api.Test;

class TikvReadOptionsTest {
  private static CaseInsensitiveStringMap options(Map<String, String> given) {
    return new CaseInsensitiveStringMap(given);
  }

  @Test
  void rejectsUnknownOptionAndListsValidOnes() {
    assertThatThrownBy(() -> TikvReadOptions.of(options(Map.of("tabel", "a.b"))))
        .isInstanceOf(TikvException.class)
        .hasMessageContaining("Unknown option 'tabel'")
        .hasMessageContaining("pd.addresses, table");
  }

  @Test
  void rejectsInvalidValues() {
    assertThatThrownBy(() -> TikvReadOptions.of(options(Map.of("pushdown.filters", "yes"))))
        .hasMessageContaining("must be true or false, not 'yes'");
    assertThatThrownBy(() -> TikvReadOptions.of(options(Map.of("batch.rows", "0"))))
        .hasMessageContaining("from 1 to");
    assertThatThrownBy(() -> TikvReadOptions.of(options(Map.of("timestamp", "now"))))
        .hasMessageContaining("not 'now'");
  }

  @Test
  void readOptionsOverrideSessionAndCatalogOptions() {
    TikvReadOptions merged =
        TikvReadOptions.of(
            TikvReadOptions.merged(
                TikvReadOptions.merged(
                    options(Map.of("timeout.seconds", "5", "batch.rows", "10")),
                    TikvReadOptions.ofSession(
                        Map.of(
                            "spark.datasource.tikv.Timeout.Seconds",
                            "7",
                            "spark.datasource.tikv.batch.rows",
                            "30",
                            "spark.sql.ansi.enabled",
                            "true"))),
                options(Map.of("Batch.Rows", "20"))));
    assertThat(merged.batchRows()).isEqualTo(20);
    assertThat(merged.timeout()).isEqualTo(Duration.ofSeconds(7));
  }

  @Test
  void requiresAtLeastOnePdAddress() {
    assertThat(TikvReadOptions.pdAddresses(options(Map.of("pd.addresses", "a:1, b:2"))))
        .containsExactly("a:1", "b:2");
    assertThatThrownBy(() -> TikvReadOptions.pdAddresses(options(Map.of())))
        .hasMessageContaining("'pd.addresses' is required");
  }

  @Test
  void parsesTableNameAndRejectsInvalidOnes() {
    TikvSource source = new TikvSource();
    assertThat(source.extractIdentifier(options(Map.of("table", "tpch.lineitem"))))
        .isEqualTo(Identifier.of(new String[] {"tpch"}, "lineitem"));
    assertThat(source.extractIdentifier(options(Map.of("path", "tpch.lineitem"))))
        .isEqualTo(Identifier.of(new String[] {"tpch"}, "lineitem"));
    assertThatThrownBy(() -> source.extractIdentifier(options(Map.of())))
        .hasMessageContaining("No table was specified")
        .hasMessageContaining("load(\"namespace.table\")");
    assertThatThrownBy(
            () -> source.extractIdentifier(options(Map.of("path", "a.b", "table", "a.c"))))
        .hasMessageContaining("a.c in option 'table' and a.b in load(...)");
    assertThatThrownBy(() -> source.extractIdentifier(options(Map.of("table", "lineitem"))))
        .hasMessageContaining("namespace.name");
  }
}

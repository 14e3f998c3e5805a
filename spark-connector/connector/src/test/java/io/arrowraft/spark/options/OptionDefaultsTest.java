package io.arrowraft.spark.options;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.spark.planner.options.ClusterLocation;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Checks the default of every connector option. The test fails for a new option until it is listed
 * here.
 */
class OptionDefaultsTest {
  /**
   * An option with its default and an alternative value.
   *
   * @param standard the documented default; null if the option is unset by default
   * @param other a valid value that must have a different effect
   */
  record Option(String name, String standard, String other) {}

  static final List<Option> OPTIONS =
      List.of(
          new Option("timestamp", null, "7"),
          new Option("mysql.native-types", "none", "json"),
          new Option("preferTimestampNTZ", "false", "true"),
          new Option("pushdown.filters", "true", "false"),
          new Option("pushdown.aggregates", "true", "false"),
          new Option("pushdown.limit", "true", "false"),
          new Option("pushdown.sample", "true", "false"),
          new Option("pushdown.join-keys", "true", "false"),
          new Option("pushdown.join-keys.rows.min", "10000", "1"),
          new Option("pushdown.joins", "true", "false"),
          new Option("pushdown.joins.rows.min", "100000", "1"),
          new Option("pushdown.joins.rows.max", "4000000", "1"),
          new Option("pushdown.driver.rows.min", "100000", "1"),
          new Option("pushdown.driver.regions.max", "8", "1"),
          new Option("columnar", "true", "false"),
          new Option("columnar.headers.rows.min", "65536", "1"),
          new Option("statistics.auto", "true", "false"),
          new Option("batch.rows", "4096", "1"),
          new Option("partition.bytes", "67108864", "1"),
          new Option("partition.by-key", "false", "true"),
          new Option("prefetch.batches", "4", "1"),
          new Option("timeout.seconds", "60", "1"),
          new Option("stall.seconds", "600", "30"),
          new Option("replica.read", "auto", "leader"),
          new Option("freshness.millis", "1000", "1"),
          new Option("hold.seconds.max", "86400", "1"),
          new Option("hold.seconds.idle", "3600", "1"),
          new Option("hold.seconds.orphaned", "120", "3"),
          new Option("index", "auto", "none"),
          new Option("upsert", "false", "true"),
          new Option("import", "true", "false"),
          new Option("partitionOverwriteMode", null, "dynamic"),
          new Option("distribution", "auto", "hash"),
          new Option("ca", "", "ca.pem"),
          new Option("cert", "", "cert.pem"),
          new Option("key", "", "key.pem"),
          new Option("address.mapping", "", "a=b"),
          new Option("zone", "", "a"),
          new Option("stream.sequence-column", null, "position"),
          new Option("stream.accept-batch", null, "1-00"),
          new Option("mergeSchema", "false", "true"),
          new Option("overwriteSchema", "false", "true"),
          new Option("replaceWhere", null, "id = 1"),
          new Option("changes.start", "now", "rows"),
          new Option("maxRowsPerTrigger", null, "1"),
          new Option("maxBytesPerTrigger", null, "1k"),
          new Option("skipChangeCommits", "false", "true"),
          new Option("ignoreDeletes", "false", "true"),
          new Option("changes.hold.seconds", "86400", "1"),
          new Option("changes.batch.seconds", "2592000", "1"),
          new Option("changes.started-at", null, "7"));

  /**
   * Options that name the cluster, the table, its version or a write, and so have no default value.
   */
  private static final List<String> NAMING =
      List.of(
          "pd.addresses",
          "table",
          "path",
          "dbtable",
          "url",
          "catalog",
          "versionAsOf",
          "timestampAsOf",
          "txnAppId",
          "txnVersion");

  private static List<Object> parse(Map<String, String> given) {
    Map<String, String> general = new HashMap<>(given);
    general.keySet().removeAll(ChangelogOptions.NAMES);
    general.put("pd.addresses", "127.0.0.1:2379");
    CaseInsensitiveStringMap options = new CaseInsensitiveStringMap(general);
    return List.of(
        ChangelogOptions.of(new CaseInsensitiveStringMap(given), CaseInsensitiveStringMap.empty()),
        TikvWriteOptions.of(options),
        TikvWriteOptions.overwritesPartitions(options),
        ClusterLocation.of(options));
  }

  @Test
  void everyDeclaredOptionIsListed() {
    assertThat(Stream.concat(OPTIONS.stream().map(Option::name), NAMING.stream()))
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(TikvReadOptions.NAMES.stream(), ChangelogOptions.NAMES.stream())
                .toList());
  }

  @ParameterizedTest
  @FieldSource("OPTIONS")
  void omittedOptionHasItsDocumentedDefault(Option option) {
    List<Object> omitted = parse(Map.of());
    assertThat(parse(Map.of(option.name(), option.other()))).isNotEqualTo(omitted);
    if (option.standard() != null) {
      assertThat(parse(Map.of(option.name(), option.standard()))).isEqualTo(omitted);
    }
  }

  @Test
  void optionsWithoutDefaultAreUnset() {
    CaseInsensitiveStringMap none = CaseInsensitiveStringMap.empty();
    assertThat(TikvReadOptions.of(none).timestamp()).isEmpty();
    assertThat(TikvWriteOptions.of(none).sequenceColumn()).isEmpty();
    assertThat(TikvWriteOptions.of(none).acceptedBatch()).isEmpty();
    assertThat(ChangelogOptions.of(none, none).startedAt()).isEmpty();
  }
}

package io.arrowraft.spark.catalog;

import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.keyvalue.KeyValueScan;
import io.arrowraft.spark.keyvalue.KeyValueScanBuilder;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.table.ReadableTable;
import io.arrowraft.spark.planner.table.TimeTravel;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * A view of all raw or all transactional key-value pairs, for data that is not stored in tables.
 *
 * @param timeTravel the timestamp of the query's time travel clause, or empty if there is none
 */
public record KeyValueView(
    TikvCluster cluster,
    Identifier identifier,
    CaseInsensitiveStringMap catalogOptions,
    OptionalLong timeTravel)
    implements ConnectorTable {
  private static final Map<String, KeySpace> SPACES =
      Map.of("system.raw_kv", KeySpace.RAW, "system.txn_kv", KeySpace.TRANSACTIONAL);

  public static boolean isNamed(Identifier identifier) {
    return SPACES.containsKey(nameOf(identifier));
  }

  private static String nameOf(Identifier identifier) {
    return identifier.toString().toLowerCase(Locale.ROOT);
  }

  @Override
  public String name() {
    return nameOf(identifier);
  }

  @Override
  @SuppressWarnings("deprecation") // Spark derives the columns from schema()
  public StructType schema() {
    return KeyValueScan.COLUMNS;
  }

  @Override
  public Set<TableCapability> capabilities() {
    return Set.of(TableCapability.BATCH_READ);
  }

  @Override
  public KeyValueView forRead() {
    return this;
  }

  @Override
  public KeyValueView withOptions(CaseInsensitiveStringMap options) {
    return new KeyValueView(
        cluster, identifier, TikvReadOptions.merged(catalogOptions, options), timeTravel);
  }

  @Override
  public ScanBuilder newScanBuilder(CaseInsensitiveStringMap relationOptions) {
    TikvReadOptions options =
        TikvReadOptions.of(ReadableTable.options(catalogOptions, relationOptions));
    QueryTimestamp timestamp = TimeTravel.timestamp(cluster, timeTravel, options, relationOptions);
    KeySpace space = SPACES.get(name());
    if (space == KeySpace.RAW && timestamp.isUserSpecified()) {
      throw TikvException.of(
          TikvException.Code.UNSUPPORTED,
          "View "
              + name()
              + " cannot be read at timestamp "
              + timestamp.value()
              + " because raw key-value pairs are not versioned. Read it without time travel.");
    }
    return new KeyValueScanBuilder(cluster.pairs(space), timestamp, options);
  }
}

package io.arrowraft.sql.execute.route.spark;

import io.arrowraft.spark.changelog.ChangeInterval;
import io.arrowraft.spark.changelog.TikvChangelog;
import io.arrowraft.spark.cluster.ConnectedCluster;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.planner.cluster.ConnectedReader;
import io.arrowraft.spark.planner.options.NativeTypes;
import io.arrowraft.sql.spi.ChangeQueries;
import io.arrowraft.table.TableName;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.spark.sql.connector.catalog.Changelog;
import org.apache.spark.sql.connector.catalog.ChangelogContext;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** Reads change queries with the connector's changelog, which runs in any scan host. */
public final class ConnectorChangeQueries implements ChangeQueries {
  private final TikvCluster metadata;

  public ConnectorChangeQueries(ConnectedReader reader) {
    this.metadata = new ConnectedCluster(reader);
  }

  @Override
  public Optional<Changelog> resolve(TableName table, ChangelogContext range) {
    return TikvChangelog.of(metadata, table, range, NativeTypes.ALL.asOptions());
  }

  @Override
  public Changelog bind(
      Changelog resolved,
      ConnectedReader cluster,
      CaseInsensitiveStringMap options,
      long timestamp) {
    TikvChangelog changes = (TikvChangelog) resolved;
    long end = changes.range().upTo().orElse(timestamp);
    ChangeInterval range = new ChangeInterval(changes.range().after(), OptionalLong.of(end));
    return new TikvChangelog(new ConnectedCluster(cluster), changes.schema(), range, options);
  }
}

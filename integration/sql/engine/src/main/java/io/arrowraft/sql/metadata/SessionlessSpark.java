package io.arrowraft.sql.metadata;

import io.arrowraft.spark.TikvCatalog;
import io.arrowraft.spark.catalog.NameResolver;
import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.cluster.ConnectedCluster;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableSchema;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.apache.spark.sql.catalyst.analysis.ResolvedTable;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** The environment in which Spark's parser, analyzer and commands run without a Spark session. */
public final class SessionlessSpark {
  /** The name of the catalog, as in the connector's default configuration. */
  public static final String CATALOG = "tikv";

  private SessionlessSpark() {}

  /** Runs an action with Spark's default settings and the time zone of the statement's session. */
  public static <T> T withSettingsOf(StatementContext context, Supplier<T> action) {
    SQLConf conf = new SQLConf();
    conf.setConfString("spark.sql.session.timeZone", context.session().timeZone().getId());
    conf.setConfString("spark.sql.ansi.enabled", "true");
    return SQLConf.withExistingConf(conf, action::get);
  }

  /** Returns the connector's catalog, which uses the engine's client. */
  public static TikvCatalog catalog(StatementContext context) {
    TikvCatalog catalog = new TikvCatalog();
    catalog.initialize(CATALOG, ConnectedCluster.at(context.engine().location()));
    return catalog;
  }

  /** Returns a table as Spark's analyzer would resolve it. */
  public static ResolvedTable resolved(StatementContext context, TableSchema schema) {
    TikvCatalog catalog = catalog(context);
    TikvTable table =
        TikvTable.of(
            catalog.names().cluster(),
            schema,
            CaseInsensitiveStringMap.empty(),
            OptionalLong.empty());
    return ResolvedTable.create(catalog, NameResolver.identifier(schema.tableName()), table);
  }
}

package io.arrowraft.sql.catalog.metadata;

import io.arrowraft.spark.TikvCatalog;
import io.arrowraft.spark.catalog.NameResolver;
import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.cluster.ConnectedCluster;
import io.arrowraft.spark.planner.options.NativeTypes;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableSchema;
import java.time.ZoneId;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.apache.spark.sql.catalyst.analysis.ResolvedTable;
import org.apache.spark.sql.internal.SQLConf;

/** The environment in which Spark's parser, analyzer and commands run without a Spark session. */
public final class SessionlessSpark {
  /** The name of the catalog, as in the connector's default configuration. */
  public static final String CATALOG = "tikv";

  private SessionlessSpark() {}

  /** Returns the settings of every parser, plan and Spark session of the server. */
  public static SQLConf settings(ZoneId timeZone) {
    SQLConf settings = new SQLConf();
    settings.setConfString("spark.sql.session.timeZone", timeZone.getId());
    settings.setConfString("spark.sql.ansi.enabled", "true");
    settings.setConfString("spark.sql.parser.eagerEvalOfUnresolvedInlineTable", "false");
    // Substitution would replace ${env:NAME} with the server's environment variable.
    settings.setConfString(SQLConf.VARIABLE_SUBSTITUTE_ENABLED().key(), "false");
    return settings;
  }

  /** Runs an action with the settings for the time zone of the statement's session. */
  public static <T> T withSettingsOf(StatementContext context, Supplier<T> action) {
    return SQLConf.withExistingConf(settings(context.session().timeZone()), action::get);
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
            catalog.names().cluster(), schema, NativeTypes.ALL.asOptions(), OptionalLong.empty());
    return ResolvedTable.create(catalog, NameResolver.identifier(schema.tableName()), table);
  }
}

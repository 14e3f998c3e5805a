package io.arrowraft.sql.catalog.metadata;

import io.arrowraft.spark.planner.cluster.ConnectedReader;
import io.arrowraft.spark.planner.options.NativeTypes;
import io.arrowraft.spark.planner.table.ReadableTable;
import io.arrowraft.spark.planner.table.SparkIdentifiers;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableSchema;
import java.time.ZoneId;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.apache.spark.sql.catalyst.analysis.ResolvedTable;
import org.apache.spark.sql.connector.catalog.RelationCatalog;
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

  /** Returns the catalog of tables and views. */
  public static RelationCatalog catalog(StatementContext context) {
    return context.engine().services().catalogs().relations();
  }

  /** Returns a table as Spark's analyzer would resolve it. */
  public static ResolvedTable resolved(StatementContext context, TableSchema schema) {
    ReadableTable table =
        new ReadableTable(
            ConnectedReader.at(context.engine().location()),
            schema,
            NativeTypes.ALL.asOptions(),
            OptionalLong.empty());
    return ResolvedTable.create(catalog(context), SparkIdentifiers.of(schema.tableName()), table);
  }
}

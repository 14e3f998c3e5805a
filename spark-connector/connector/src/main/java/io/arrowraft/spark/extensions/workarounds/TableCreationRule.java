package io.arrowraft.spark.extensions.workarounds;

import io.arrowraft.spark.catalog.ConnectorCatalog;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.version.SparkInternals;
import java.util.Arrays;
import java.util.Map;
import org.apache.spark.sql.catalyst.analysis.ResolvedIdentifier;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.ReplaceTableAsSelect;
import org.apache.spark.sql.catalyst.plans.logical.TableSpec;
import org.apache.spark.sql.catalyst.plans.logical.V2CreateTablePlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.connector.catalog.SupportsV1OverwriteWithSaveAsTable;
import scala.Option;

/**
 * Workaround for what Spark's Dataset API does not pass to a catalog when it creates a table.
 *
 * <ul>
 *   <li>If the user names no format, {@code saveAsTable}, {@code writeStream.toTable} (SPARK-33638)
 *       and {@code catalog.createTable} pass the session's default format, usually Parquet. This
 *       rule removes the format. SQL has no such default, so {@code USING parquet} is still
 *       rejected.
 *   <li>{@code saveAsTable} in mode {@code overwrite} arrives as {@code CREATE OR REPLACE TABLE},
 *       always with a format and never with properties. This rule marks it with the option that
 *       Spark defines for this purpose. {@code TikvSource} does not implement the interface that
 *       requests the option, because older versions of Spark must be able to load that class.
 * </ul>
 *
 * <p>Affects Spark 4.1 to 4.3. SPARK-33638 covers {@code writeStream.toTable}. No Spark ticket is
 * known for the other methods.
 */
public final class TableCreationRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    // Detect Dataset API calls by the absence of SQL text. Check the table name node, because the
    // command loses its SQL text during analysis.
    if (plan instanceof V2CreateTablePlan create
        && create.name() instanceof ResolvedIdentifier name
        && name.catalog() instanceof ConnectorCatalog
        && name.origin().sqlText().isEmpty()
        && Trees.field(plan, "tableSpec").orElse(null) instanceof TableSpec spec
        && (spec.provider().contains(conf().defaultDataSourceName())
            || spec.provider().exists(TikvReadOptions.FORMAT::equalsIgnoreCase))) {
      return Trees.copy(
          plan,
          Map.of(
              "tableSpec", old -> withoutFormat(spec),
              "writeOptions",
                  old ->
                      plan instanceof ReplaceTableAsSelect replace
                              && replace.orCreate()
                              && spec.properties().isEmpty()
                          ? replace
                              .writeOptions()
                              .updated(SupportsV1OverwriteWithSaveAsTable.OPTION_NAME, "true")
                          : old));
    }
    return plan;
  }

  private static TableSpec withoutFormat(TableSpec spec) {
    Object[] fields = new Object[spec.productArity()];
    Arrays.setAll(
        fields,
        i ->
            spec.productElementName(i).equals("provider")
                ? Option.empty()
                : spec.productElement(i));
    return SparkInternals.create(TableSpec.class, fields);
  }
}

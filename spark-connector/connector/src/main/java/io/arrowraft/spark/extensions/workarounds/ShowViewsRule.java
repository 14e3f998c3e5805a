package io.arrowraft.spark.extensions.workarounds;

import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.spark.catalog.ConnectorCatalog;
import io.arrowraft.spark.catalog.NameResolver;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.ddl.ViewSchema;
import io.arrowraft.spark.planner.version.SparkInternals;
import io.arrowraft.spark.version.SupportedSpark;
import io.arrowraft.table.TableName;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.analysis.ResolvedNamespace;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.plans.logical.LocalRelation;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.ShowTablesExtended;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.catalyst.util.QuotingUtils;
import org.apache.spark.sql.catalyst.util.StringUtils;
import org.apache.spark.sql.execution.datasources.v2.ShowTablesExtendedExec;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Adds views to the result of {@code SHOW TABLE EXTENDED}. Spark lists them for its session catalog
 * but not for other catalogs, and tools such as dbt rely on the statement to find them.
 *
 * <p>Affects Spark 4.2; Spark 4.1 has no views in other catalogs. No Spark ticket is known.
 */
public final class ShowViewsRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    if (!(plan instanceof ShowTablesExtended show
        && show.namespace() instanceof ResolvedNamespace namespace
        && namespace.catalog() instanceof ConnectorCatalog catalog
        && SupportedSpark.HAS_VIEWS)) {
      return plan;
    }
    List<InternalRow> rows =
        new ArrayList<>(
            Trees.list(
                new ShowTablesExtendedExec(
                        show.output(), catalog, namespace.namespace(), show.pattern())
                    .run()));
    NameResolver names = catalog.names();
    for (TableName name : names.views(Trees.list(namespace.namespace()).toArray(String[]::new))) {
      if (StringUtils.filterPattern(Trees.seq(List.of(name.name())), show.pattern()).nonEmpty()) {
        names
            .cluster()
            .view(name, names.timestamp())
            .ifPresent(view -> rows.add(row(catalog.name(), name, view)));
      }
    }
    return SparkInternals.create(LocalRelation.class, show.output(), Trees.seq(rows), false);
  }

  private static InternalRow row(String catalog, TableName name, ViewDefinition view) {
    String information =
        "Catalog: %s\nNamespace: %s\nTable: %s\nType: VIEW\nSchema: %s\n"
            .formatted(catalog, name.namespace(), name.name(), ViewSchema.of(view).treeString());
    return new GenericInternalRow(
        new Object[] {
          UTF8String.fromString(QuotingUtils.quoteIfNeeded(name.namespace())),
          UTF8String.fromString(name.name()),
          false,
          UTF8String.fromString(information)
        });
  }
}

package io.arrowraft.spark.extensions.write;

import io.arrowraft.spark.catalog.ConnectorCatalog;
import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.extensions.workarounds.RelationOptionsRule;
import io.arrowraft.spark.options.TikvWriteOptions;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.version.SparkInternals;
import io.arrowraft.spark.version.CatalogLookup;
import java.util.Optional;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.analysis.NoSuchTableException;
import org.apache.spark.sql.catalyst.analysis.UnresolvedIdentifier;
import org.apache.spark.sql.catalyst.analysis.UnresolvedRelation;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.OverwriteByExpression;
import org.apache.spark.sql.catalyst.plans.logical.ReplaceTableAsSelect;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.plans.logical.TableSpecBase;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.connector.catalog.CatalogPlugin;
import org.apache.spark.sql.connector.catalog.CatalogV2Util;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.execution.streaming.sources.WriteToMicroBatchDataSource;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import scala.Option;
import scala.Product;

/**
 * Replaces the target of a write with a {@link PendingTarget} if the write's options affect how its
 * columns are matched. Spark matches them in the pass that resolves the target, so this rule
 * resolves the target first.
 */
public final class DeferTargetRule extends Rule<LogicalPlan> {
  private final SparkSession session;

  public DeferTargetRule(SparkSession session) {
    this.session = session;
  }

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.resolveOperatorsUp(Trees.everywhere(this::rewrite));
  }

  private LogicalPlan rewrite(LogicalPlan node) {
    if (node instanceof ReplaceTableAsSelect replace) {
      return asOverwrite(replace).orElse(node);
    }
    if (node instanceof WriteToMicroBatchDataSource) {
      return withCurrentSink(node);
    }
    if (!WriteCommands.isInsert(node)) {
      return node;
    }
    Object target = node.productElement(0);
    if (node instanceof V2WriteCommand && target instanceof UnresolvedRelation reference) {
      return resolve(reference).map(relation -> deferred(node, relation)).orElse(node);
    }
    return target instanceof DataSourceV2Relation relation ? deferred(node, relation) : node;
  }

  static LogicalPlan deferred(LogicalPlan write, DataSourceV2Relation target) {
    if (!(target.table() instanceof TikvTable table)) {
      return write;
    }
    TikvWriteOptions options = WriteCommands.options(write, target, table);
    return options.upsert() || options.mergeSchema() || options.overwriteSchema()
        ? WriteCommands.withTarget(
            write, WriteCommands.withTable(target, new PendingTarget(table, true)))
        : write;
  }

  /** Resolves a reference to one of the connector's tables, or to an alias of one. */
  private Optional<DataSourceV2Relation> resolve(UnresolvedRelation reference) {
    CatalogPlugin catalog = CatalogLookup.of(session, reference.multipartIdentifier());
    return (catalog instanceof ConnectorCatalog || CatalogV2Util.isSessionCatalog(catalog))
            && RelationOptionsRule.resolveUncached(session, reference)
                instanceof SubqueryAlias alias
            && alias.child() instanceof DataSourceV2Relation relation
            && relation.table() instanceof TikvTable
        ? Optional.of(relation)
        : Optional.empty();
  }

  /**
   * Spark runs {@code saveAsTable} in mode {@code overwrite} as {@code CREATE OR REPLACE TABLE}.
   * With {@code replaceWhere}, {@code mergeSchema} or a dynamic {@code partitionOverwriteMode}, it
   * must keep an existing table instead.
   */
  private Optional<LogicalPlan> asOverwrite(ReplaceTableAsSelect replace) {
    CaseInsensitiveStringMap given = WriteCommands.ownOptions(replace);
    if (!(ConnectorOption.REPLACE_WHERE.isSet(given)
            || ConnectorOption.MERGE_SCHEMA.isSet(given)
            || ConnectorOption.PARTITION_OVERWRITE_MODE.isSet(given))
        || !(replace.name() instanceof UnresolvedIdentifier name)) {
      return Optional.empty();
    }
    TableSpecBase spec = replace.tableSpec();
    boolean isSaveAsTable =
        replace.orCreate() && spec.provider().isDefined() && spec.properties().isEmpty();
    return resolve(
            new UnresolvedRelation(name.nameParts(), CaseInsensitiveStringMap.empty(), false))
        .filter(
            target -> {
              TikvWriteOptions options = TikvWriteOptions.of(given);
              return options.replaceWhere().isPresent()
                  || (TikvWriteOptions.overwritesPartitions(given)
                      && target.table().partitioning().length > 0)
                  || (isSaveAsTable && options.mergeSchema() && !options.overwriteSchema());
            })
        .map(
            target ->
                deferred(
                    SparkInternals.create(
                        OverwriteByExpression.class,
                        target,
                        Literal.TrueLiteral(),
                        replace.query(),
                        replace.writeOptions(),
                        true),
                    target));
  }

  /**
   * In a transactional catalog, Spark rejects a micro-batch if the sink's columns have changed
   * since the stream started. A stream that changes them itself therefore gets a resolved sink, and
   * commits without Spark's transaction.
   */
  private static LogicalPlan withCurrentSink(LogicalPlan write) {
    Product sink = (Product) write.productElement(0);
    if (!(Trees.field(sink, "catalog").orElse(null) instanceof TableCatalog catalog)
        || !(catalog instanceof ConnectorCatalog)
        || !(Trees.field(sink, "identifier").orElse(null) instanceof Identifier name)) {
      return write;
    }
    TikvTable table;
    try {
      table = (TikvTable) catalog.loadTable(name);
    } catch (NoSuchTableException dropped) {
      return write; // Spark reports this.
    }
    DataSourceV2Relation target =
        DataSourceV2Relation.create(table, Option.apply(catalog), Option.apply(name));
    TikvWriteOptions options = WriteCommands.options(write, target, table);
    return options.mergeSchema() || options.overwriteSchema()
        ? WriteCommands.withTarget(write, target)
        : write;
  }
}

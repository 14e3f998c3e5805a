package io.arrowraft.spark.extensions.write;

import io.arrowraft.spark.catalog.ConnectorCatalog;
import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.options.TikvWriteOptions;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.ddl.SchemaMerge;
import io.arrowraft.spark.planner.ddl.TableProperties;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.spark.planner.version.SparkInternals;
import io.arrowraft.spark.write.SuppliedColumns;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAttribute;
import org.apache.spark.sql.catalyst.analysis.UnresolvedIdentifier;
import org.apache.spark.sql.catalyst.expressions.AttributeReference;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.plans.logical.AppendData;
import org.apache.spark.sql.catalyst.plans.logical.InsertIntoStatement;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.OptionList;
import org.apache.spark.sql.catalyst.plans.logical.OverwriteByExpression;
import org.apache.spark.sql.catalyst.plans.logical.OverwritePartitionsDynamic;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.ReplaceTableAsSelect;
import org.apache.spark.sql.catalyst.plans.logical.UnresolvedTableSpec;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.SupportsV1OverwriteWithSaveAsTable;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import scala.Option;

/**
 * Decides which columns a {@link PendingTarget} has, once the query of its write is resolved. Spark
 * then matches columns, casts values and fills in defaults as for any other write.
 */
public final class PlanTargetRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.resolveOperatorsUp(Trees.everywhere(this::rewrite));
  }

  private LogicalPlan rewrite(LogicalPlan node) {
    if (!WriteCommands.isInsert(node)
        || !(node.productElement(0) instanceof DataSourceV2Relation target)) {
      return node;
    }
    // Spark converts this statement to a write command in the pass after it resolves the target.
    if (node instanceof InsertIntoStatement) {
      return DeferTargetRule.deferred(node, target);
    }
    if (!(target.table() instanceof PendingTarget pending)
        || !pending.defersColumns()
        || !((V2WriteCommand) node).query().resolved()) {
      return node;
    }
    TikvWriteOptions options = WriteCommands.options(node, target, pending.table());
    return options.overwriteSchema()
            && options.replaceWhere().isEmpty()
            && replacesAllRows(node, target)
        ? replacement(node, target, pending.table().tableSchema())
        : planned(node, target, pending.table(), options);
  }

  private static boolean replacesAllRows(LogicalPlan write, DataSourceV2Relation target) {
    boolean isDynamic =
        write instanceof OverwritePartitionsDynamic
            || TikvWriteOptions.overwritesPartitions(
                new CaseInsensitiveStringMap(WriteCommands.givenOptions(write, target)));
    boolean hasNoFilter =
        write instanceof OverwriteByExpression overwrite
            ? overwrite.deleteExpr().equals(Literal.TrueLiteral())
            : write instanceof OverwritePartitionsDynamic;
    return hasNoFilter
        && (!isDynamic || target.table().partitioning().length == 0)
        && target.catalog().exists(ConnectorCatalog.class::isInstance);
  }

  /** Returns the statement that Spark runs for {@code saveAsTable} in mode {@code overwrite}. */
  private static LogicalPlan replacement(
      LogicalPlan write, DataSourceV2Relation target, TableSchema table) {
    Identifier name = target.identifier().get();
    Map<String, String> options = WriteCommands.givenOptions(write, target);
    options.put(SupportsV1OverwriteWithSaveAsTable.OPTION_NAME, "true");
    return SparkInternals.create(
        ReplaceTableAsSelect.class,
        new UnresolvedIdentifier(
            Trees.seq(List.of(target.catalog().get().name(), name.namespace()[0], name.name())),
            false),
        Trees.seq(List.of()),
        ((V2WriteCommand) write).query(),
        SparkInternals.create(
            UnresolvedTableSpec.class,
            WriteCommands.toScala(TableProperties.withoutKeys(table)),
            Option.empty(),
            new OptionList(Trees.seq(List.of())),
            Option.empty(),
            Option.empty(),
            Option.empty(),
            Option.empty(),
            false,
            Trees.seq(List.of())),
        WriteCommands.toScala(options));
  }

  private LogicalPlan planned(
      LogicalPlan node, DataSourceV2Relation target, TikvTable stored, TikvWriteOptions options) {
    V2WriteCommand write = (V2WriteCommand) node;
    StructType rows =
        write.isByName()
            ? write.query().schema()
            : SchemaMerge.namedByPosition(write.query().schema(), stored.schema());
    TikvTable table =
        options.mergeSchema()
            ? stored.withSchema(SchemaMerge.preview(stored.tableSchema(), rows))
            : stored;
    List<AttributeReference> all =
        Trees.list(
            DataSourceV2Relation.create(table, target.catalog(), target.identifier()).output());
    List<AttributeReference> written =
        options.upsert() && write.isByName() && node instanceof AppendData
            ? supplied(table.tableSchema(), all, rows)
            : all;
    LogicalPlan planned =
        Trees.<LogicalPlan>copy(
            target,
            Map.of(
                "table",
                    old -> written.size() < all.size() ? new PendingTarget(table, false) : table,
                "output", old -> Trees.seq(written),
                "options", old -> CaseInsensitiveStringMap.empty()));
    return Trees.copy(
        node,
        Map.of(
            "table",
            old -> planned,
            "query",
            old ->
                options.mergeSchema() && write.isByName()
                    ? withAllFields(write.query(), table)
                    : old,
            "deleteExpr",
            old -> ((Expression) old).transformUp(Trees.everywhere(PlanTargetRule::unresolved)),
            "writeOptions",
            old -> WriteCommands.toScala(WriteCommands.givenOptions(node, target)),
            WriteCommands.SCHEMA_EVOLUTION,
            old -> false));
  }

  /** Returns the columns that the rows have, and the primary key, which every row needs. */
  private static List<AttributeReference> supplied(
      TableSchema table, List<AttributeReference> columns, StructType rows) {
    return SuppliedColumns.of(table, rows)
        .map(some -> some.positions().stream().map(columns::get).toList())
        .orElse(columns);
  }

  /** Adds NULL for the struct fields that the table has and the query lacks, as Delta Lake does. */
  private LogicalPlan withAllFields(LogicalPlan query, TikvTable table) {
    StructType complete = new StructType();
    for (StructField field : query.schema().fields()) {
      boolean hasStruct = field.dataType().existsRecursively(StructType.class::isInstance);
      complete =
          complete.add(
              field.name(),
              table
                  .tableSchema()
                  .column(field.name())
                  .filter(column -> hasStruct)
                  .map(column -> SparkTypes.toSpark(column.type()).asNullable())
                  .orElse(field.dataType()));
    }
    return Project.matchSchema(query, complete, conf());
  }

  private static Expression unresolved(Expression part) {
    return part instanceof AttributeReference column
        ? UnresolvedAttribute.quoted(column.name())
        : part;
  }
}

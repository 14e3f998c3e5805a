package io.arrowraft.sql.bind.analysis;

import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.spark.planner.catalyst.CollationCalls;
import io.arrowraft.spark.planner.ddl.ViewConditions;
import io.arrowraft.spark.planner.ddl.ViewSchema;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.plan.PlanTrees;
import io.arrowraft.table.TableName;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructField;
import scala.Option;

/**
 * Gives the query of a view in Spark SQL the columns that the view had when it was created. For
 * example, {@code CREATE VIEW v AS SELECT * FROM t} does not return a column that is added to
 * {@code t} later, unless it has {@code WITH SCHEMA EVOLUTION}.
 */
final class StoredViewColumns {
  private final TableName name;
  private final ViewDefinition view;
  private final MappedColumnUses uses;

  private StoredViewColumns(TableName name, ViewDefinition view, MappedColumnUses uses) {
    this.name = name;
    this.view = view;
    this.uses = uses;
  }

  /** Selects, names and converts the view's columns from its analyzed query. */
  static LogicalPlan select(TableName name, ViewDefinition view, LogicalPlan query) {
    StoredViewColumns columns = new StoredViewColumns(name, view, new MappedColumnUses(query));
    columns.requireSameAsInSpark();
    return new Project(seq(columns.selectList(list(query.output()))), query);
  }

  /**
   * Rejects a view of a Spark application whose result depends on how Spark shows MySQL's types.
   */
  private void requireSameAsInSpark() {
    if (ViewConditions.of(view).isEmpty() && !uses.unsafe().isEmpty()) {
      MappedColumnUses.Source source = uses.unsafe().iterator().next();
      throw SqlError.UNSUPPORTED.exception(
          "View %s was created in Spark, and computes with column '%s' of %s, for which Spark sees other values. Read it in Spark, or re-create it through the SQL server.",
          name, source.column().name(), source.table());
    }
  }

  private List<NamedExpression> selectList(List<Attribute> output) {
    if (view.queryColumns().isEmpty() || hasSchemaMode("EVOLUTION")) {
      return new ArrayList<>(output);
    }
    StructField[] declared = ViewSchema.of(view).fields();
    List<Attribute> unused = new ArrayList<>(output);
    List<NamedExpression> columns = new ArrayList<>();
    for (int i = 0; i < declared.length; i++) {
      String queryColumn = view.queryColumns().get(i);
      DataType type = CharVarcharUtils.replaceCharVarcharWithString(declared[i].dataType());
      Attribute column =
          unused.stream()
              .filter(candidate -> candidate.name().equalsIgnoreCase(queryColumn))
              .findFirst()
              .orElseThrow(() -> incompatible(queryColumn, type));
      unused.remove(column);
      columns.add(
          PlanTrees.alias(
              keepsType(column, type) ? column : cast(column, type), declared[i].name()));
    }
    return columns;
  }

  private boolean keepsType(Attribute column, DataType declared) {
    return hasSchemaMode("TYPE EVOLUTION")
        // Spark has recorded the type to which it maps the column.
        || uses.sourceOf(column).isPresent()
        // Spark has recorded a collation that the server applies itself.
        || (CollationCalls.isBinaryString(column.dataType())
            && CollationCalls.ofSparkType(declared).isPresent())
        || DataType.equalsIgnoreNullability(column.dataType(), declared);
  }

  private Expression cast(Attribute column, DataType declared) {
    boolean allowed =
        hasSchemaMode("BINDING")
            ? Cast.canUpCast(column.dataType(), declared)
            : Cast.canAnsiCast(column.dataType(), declared);
    if (!allowed) {
      throw incompatible(column.name(), declared);
    }
    return new Cast(column, declared, Option.apply(SQLConf.get().sessionLocalTimeZone()));
  }

  private boolean hasSchemaMode(String mode) {
    return view.schemaMode().filter(mode::equals).isPresent();
  }

  private SqlException incompatible(String column, DataType declared) {
    return SqlError.UNKNOWN_COLUMN.exception(
        "The query of view %s no longer returns column '%s' as %s. Re-create the view.",
        name, column, declared.sql());
  }
}

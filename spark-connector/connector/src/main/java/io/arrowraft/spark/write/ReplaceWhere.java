package io.arrowraft.spark.write;

import io.arrowraft.spark.options.TikvWriteOptions;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.spark.planner.types.SparkValues;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.Column;
import java.io.Serializable;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.AttributeReference;
import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.execution.LogicalRDD;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;

/**
 * The predicate of the option {@code replaceWhere}, which every new row must match. Writers
 * evaluate it, because Spark could move a filter of the query to rows that are never written.
 *
 * @param predicate evaluates {@code sql} on a row of the table
 * @param preview null unless the predicate uses a column whose values the table produces
 */
record ReplaceWhere(
    String table, String sql, StructType rows, Expression predicate, GeneratedColumnPreview preview)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  private static final int SHOWN_VALUE_LENGTH_MAX = 100;

  /** Returns null if the options have no predicate. */
  static ReplaceWhere of(TableMapping mapping, TikvWriteOptions options) {
    return options.replaceWhere().map(sql -> compile(mapping, sql)).orElse(null);
  }

  private static ReplaceWhere compile(TableMapping mapping, String sql) {
    StructType rows = mapping.schema().asNullable();
    SparkSession session = SparkSession.active();
    JavaRDD<Row> none = JavaSparkContext.fromSparkContext(session.sparkContext()).emptyRDD();
    Dataset<Row> matches =
        session.createDataFrame(none, withLengths(mapping)).select(functions.expr(sql));
    LogicalPlan analyzed = matches.queryExecution().analyzed();
    if (matches.schema().size() != 1
        || !matches.schema().fields()[0].dataType().equals(DataTypes.BooleanType)) {
      throw invalid(sql, "is not a boolean expression");
    }
    if (!analyzed.deterministic()
        || analyzed.expressions().exists(SubqueryExpression::hasSubquery)) {
      throw invalid(sql, "has a subquery or a non-deterministic function");
    }
    // The optimizer replaces the functions that cannot be evaluated directly.
    LogicalPlan plan = matches.queryExecution().optimizedPlan();
    Expression predicate = bound(sql, plan.output().head(), plan);
    List<Integer> used =
        Trees.nodes(predicate, BoundReference.class).stream().map(BoundReference::ordinal).toList();
    return new ReplaceWhere(
        mapping.table().tableName().toString(),
        sql,
        rows,
        predicate,
        GeneratedColumnPreview.of(mapping, used));
  }

  /** Spark pads the operands of a comparison only if a CHAR is described by metadata. */
  private static StructType withLengths(TableMapping mapping) {
    StructType declared = new StructType();
    for (Column column : mapping.table().columns()) {
      declared = declared.add(column.name(), SparkTypes.declared(mapping.type(column)));
    }
    return CharVarcharUtils.replaceCharVarcharWithStringInSchema(declared).asNullable();
  }

  /** Rewrites an expression on the output of a plan into one on the table's rows. */
  private static Expression bound(String sql, Expression expression, LogicalPlan plan) {
    if (plan instanceof LogicalRDD) {
      return substituted(
          expression, plan, at -> new BoundReference(at, plan.output().apply(at).dataType(), true));
    }
    if (!(plan instanceof Project project)) {
      throw invalid(sql, "has an aggregate, a window or a Python function");
    }
    return bound(
        sql,
        substituted(expression, plan, at -> (Expression) project.projectList().apply(at)),
        project.child());
  }

  private static Expression substituted(
      Expression expression, LogicalPlan plan, IntFunction<Expression> column) {
    return expression.transformUp(
        Trees.everywhere(
            part ->
                part instanceof AttributeReference
                    ? column.apply(Trees.indexOf(part, Trees.list(plan.output())))
                    : part));
  }

  private static RuntimeException invalid(String sql, String reason) {
    return TikvException.of(
        TikvException.Code.INVALID_OPTION,
        "Option '%s' is '%s', which %s. Use a predicate on the columns of one row."
            .formatted(ConnectorOption.REPLACE_WHERE, sql, reason));
  }

  /** Rejects a row for which the predicate is false or NULL. */
  void check(InternalRow given) {
    InternalRow row = preview == null ? given : preview.apply(given);
    if (Boolean.TRUE.equals(predicate.eval(row))) {
      return;
    }
    String values =
        Trees.nodes(predicate, BoundReference.class).stream()
            .distinct()
            .map(column -> rows.fields()[column.ordinal()].name() + " = " + shown(column, row))
            .collect(Collectors.joining(", "));
    throw TikvException.of(
        TikvException.Code.INVALID_REQUEST,
        "Table %s was not overwritten: a new row (%s) does not match '%s' of option '%s'. Filter the rows or widen the predicate."
            .formatted(table, values, sql, ConnectorOption.REPLACE_WHERE));
  }

  private static String shown(BoundReference column, InternalRow row) {
    String text = String.valueOf(SparkValues.value(row, column.ordinal(), column.dataType(), ""));
    return text.substring(0, Math.min(text.length(), SHOWN_VALUE_LENGTH_MAX));
  }
}

package io.arrowraft.sql.bind.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.list;

import io.arrowraft.spark.planner.types.CatalystValues;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.TableSchema;
import java.util.HashMap;
import java.util.Map;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/** Binds the calls of {@code DEFAULT(column)} in one statement. */
final class DefaultValues {
  private final Map<ExprId, TableSchema> tables = new HashMap<>();

  /** Records the columns of a table reference, if it is a stored table. */
  void add(LogicalPlan rows) {
    if (rows instanceof SubqueryAlias named
        && named.child() instanceof DataSourceV2Relation relation
        && relation.table() instanceof SqlTable table) {
      for (Attribute column : list(relation.output())) {
        tables.put(column.exprId(), table.tableSchema());
      }
    }
  }

  Expression of(Expr.Name name, QueryBlock block) {
    FromColumns.Entry entry = block.columns().find(name.parts(), block.clause());
    TableSchema table =
        entry == null
            ? block.writtenTable()
            : tables.getOrDefault(entry.value().exprId(), block.writtenTable());
    Column column = table == null ? null : table.column(name.last()).orElse(null);
    if (column == null && entry == null) {
      throw FromColumns.unknown(name, block.clause());
    } else if (column == null || column.generator().flatMap(ColumnGenerator::formula).isPresent()) {
      throw SqlError.UNSUPPORTED.exception(
          "DEFAULT(%s) requires a column of a table whose default is a constant.", name.last());
    }
    Object value =
        table.identityOf(column).isPresent()
            ? ColumnValue.zero(column.declared())
            : column.defaultValue().orElse(null);
    if (value == null && !column.nullable()) {
      throw SqlError.NO_DEFAULT.exception("Field '%s' doesn't have a default value", column.name());
    }
    return CatalystValues.literal(value, SqlTable.valueTypeOf(column));
  }
}

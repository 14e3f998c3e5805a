package io.arrowraft.spark.planner.workarounds;

import io.arrowraft.spark.planner.ddl.ColumnCollations;
import io.arrowraft.spark.planner.ddl.ColumnDefaults;
import io.arrowraft.spark.planner.ddl.GeneratedColumns;
import io.arrowraft.spark.planner.table.ReadableTable;
import io.arrowraft.table.TableSchema;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.spark.sql.catalyst.analysis.ResolvedTable;
import org.apache.spark.sql.catalyst.plans.logical.ShowCreateTable;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.ColumnDefaultValue;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.catalog.constraints.Constraint;
import org.apache.spark.sql.connector.expressions.LiteralValue;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.execution.datasources.v2.ShowCreateTableExec;
import org.apache.spark.sql.types.DataTypes;

/**
 * Formats a table for {@code SHOW CREATE TABLE}, including the {@code GENERATED} clauses and
 * MySQL's collations, which Spark omits. Spark formats a table in which each clause is a marked
 * default, and this class removes the keyword {@code DEFAULT} and the mark.
 *
 * <p>Affects Spark 4.1 to 4.3. No Spark ticket is known.
 */
public final class SparkCreateStatement {
  private static final String MARK = "\0";

  private SparkCreateStatement() {}

  /** Returns the statement that creates a {@link ReadableTable}. Needs no Spark session. */
  public static String of(ResolvedTable resolved) {
    ResolvedTable shown =
        new ResolvedTable(
            resolved.catalog(),
            resolved.identifier(),
            new WithClauses((ReadableTable) resolved.table()),
            resolved.outputAttributes());
    return new ShowCreateTableExec(ShowCreateTable.getoutputAttrs(), shown)
        .executeCollect()[0]
        .getString(0)
        .replace(" DEFAULT " + MARK, " GENERATED ");
  }

  private record WithClauses(ReadableTable table) implements Table {
    @Override
    public Column[] columns() {
      Column[] columns = table.columns();
      Arrays.setAll(columns, i -> withClause(columns[i], i));
      return columns;
    }

    private Column withClause(Column column, int position) {
      TableSchema schema = table.tableSchema();
      return GeneratedColumns.clause(schema, schema.columns().get(position))
          .map(clause -> MARK + clause)
          // With a placeholder in its place, the statement would create a column without a default.
          .or(() -> ColumnDefaults.expressionSql(schema, schema.columns().get(position)))
          .map(sql -> new ColumnDefaultValue(sql, new LiteralValue<>(0, DataTypes.IntegerType)))
          .map(
              clause ->
                  Column.create(
                      column.name(),
                      column.dataType(),
                      column.nullable(),
                      column.comment(),
                      clause,
                      null))
          .orElse(column);
    }

    @Override
    public Map<String, String> properties() {
      Map<String, String> properties = new TreeMap<>(table.properties());
      properties.keySet().removeIf(name -> name.startsWith(GeneratedColumns.PROPERTY));
      properties.putAll(ColumnCollations.properties(table.tableSchema()));
      return properties;
    }

    @Override
    public String name() {
      return table.name();
    }

    @Override
    public Transform[] partitioning() {
      return table.partitioning();
    }

    @Override
    public Constraint[] constraints() {
      return table.constraints();
    }

    @Override
    public Set<TableCapability> capabilities() {
      return Set.of();
    }
  }
}

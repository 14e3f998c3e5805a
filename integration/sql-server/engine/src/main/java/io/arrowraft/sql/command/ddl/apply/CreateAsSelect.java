package io.arrowraft.sql.command.ddl.apply;

import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.spark.planner.catalyst.CollationCalls;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.collation.CollationRule;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.ddl.CreateMode;
import io.arrowraft.sql.plan.BoundStatement;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.MetadataBuilder;
import org.apache.spark.sql.types.StructField;

/** Runs {@code CREATE TABLE ... AS SELECT} atomically. */
public record CreateAsSelect(SchemaExecutor schemas, SqlText query) {

  /** Creates the table that {@code define} returns for its name and the query. */
  public UpdateResult run(
      List<String> parts,
      CreateMode mode,
      BiFunction<TableName, QueryPlan, TableDefinition> define) {
    Optional<TableName> name = schemas.newName(parts, mode);
    if (name.isEmpty()) {
      return UpdateResult.NONE;
    }
    Optional<TableSchema> replaced = schemas.replacedTable(name.get(), mode);
    BoundStatement bound = schemas.plan(query);
    QueryPlan plan = (QueryPlan) bound.plan();
    TableDefinition table = define.apply(name.get(), plan);

    if (schemas.usesTemporaryTables()) {
      return TemporaryStatements.createAsSelect(schemas, table, plan.columns(), query);
    }
    long count =
        new TableCopy(schemas, table, /* altering= */ false)
            .run(
                bound,
                stage ->
                    schemas.change(
                        replaced.isPresent()
                            ? stage.replace()
                            : stage.create(NameMatching.IGNORE_CASE)));

    return new UpdateResult(count, count, 0);
  }

  /**
   * Returns result columns with the lengths of CHAR and VARCHAR, with MySQL's types and collations
   * as metadata, and with other names if given.
   */
  public static List<StructField> fieldsOf(QueryPlan query, List<String> names) {
    List<Optional<String>> collations = CollationRule.ofColumns(query.resolved());
    List<StructField> fields = new ArrayList<>();
    for (ResultColumn column : query.columns()) {
      String name = names.isEmpty() ? column.name() : names.get(fields.size());
      if (fields.stream().anyMatch(other -> other.name().equalsIgnoreCase(name))) {
        throw SqlError.DUPLICATE_COLUMN.exception("Duplicate column name '%s'", name);
      }
      Optional<Column> source =
          column.source().flatMap(found -> found.table().column(found.column()));
      DataType type = source.map(SqlTable::typeOf).orElse(column.type());
      MetadataBuilder metadata = new MetadataBuilder();
      source
          .filter(found -> found.mysqlType().isPresent())
          .ifPresent(found -> metadata.withMetadata(DeclaredType.of(found).toMetadata()));
      collations
          .get(fields.size())
          .filter(found -> CollationCalls.isBinaryString(type))
          .ifPresent(found -> metadata.putString(MySqlCollations.PROPERTY, found));
      fields.add(DataTypes.createStructField(name, type, true, metadata.build()));
    }
    return fields;
  }
}

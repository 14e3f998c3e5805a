package io.arrowraft.sql.ddl;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.internal.table.schema.NameMatching;
import io.arrowraft.spark.types.SparkTypes;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.plan.BoundStatement;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.text.SqlText;
import io.arrowraft.sql.text.Token;
import io.arrowraft.sql.write.ForeignKeyReferences;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;

/** Runs {@code CREATE TABLE ... AS SELECT} atomically. */
record CreateAsSelect(SchemaExecutor schemas, SqlText query) {

  private static final Set<String> QUERY_STARTS =
      Set.of("SELECT", "WITH", "VALUES", "FROM", "TABLE");

  /** Returns the position of the query in {@code CREATE TABLE}, or -1 if there is none. */
  static int startOfQuery(SqlText text) {
    List<Token> tokens = text.tokens();
    for (int at = 2; at < tokens.size(); at++) {
      int first = at;
      while (text.token(first).is("(")) {
        first++;
      }
      if (text.token(first).is("SELECT")
          || (text.token(at - 1).is("AS") && QUERY_STARTS.contains(text.keyword(first)))) {
        return at;
      }
      at = tokens.get(at).is("(") ? SqlText.closing(tokens, at) : at;
    }
    return -1;
  }

  /** Creates the table that {@code define} returns for its name and the columns of the query. */
  UpdateResult run(
      List<String> parts,
      CreateMode mode,
      BiFunction<TableName, List<StructField>, TableDefinition> define) {
    Optional<TableName> name = schemas.newName(parts, mode);
    if (name.isEmpty()) {
      return UpdateResult.NONE;
    }
    Optional<TableSchema> replaced = schemas.replacedTable(name.get(), mode);
    BoundStatement bound = schemas.plan(query);
    List<StructField> fields = fieldsOf(((QueryPlan) bound.plan()).columns(), List.of());
    TableDefinition table = define.apply(name.get(), fields);
    if (!ForeignKeyReferences.enforcedKeys(table.toSchema(1)).isEmpty()) {
      throw SqlError.UNSUPPORTED.exception(
          "CREATE TABLE ... AS SELECT cannot declare a foreign key. Add it with ALTER TABLE.");
    }
    long count =
        new TableCopy(schemas, schemas.foreignKeys().prepare(table))
            .run(
                bound,
                stage ->
                    schemas.change(
                        replaced.isPresent()
                            ? stage.replace()
                            : stage.create(NameMatching.IGNORE_CASE)));
    replaced.ifPresent(schemas.foreignKeys()::release);
    return new UpdateResult(count, count, 0);
  }

  /** Returns result columns with the lengths of CHAR and VARCHAR, and with other names if given. */
  static List<StructField> fieldsOf(List<ResultColumn> columns, List<String> names) {
    List<StructField> fields = new ArrayList<>();
    for (ResultColumn column : columns) {
      String name = names.isEmpty() ? column.name() : names.get(fields.size());
      if (fields.stream().anyMatch(other -> other.name().equalsIgnoreCase(name))) {
        throw SqlError.DUPLICATE_COLUMN.exception("Duplicate column name '%s'", name);
      }
      DataType type =
          column
              .source()
              .flatMap(source -> source.table().column(source.column()))
              .map(stored -> SparkTypes.declared(stored.declared()))
              .orElse(column.type());
      fields.add(DataTypes.createStructField(name, type, true));
    }
    return fields;
  }
}

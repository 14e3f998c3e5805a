package io.arrowraft.sql.command.ddl.apply;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.TemporaryTables;
import io.arrowraft.table.TableName;
import java.util.List;

/** {@code CREATE} and {@code DROP TEMPORARY TABLE}, which run in the open transaction. */
public final class TemporaryStatements {
  private TemporaryStatements() {}

  /** Applies a {@code CREATE TABLE} or {@code DROP TABLE} to the session's temporary tables. */
  public static SchemaStatement of(SchemaStatement statement) {
    return new SchemaStatement() {
      @Override
      public StatementResult run(SchemaExecutor schemas) {
        schemas.useTemporaryTables();
        return statement.run(schemas);
      }

      @Override
      public boolean commitsTransaction() {
        return false;
      }
    };
  }

  public static SqlException foreignKey() {
    return SqlError.INVALID_FOREIGN_KEY.exception(
        "A temporary table cannot have a foreign key. Omit it.");
  }

  private static TemporaryTables tables(SchemaExecutor schemas) {
    return schemas.context().session().temporaryTables();
  }

  private static TableName store(SchemaExecutor schemas, TableDefinition table) {
    if (!table.toSchema(1).enforcedKeys().isEmpty()) {
      throw foreignKey();
    }
    return tables(schemas).create(table);
  }

  static void create(SchemaExecutor schemas, TableDefinition table) {
    tables(schemas).publish(table.name(), store(schemas, table));
  }

  /** Inserts the rows, because the open transaction would not see rows that were staged later. */
  static UpdateResult createAsSelect(
      SchemaExecutor schemas, TableDefinition table, List<ResultColumn> columns, SqlText query) {
    TableName stored = store(schemas, table);
    UpdateResult result =
        schemas.write(
            SqlText.parse(
                "INSERT INTO %s (%s) %s"
                    .formatted(
                        SqlQuoting.table(stored),
                        SqlQuoting.identifiers(columns.stream().map(ResultColumn::name).toList()),
                        query.source()),
                query.dialect(),
                query.options()));
    tables(schemas).publish(table.name(), stored);
    return result;
  }
}

package io.arrowraft.sql.command.ddl;

import io.arrowraft.sql.catalog.metadata.SessionlessSpark;
import io.arrowraft.sql.command.ddl.apply.DdlEffect;
import io.arrowraft.sql.command.ddl.apply.DetachedExecutor;
import io.arrowraft.sql.command.ddl.apply.SchemaExecutor;
import io.arrowraft.sql.command.ddl.apply.SchemaStatement;
import io.arrowraft.sql.execute.route.QueryRouter;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.ddl.CreateTable;
import io.arrowraft.sql.parser.tree.ddl.CreateTableLike;
import io.arrowraft.sql.parser.tree.ddl.DdlStatement;
import io.arrowraft.sql.parser.tree.ddl.TableLifetime;
import io.arrowraft.sql.prepare.SqlPlanner;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.Optional;

/** Creates the commands that change schemas. Thread-safe. */
public final class DdlCommands {
  private final SqlPlanner planner;
  private final QueryRouter queries;

  public DdlCommands(SqlPlanner planner, QueryRouter queries) {
    this.planner = planner;
    this.queries = queries;
  }

  /** Returns the command for a statement in MySQL's dialect, or rejects an unsupported feature. */
  public SqlCommand command(DdlStatement statement) {
    return commandOf(DdlTranslator.of(statement), createsTemporaryTable(statement));
  }

  private static boolean createsTemporaryTable(DdlStatement statement) {
    return (statement instanceof CreateTable create && create.lifetime() == TableLifetime.TEMPORARY)
        || (statement instanceof CreateTableLike like
            && like.lifetime() == TableLifetime.TEMPORARY);
  }

  /** Returns the command for a statement in Spark's dialect, which Spark's parser reads. */
  public SqlCommand sparkCommand(SqlText text) {
    return commandOf(SparkDdl.parse(text), /* writesRows= */ false);
  }

  /**
   * Computes the effect of MySQL's {@code CREATE TABLE}, {@code ALTER TABLE}, {@code CREATE INDEX}
   * or {@code DROP INDEX} on a table that is not in the catalog. It changes nothing.
   *
   * @param name replaces the table's name in the statement. A new name is ignored
   * @param before empty for {@code CREATE TABLE}
   */
  public DdlEffect effectOf(
      DdlStatement statement,
      TableName name,
      Optional<TableSchema> before,
      StatementContext context) {
    DetachedExecutor schemas = new DetachedExecutor(context, planner, queries, name, before);
    SessionlessSpark.withSettingsOf(context, () -> DdlTranslator.of(statement).run(schemas));
    return schemas.effect();
  }

  private SqlCommand commandOf(SchemaStatement statement, boolean writesRows) {
    return new SqlCommand() {
      @Override
      public StatementResult execute(StatementContext context) {
        return SessionlessSpark.withSettingsOf(
            context, () -> statement.run(new SchemaExecutor(context, planner, queries)));
      }

      @Override
      public boolean commitsTransaction() {
        return statement.commitsTransaction();
      }

      @Override
      public boolean writesRows() {
        return writesRows;
      }
    };
  }
}

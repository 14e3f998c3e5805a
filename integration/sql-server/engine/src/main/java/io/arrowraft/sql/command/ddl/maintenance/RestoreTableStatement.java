package io.arrowraft.sql.command.ddl.maintenance;

import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.stage.TableRestore;
import io.arrowraft.catalog.stage.TableRestorePlan;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.ClusterTime;
import io.arrowraft.sql.command.ddl.apply.SchemaExecutor;
import io.arrowraft.sql.command.ddl.apply.SchemaStatement;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.ddl.CreateMode;
import io.arrowraft.sql.plan.BoundStatement;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableName;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.EvalMode;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DatetimeType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.unsafe.types.UTF8String;
import scala.Option;

/**
 * Runs {@code CALL system.restore_table}.
 *
 * @param time an expression in the session's dialect
 */
record RestoreTableStatement(List<String> table, String time, Optional<List<String>> newName)
    implements SchemaStatement {

  @Override
  public StatementResult run(SchemaExecutor schemas) {
    StatementContext context = schemas.context();
    TableName source = schemas.resolve(table, Privilege.SELECT);
    Optional<TableName> target = newName.flatMap(name -> schemas.newName(name, CreateMode.CREATE));
    long millis = evaluateMicros(schemas) / 1_000;
    Timestamp at =
        context.await(
            new ClusterTime(context.engine().client().transactions()).timestampAt(millis));
    // A cancelled wait would abandon the restore, which holds back garbage collection.
    try (TableRestore restore =
        context
            .engine()
            .client()
            .await(
                schemas.tables().stages().restore(source, at, target, NameMatching.IGNORE_CASE))) {
      TableRestorePlan plan = restore.plan();
      requirePrivileges(context, plan);
      TableName name = plan.restored().tableName();

      long rows = schemas.change(restore.run());

      return QueryResult.of(
          List.of(
              ResultColumn.of("table_name", DataTypes.StringType),
              ResultColumn.of("restored_to", DataTypes.TimestampType),
              ResultColumn.of("num_rows", DataTypes.LongType)),
          List.of(
              new GenericInternalRow(
                  new Object[] {UTF8String.fromString(name.toString()), millis * 1_000, rows})));
    }
  }

  /** Checks the stored names, whose spelling may have been different at the timestamp. */
  private static void requirePrivileges(StatementContext context, TableRestorePlan plan) {
    var user = context.session().user();
    TableName name = plan.restored().tableName();
    user.require(Privilege.SELECT, plan.source().namespace(), plan.source().name());
    user.require(Privilege.CREATE, name.namespace(), name.name());
    if (plan.replaced().isPresent()) {
      user.require(Privilege.DROP, name.namespace(), name.name());
    }
  }

  private long evaluateMicros(SchemaExecutor schemas) {
    var session = schemas.context().session();
    BoundStatement query = schemas.plan(SqlText.parse("SELECT (" + time + ")", session.dialect()));
    DataType type = ((QueryPlan) query.plan()).columns().get(0).type();
    Object micros = null;
    if (type instanceof DatetimeType || type instanceof StringType) {
      try (RowStream rows = schemas.execute(query)) {
        InternalRow row = rows.next();
        micros =
            new Cast(
                    new BoundReference(0, type, true),
                    DataTypes.TimestampType,
                    Option.apply(session.timeZone().getId()),
                    EvalMode.TRY())
                .eval(row);
      }
    }
    if (micros instanceof Long valid && valid >= 0) {
      return valid;
    }
    throw SqlError.INVALID_ARGUMENT.exception(
        "The argument 'timestamp' must be a time after 1970, such as TIMESTAMP '2026-12-24 10:31:00', not %s.",
        time);
  }
}

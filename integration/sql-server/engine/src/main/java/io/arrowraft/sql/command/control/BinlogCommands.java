package io.arrowraft.sql.command.control;

import io.arrowraft.kv.KvClient;
import io.arrowraft.sql.catalog.metadata.CatalogReader;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.execute.PlannedStatements;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.command.BinlogStatement;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.session.binlog.BinlogChanges;
import io.arrowraft.sql.session.binlog.BinlogFile;
import io.arrowraft.sql.session.binlog.BinlogRecords.Mode;
import io.arrowraft.sql.session.binlog.StoredBinlog;
import io.arrowraft.table.TableName;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Creates the commands that turn the binlog on and off, and that purge it. */
public final class BinlogCommands implements BinlogStatement.Visitor<SqlCommand> {
  private final PlannedStatements planned;

  public BinlogCommands(PlannedStatements planned) {
    this.planned = planned;
  }

  @Override
  public SqlCommand visitSetMode(BinlogStatement.SetMode statement) {
    Mode mode =
        switch (statement.mode()) {
          case OFF -> Mode.OFF;
          case ON -> Mode.ON;
          case ON_WITH_DATA -> Mode.ON_WITH_DATA;
        };
    return administer(context -> setMode(statement.database(), mode, context));
  }

  @Override
  public SqlCommand visitPurgeToFile(BinlogStatement.PurgeToFile statement) {
    return administer(context -> purgeTo(statement.firstRetainedFile(), context));
  }

  @Override
  public SqlCommand visitPurgeBeforeTime(BinlogStatement.PurgeBeforeTime statement) {
    return administer(context -> purgeBefore(statement.time().text(), context));
  }

  private static void setMode(String written, Mode mode, StatementContext context) {
    KvClient client = context.engine().client();
    Optional<String> existing = new CatalogReader(context).namespace(written);
    // A database stays logged when it is dropped, so that it can be re-created.
    boolean logged = StoredBinlog.latest(client).isLogged(written);
    if (existing.isEmpty() ? !logged : TableName.isTemporary(existing.get())) {
      throw SqlError.UNKNOWN_DATABASE.exception("Unknown database '%s'", written);
    }
    String name = logged && mode == Mode.OFF ? written : existing.orElse(written);
    if (!BinlogChanges.setMode(client, name, mode)) {
      context
          .session()
          .warn(
              SqlError.INVALID_ARGUMENT,
              "The binlog of database '%s' is already %s."
                  .formatted(written, mode == Mode.OFF ? "off" : "on"));
    }
  }

  private static void purgeTo(String name, StatementContext context) {
    KvClient client = context.engine().client();
    BinlogFile kept =
        StoredBinlog.latest(client).files().stream()
            .filter(file -> file.name().equals(name))
            .findFirst()
            .orElseThrow(
                () ->
                    SqlError.UNKNOWN_BINLOG_FILE.exception(
                        "The binlog has no file '%s'. SHOW BINARY LOGS lists them.", name));
    BinlogChanges.purge(client, next -> next.number() <= kept.number());
  }

  private void purgeBefore(SqlText time, StatementContext context) {
    SqlText seconds =
        SqlText.parse(
            "CAST(UNIX_TIMESTAMP(" + time.source() + ") AS SIGNED)",
            time.dialect(),
            time.options());
    if (!(planned.evaluate(seconds, List.of(), context).value() instanceof Long before)) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "PURGE BINARY LOGS BEFORE needs a time, such as '2026-01-31 12:00:00'.");
    }
    BinlogChanges.purge(context.engine().client(), next -> next.createdMillis() / 1000 < before);
  }

  private static SqlCommand administer(Consumer<StatementContext> action) {
    return new SqlCommand() {
      @Override
      public StatementResult execute(StatementContext context) {
        context.session().user().require(Privilege.ADMIN, null, null);
        action.accept(context);
        return UpdateResult.NONE;
      }

      @Override
      public boolean commitsTransaction() {
        return true;
      }
    };
  }
}

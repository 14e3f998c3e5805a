package io.arrowraft.sql.command;

import io.arrowraft.sql.command.StatementAction.Reporting;
import io.arrowraft.sql.command.control.BinlogCommands;
import io.arrowraft.sql.command.control.ExplainAnalyze;
import io.arrowraft.sql.command.control.ExplainCommand;
import io.arrowraft.sql.command.control.KillCommand;
import io.arrowraft.sql.command.control.LockCommands;
import io.arrowraft.sql.command.control.NamedStatements;
import io.arrowraft.sql.command.control.SetCommand;
import io.arrowraft.sql.command.control.TableMaintenance;
import io.arrowraft.sql.command.control.TransactionCommands;
import io.arrowraft.sql.command.control.UseCommand;
import io.arrowraft.sql.command.load.ClientFiles;
import io.arrowraft.sql.command.load.LoadData;
import io.arrowraft.sql.command.show.ShowCommands;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.MySqlParser;
import io.arrowraft.sql.parser.StatementFamily;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.StatementRedaction;
import io.arrowraft.sql.parser.tree.command.AccountStatement;
import io.arrowraft.sql.parser.tree.command.BinlogStatement;
import io.arrowraft.sql.parser.tree.command.CommandStatement;
import io.arrowraft.sql.parser.tree.command.DeallocateStatement;
import io.arrowraft.sql.parser.tree.command.EmptyStatement;
import io.arrowraft.sql.parser.tree.command.ExecuteStatement;
import io.arrowraft.sql.parser.tree.command.ExplainStatement;
import io.arrowraft.sql.parser.tree.command.KillStatement;
import io.arrowraft.sql.parser.tree.command.LoadDataStatement;
import io.arrowraft.sql.parser.tree.command.LockStatement;
import io.arrowraft.sql.parser.tree.command.OpaqueStatement;
import io.arrowraft.sql.parser.tree.command.PrepareStatement;
import io.arrowraft.sql.parser.tree.command.SetStatement;
import io.arrowraft.sql.parser.tree.command.ShowStatement;
import io.arrowraft.sql.parser.tree.command.TableMaintenanceStatement;
import io.arrowraft.sql.parser.tree.command.TransactionStatement;
import io.arrowraft.sql.parser.tree.command.UseStatement;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.SqlCommand;
import java.util.List;

/** Parses the statements of one session, and selects the command for each syntax tree. */
public final class StatementDispatcher {
  private static final StatementAction PLAN = new StatementAction.Plan();

  private final CommandServices services;
  private final ClientSession session;
  private final NamedStatements namedStatements;
  private ClientFiles clientFiles = ClientFiles.DISABLED;

  public StatementDispatcher(CommandServices services, ClientSession session) {
    this.services = services;
    this.session = session;
    this.namedStatements = new NamedStatements(session, services.planned());
  }

  /**
   * Returns the action for a statement, without changing anything. Queries and DML are not parsed
   * here, because the planner needs their tree only if it has no cached plan.
   *
   * @throws SqlException if a command has a syntax error or is not supported
   */
  public StatementAction dispatch(SqlText text, List<SqlValue> arguments) {
    return switch (StatementFamily.of(text)) {
      case DATA -> PLAN;
      case DDL -> new StatementAction.Run(ddlCommand(text), StatementDescription.of(text));
      case COMMAND -> MySqlParser.parseCommand(text).accept(new CommandSelector(text, arguments));
    };
  }

  private SqlCommand ddlCommand(SqlText text) {
    return switch (text.dialect()) {
      case MYSQL -> services.ddl().command(MySqlParser.parseDdl(text));
      case SPARK -> services.ddl().sparkCommand(text);
    };
  }

  /** Enables {@code LOAD DATA LOCAL}. */
  public void setClientFiles(ClientFiles files) {
    clientFiles = files;
  }

  /** Deallocates the statements of {@code PREPARE}. */
  public void reset() {
    namedStatements.clear();
  }

  private static SqlException unsupported(OpaqueStatement.Kind kind) {
    String advice =
        switch (kind) {
          case CHECKSUM_TABLE -> "Compare SUM(CRC32(CONCAT_WS(',', ...))) of the columns.";
          case CREATE_ROLE, DROP_ROLE, GRANT_ROLE, REVOKE_ROLE, SET_ROLE, SET_DEFAULT_ROLE ->
              "Grant privileges to each user.";
          case DESCRIBE_EXTENDED -> "Use SHOW CREATE TABLE.";
          case EXPLAIN_JSON -> "Omit the FORMAT clause.";
          case LOCK_INSTANCE ->
              "Use FLUSH TABLES WITH READ LOCK, whose snapshot includes the schemas.";
          case SHOW_BINLOG_EVENTS -> "Use mysqlbinlog --read-from-remote-server.";
          case XA -> "Use BEGIN and COMMIT.";
          default -> "The manual lists the differences from MySQL.";
        };
    return SqlError.UNSUPPORTED.exception("%s is not supported. %s", kind.words(), advice);
  }

  /** Has one method for each kind of command, so a node without a command does not compile. */
  private final class CommandSelector implements CommandStatement.Visitor<StatementAction> {
    private final SqlText text;
    private final List<SqlValue> arguments;

    CommandSelector(SqlText text, List<SqlValue> arguments) {
      this.text = text;
      this.arguments = arguments;
    }

    @Override
    public StatementAction visitTransaction(TransactionStatement statement) {
      Reporting reporting =
          statement instanceof TransactionStatement.Commit ? Reporting.COMMIT : Reporting.DEFAULT;
      return run(statement.accept(new TransactionCommands(session)), reporting);
    }

    @Override
    public StatementAction visitSet(SetStatement statement) {
      return run(new SetCommand(statement, arguments, session, services.planned()));
    }

    @Override
    public StatementAction visitUse(UseStatement statement) {
      return run(new UseCommand(statement.database(), session));
    }

    @Override
    public StatementAction visitKill(KillStatement statement) {
      return run(new KillCommand(statement, services.sessions()), Reporting.AUDITED);
    }

    @Override
    public StatementAction visitExplain(ExplainStatement statement) {
      SqlText explained = statement.explained();
      return statement.analyze()
          ? new StatementAction.Analyze(
              new ExplainAnalyze(explained, arguments, session, services.planned()))
          : run(new ExplainCommand(explained, arguments, services.planned()));
    }

    @Override
    public StatementAction visitShow(ShowStatement statement) {
      return run(statement.accept(new ShowCommands(arguments, session, services.planned())));
    }

    @Override
    public StatementAction visitAccount(AccountStatement statement) {
      return new StatementAction.Run(
          services.accounts().command(statement), StatementDescription.ofAccountStatement(text));
    }

    @Override
    public StatementAction visitLock(LockStatement statement) {
      return run(statement.accept(new LockCommands(session)));
    }

    @Override
    public StatementAction visitTableMaintenance(TableMaintenanceStatement statement) {
      return run(new TableMaintenance(statement, session));
    }

    @Override
    public StatementAction visitBinlog(BinlogStatement statement) {
      return run(statement.accept(new BinlogCommands(services.planned())));
    }

    @Override
    public StatementAction visitPrepare(PrepareStatement statement) {
      // The prepared text may contain a password.
      return runAs(StatementRedaction.firstWordOnly(text), namedStatements.prepare(statement));
    }

    @Override
    public StatementAction visitExecute(ExecuteStatement statement) {
      return new StatementAction.RunPrepared(namedStatements.resolve(statement));
    }

    @Override
    public StatementAction visitDeallocate(DeallocateStatement statement) {
      return runAs(StatementRedaction.firstWordOnly(text), namedStatements.deallocate(statement));
    }

    @Override
    public StatementAction visitLoadData(LoadDataStatement statement) {
      return runAs(
          StatementRedaction.withoutValues(text),
          new LoadData(statement, services.planned(), clientFiles));
    }

    @Override
    public StatementAction visitEmpty(EmptyStatement statement) {
      return run(context -> UpdateResult.NONE);
    }

    @Override
    public StatementAction visitOpaque(OpaqueStatement statement) {
      throw unsupported(statement.kind());
    }

    private StatementAction run(SqlCommand command) {
      return run(command, Reporting.DEFAULT);
    }

    private StatementAction run(SqlCommand command, Reporting reporting) {
      return new StatementAction.Run(command, StatementDescription.of(text), reporting);
    }

    private StatementAction runAs(String description, SqlCommand command) {
      return new StatementAction.Run(command, StatementDescription.fixed(description));
    }
  }
}

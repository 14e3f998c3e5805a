package io.arrowraft.sql.command.control;

import io.arrowraft.kv.KvClient;
import io.arrowraft.sql.catalog.metadata.CatalogReader;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.TokenCursor;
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

/** Parses the statements that turn the binlog on and off, and that purge it. */
final class BinlogCommands {
  private BinlogCommands() {}

  /** Parses {@code DATABASE name BINLOG = ...} after {@code ALTER}, or returns empty. */
  static Optional<SqlCommand> alter(TokenCursor tokens) {
    if (!tokens.peek(2).is("BINLOG")
        || tokens.acceptAny("DATABASE", "SCHEMA", "NAMESPACE").isEmpty()) {
      return Optional.empty();
    }
    String written = tokens.identifier();
    tokens.expect("BINLOG");
    tokens.accept("=");
    Mode mode =
        tokens.expectAny("ON", "OFF").equals("OFF")
            ? Mode.OFF
            : tokens.accept("WITH", "DATA") ? Mode.ON_WITH_DATA : Mode.ON;
    tokens.expectEnd();
    return Optional.of(administer(context -> setMode(written, mode, context)));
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

  /** Parses the words after {@code PURGE}. */
  static SqlCommand purge(TokenCursor tokens, PlannedStatements planned) {
    tokens.expect("BINARY", "LOGS");
    if (tokens.expectAny("TO", "BEFORE").equals("BEFORE")) {
      String seconds = "CAST(UNIX_TIMESTAMP(" + SqlText.join(tokens.rest()) + ") AS SIGNED)";
      return administer(
          context -> {
            if (!(planned.evaluate(context.session().parse(seconds), List.of(), context).value()
                instanceof Long before)) {
              throw SqlError.INVALID_ARGUMENT.exception(
                  "PURGE BINARY LOGS BEFORE needs a time, such as '2026-01-31 12:00:00'.");
            }
            BinlogChanges.purge(
                context.engine().client(), next -> next.createdMillis() / 1000 < before);
          });
    }
    String name = tokens.string();
    tokens.expectEnd();
    return administer(
        context -> {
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
        });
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

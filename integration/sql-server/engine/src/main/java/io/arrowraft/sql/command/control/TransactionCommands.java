package io.arrowraft.sql.command.control;

import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.SessionTransaction;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** Parses the statements that begin and end transactions and savepoints. */
final class TransactionCommands {
  private TransactionCommands() {}

  static SqlCommand parse(TokenCursor tokens, ClientSession session) {
    Consumer<StatementContext> action = action(tokens, session);
    tokens.expectEnd();
    return context -> {
      action.accept(context);
      return UpdateResult.NONE;
    };
  }

  private static Consumer<StatementContext> action(TokenCursor tokens, ClientSession session) {
    SessionTransaction transaction = session.transaction();
    if (tokens.accept("SAVEPOINT")) {
      String name = tokens.identifier();
      return context -> transaction.savepoint(name);
    }
    if (tokens.accept("RELEASE", "SAVEPOINT")) {
      String name = tokens.identifier();
      return context -> transaction.release(name);
    }
    if (tokens.accept("START", "TRANSACTION")) {
      return begin(tokens, session);
    }
    String verb = tokens.expectAny("BEGIN", "COMMIT", "ROLLBACK");
    tokens.acceptAny("WORK", "TRANSACTION");
    if (verb.equals("BEGIN")) {
      return begin(tokens, session);
    }
    if (verb.equals("ROLLBACK") && tokens.accept("TO")) {
      tokens.accept("SAVEPOINT");
      String name = tokens.identifier();
      return context -> transaction.rollbackTo(name);
    }
    return end(
        tokens, transaction, verb.equals("COMMIT") ? transaction::commit : transaction::rollback);
  }

  private static Consumer<StatementContext> begin(TokenCursor tokens, ClientSession session) {
    SessionTransaction transaction = session.transaction();
    Set<String> options = new HashSet<>();
    if (!tokens.atEnd()) {
      options.addAll(tokens.commaSeparated(() -> option(tokens)));
    }
    return context -> {
      session.tableLocks().unlockTables();
      transaction.begin();
      if (options.contains("ONLY") || options.contains("WRITE")) {
        transaction.setReadOnly(options.contains("ONLY"));
      }
      if (options.contains("SNAPSHOT")) {
        transaction.takeSnapshot(session.running());
      }
    };
  }

  /** Consumes an option of {@code START TRANSACTION} and returns its last word. */
  private static String option(TokenCursor tokens) {
    if (tokens.accept("WITH", "CONSISTENT", "SNAPSHOT")) {
      return "SNAPSHOT";
    }
    tokens.expect("READ");
    return tokens.expectAny("ONLY", "WRITE");
  }

  private static Consumer<StatementContext> end(
      TokenCursor tokens, SessionTransaction transaction, Runnable finish) {
    boolean chain = !tokens.accept("AND", "NO", "CHAIN") && tokens.accept("AND", "CHAIN");
    tokens.accept("NO", "RELEASE");
    return context -> {
      boolean readCommitted = transaction.isReadCommitted();
      boolean readOnly = transaction.isReadOnly();
      finish.run();
      if (chain) {
        transaction.setReadCommitted(readCommitted);
        transaction.setReadOnly(readOnly);
        transaction.begin();
      }
    };
  }
}

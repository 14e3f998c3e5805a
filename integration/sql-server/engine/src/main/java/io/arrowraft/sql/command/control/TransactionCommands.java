package io.arrowraft.sql.command.control;

import io.arrowraft.sql.parser.tree.command.TransactionStatement;
import io.arrowraft.sql.parser.tree.command.TransactionStatement.AccessMode;
import io.arrowraft.sql.parser.tree.command.TransactionStatement.Begin;
import io.arrowraft.sql.parser.tree.command.TransactionStatement.Commit;
import io.arrowraft.sql.parser.tree.command.TransactionStatement.CreateSavepoint;
import io.arrowraft.sql.parser.tree.command.TransactionStatement.ReleaseSavepoint;
import io.arrowraft.sql.parser.tree.command.TransactionStatement.Rollback;
import io.arrowraft.sql.parser.tree.command.TransactionStatement.RollbackToSavepoint;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.SessionTransaction;
import io.arrowraft.sql.session.SqlCommand;
import java.util.function.Consumer;

/** Creates the commands that begin and end a session's transactions and savepoints. */
public final class TransactionCommands implements TransactionStatement.Visitor<SqlCommand> {
  private final ClientSession session;

  public TransactionCommands(ClientSession session) {
    this.session = session;
  }

  @Override
  public SqlCommand visitBegin(Begin statement) {
    return SqlCommand.withoutResult(context -> begin(statement));
  }

  @Override
  public SqlCommand visitCommit(Commit statement) {
    return SqlCommand.withoutResult(context -> end(SessionTransaction::commit, statement.chain()));
  }

  @Override
  public SqlCommand visitRollback(Rollback statement) {
    return SqlCommand.withoutResult(
        context -> end(SessionTransaction::rollback, statement.chain()));
  }

  @Override
  public SqlCommand visitCreateSavepoint(CreateSavepoint statement) {
    return SqlCommand.withoutResult(context -> session.transaction().savepoint(statement.name()));
  }

  @Override
  public SqlCommand visitRollbackToSavepoint(RollbackToSavepoint statement) {
    return SqlCommand.withoutResult(context -> session.transaction().rollbackTo(statement.name()));
  }

  @Override
  public SqlCommand visitReleaseSavepoint(ReleaseSavepoint statement) {
    return SqlCommand.withoutResult(context -> session.transaction().release(statement.name()));
  }

  /** As in MySQL, {@code BEGIN} releases the locks of {@code LOCK TABLES}. */
  private void begin(Begin statement) {
    SessionTransaction transaction = session.transaction();
    session.tableLocks().unlockTables();
    transaction.begin();
    statement.accessMode().ifPresent(mode -> transaction.setReadOnly(mode == AccessMode.READ_ONLY));
    if (statement.consistentSnapshot()) {
      transaction.takeSnapshot(session.running());
    }
  }

  /**
   * {@code COMMIT AND CHAIN} begins a transaction with the same isolation level and access mode.
   */
  private void end(Consumer<SessionTransaction> commitOrRollback, boolean chain) {
    SessionTransaction transaction = session.transaction();
    boolean readCommitted = transaction.isReadCommitted();
    boolean readOnly = transaction.isReadOnly();
    commitOrRollback.accept(transaction);
    if (chain) {
      transaction.setReadCommitted(readCommitted);
      transaction.setReadOnly(readOnly);
      transaction.begin();
    }
  }
}

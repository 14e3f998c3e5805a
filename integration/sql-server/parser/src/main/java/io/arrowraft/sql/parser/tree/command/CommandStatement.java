package io.arrowraft.sql.parser.tree.command;

import io.arrowraft.sql.parser.tree.Statement;

/**
 * A statement that is not a query, DML or DDL, such as {@code COMMIT}, {@code SET} or {@code SHOW
 * TABLES}.
 */
public sealed interface CommandStatement extends Statement
    permits AccountStatement,
        BinlogStatement,
        DeallocateStatement,
        EmptyStatement,
        ExecuteStatement,
        ExplainStatement,
        KillStatement,
        LoadDataStatement,
        LockStatement,
        OpaqueStatement,
        PrepareStatement,
        SetStatement,
        ShowStatement,
        TableMaintenanceStatement,
        TransactionStatement,
        UseStatement {
  /** Calls the method of the visitor for this kind of command. */
  <R> R accept(Visitor<R> visitor);

  /** An operation that handles every kind of command. */
  interface Visitor<R> {
    R visitTransaction(TransactionStatement statement);

    R visitSet(SetStatement statement);

    R visitUse(UseStatement statement);

    R visitKill(KillStatement statement);

    R visitExplain(ExplainStatement statement);

    R visitShow(ShowStatement statement);

    R visitAccount(AccountStatement statement);

    R visitLock(LockStatement statement);

    R visitTableMaintenance(TableMaintenanceStatement statement);

    R visitBinlog(BinlogStatement statement);

    R visitPrepare(PrepareStatement statement);

    R visitExecute(ExecuteStatement statement);

    R visitDeallocate(DeallocateStatement statement);

    R visitLoadData(LoadDataStatement statement);

    R visitEmpty(EmptyStatement statement);

    R visitOpaque(OpaqueStatement statement);
  }
}

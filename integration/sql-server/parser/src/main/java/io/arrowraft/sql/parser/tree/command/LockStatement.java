package io.arrowraft.sql.parser.tree.command;

import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.List;

/** {@code LOCK}, {@code UNLOCK} or {@code FLUSH}, which can also lock tables. */
public sealed interface LockStatement extends CommandStatement {
  /** {@code LOCK TABLES orders WRITE, customers READ}. */
  record LockTables(List<TableLock> locks) implements LockStatement {
    public LockTables {
      locks = List.copyOf(locks);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitLockTables(this);
    }
  }

  /** {@code UNLOCK TABLES}. */
  record UnlockTables() implements LockStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitUnlockTables(this);
    }
  }

  /**
   * {@code FLUSH TABLES [orders] [WITH READ LOCK]}.
   *
   * @param tables empty for all tables
   */
  record FlushTables(List<QualifiedName> tables, boolean withReadLock) implements LockStatement {
    public FlushTables {
      tables = List.copyOf(tables);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitFlushTables(this);
    }
  }

  /** {@code FLUSH BINARY LOGS, STATUS}. */
  record FlushServerState(List<Target> targets) implements LockStatement {
    public FlushServerState {
      targets = List.copyOf(targets);
    }

    /** The object to flush. */
    public enum Target {
      LOGS,
      BINARY_LOGS,
      ENGINE_LOGS,
      ERROR_LOGS,
      GENERAL_LOGS,
      RELAY_LOGS,
      SLOW_LOGS,
      STATUS,
      OPTIMIZER_COSTS,
      USER_RESOURCES
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitFlushServerState(this);
    }
  }

  /** A table to lock. Its alias is not retained. */
  record TableLock(QualifiedName table, Mode mode) {
    /** Whether the session may write the table. */
    public enum Mode {
      READ,
      WRITE
    }
  }

  @Override
  default <R> R accept(CommandStatement.Visitor<R> visitor) {
    return visitor.visitLock(this);
  }

  /** Calls the method of the visitor for this kind of lock statement. */
  <R> R accept(Visitor<R> visitor);

  /** An operation that handles every kind of lock statement. */
  interface Visitor<R> {
    R visitLockTables(LockTables statement);

    R visitUnlockTables(UnlockTables statement);

    R visitFlushTables(FlushTables statement);

    R visitFlushServerState(FlushServerState statement);
  }
}

package io.arrowraft.sql.parser.tree.command;

import java.util.Optional;

/** A statement that begins or ends a transaction, or acts on one of its savepoints. */
public sealed interface TransactionStatement extends CommandStatement {
  /** {@code BEGIN}, or {@code START TRANSACTION READ ONLY, WITH CONSISTENT SNAPSHOT}. */
  record Begin(Optional<AccessMode> accessMode, boolean consistentSnapshot)
      implements TransactionStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitBegin(this);
    }
  }

  /** {@code COMMIT [AND CHAIN]}. */
  record Commit(boolean chain) implements TransactionStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitCommit(this);
    }
  }

  /** {@code ROLLBACK [AND CHAIN]}. */
  record Rollback(boolean chain) implements TransactionStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitRollback(this);
    }
  }

  /** {@code SAVEPOINT name}. */
  record CreateSavepoint(String name) implements TransactionStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitCreateSavepoint(this);
    }
  }

  /** {@code ROLLBACK TO SAVEPOINT name}. */
  record RollbackToSavepoint(String name) implements TransactionStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitRollbackToSavepoint(this);
    }
  }

  /** {@code RELEASE SAVEPOINT name}. */
  record ReleaseSavepoint(String name) implements TransactionStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitReleaseSavepoint(this);
    }
  }

  /** Whether a transaction may write. */
  enum AccessMode {
    READ_ONLY,
    READ_WRITE
  }

  @Override
  default <R> R accept(CommandStatement.Visitor<R> visitor) {
    return visitor.visitTransaction(this);
  }

  /** Calls the method of the visitor for this kind of transaction statement. */
  <R> R accept(Visitor<R> visitor);

  /** An operation that handles every kind of transaction statement. */
  interface Visitor<R> {
    R visitBegin(Begin statement);

    R visitCommit(Commit statement);

    R visitRollback(Rollback statement);

    R visitCreateSavepoint(CreateSavepoint statement);

    R visitRollbackToSavepoint(RollbackToSavepoint statement);

    R visitReleaseSavepoint(ReleaseSavepoint statement);
  }
}

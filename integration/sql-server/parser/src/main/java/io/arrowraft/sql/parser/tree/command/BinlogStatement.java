package io.arrowraft.sql.parser.tree.command;

/** A statement that administers the binlog. */
public sealed interface BinlogStatement extends CommandStatement {
  /** {@code ALTER DATABASE shop BINLOG = ON WITH DATA}, an extension of MySQL's syntax. */
  record SetMode(String database, Mode mode) implements BinlogStatement {
    /** Whether changes are logged, and whether the existing rows are logged first. */
    public enum Mode {
      OFF,
      ON,
      ON_WITH_DATA
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitSetMode(this);
    }
  }

  /** {@code PURGE BINARY LOGS TO 'binlog.000007'}. */
  record PurgeToFile(String firstRetainedFile) implements BinlogStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitPurgeToFile(this);
    }
  }

  /** {@code PURGE BINARY LOGS BEFORE NOW() - INTERVAL 1 DAY}. */
  record PurgeBeforeTime(EmbeddedExpression time) implements BinlogStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitPurgeBeforeTime(this);
    }
  }

  @Override
  default <R> R accept(CommandStatement.Visitor<R> visitor) {
    return visitor.visitBinlog(this);
  }

  /** Calls the method of the visitor for this kind of binlog statement. */
  <R> R accept(Visitor<R> visitor);

  /** An operation that handles every kind of binlog statement. */
  interface Visitor<R> {
    R visitSetMode(SetMode statement);

    R visitPurgeToFile(PurgeToFile statement);

    R visitPurgeBeforeTime(PurgeBeforeTime statement);
  }
}

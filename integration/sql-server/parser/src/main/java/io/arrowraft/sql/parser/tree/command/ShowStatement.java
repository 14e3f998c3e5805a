package io.arrowraft.sql.parser.tree.command;

import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A {@code SHOW} or {@code DESCRIBE} statement. For {@code SHOW GRANTS} and {@code SHOW USERS}, see
 * {@link AccountStatement}.
 */
public sealed interface ShowStatement extends CommandStatement {
  /** Lists objects of the whole server: {@code SHOW VARIABLES LIKE 'sql%'}. */
  record ServerObjects(Kind kind, Optional<Filter> filter) implements ShowStatement {
    /** The kind of object to list. */
    public enum Kind {
      DATABASES,
      SESSION_VARIABLES,
      GLOBAL_VARIABLES,
      STATUS,
      PLUGINS,
      ENGINES,
      COLLATIONS,
      CHARACTER_SETS,
      FUNCTIONS,
      PROCEDURES
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitServerObjects(this);
    }
  }

  /**
   * Lists objects of a database: {@code SHOW TABLES FROM shop}.
   *
   * @param database empty for the current database
   */
  record DatabaseObjects(Kind kind, Optional<String> database, Optional<Filter> filter)
      implements ShowStatement {
    /** The kind of object to list. */
    public enum Kind {
      TABLES,
      FULL_TABLES,
      OPEN_TABLES,
      TABLE_STATUS,
      VIEWS,
      TRIGGERS,
      EVENTS
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitDatabaseObjects(this);
    }
  }

  /** Lists parts of a table: {@code SHOW COLUMNS FROM orders}. */
  record TableObjects(Kind kind, QualifiedName table, Optional<Filter> filter)
      implements ShowStatement {
    /** The kind of object to list. */
    public enum Kind {
      COLUMNS,
      FULL_COLUMNS,
      INDEXES
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitTableObjects(this);
    }
  }

  /** A statement without clauses, such as {@code SHOW BINARY LOGS}. */
  record Report(Kind kind) implements ShowStatement {
    /** The kind of report. */
    public enum Kind {
      PROCESSLIST,
      FULL_PROCESSLIST,
      PRIVILEGES,
      PROFILES,
      BINARY_LOG_STATUS,
      BINARY_LOGS,
      BINLOG_STATUS,
      REPLICAS,
      REPLICA_STATUS;

      /** Returns the words after {@code SHOW}. */
      public String words() {
        return name().replace('_', ' ');
      }
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitReport(this);
    }
  }

  /** {@code SHOW CREATE TABLE orders}, which also accepts a view. */
  record TableDefinition(QualifiedName table) implements ShowStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitTableDefinition(this);
    }
  }

  /** {@code SHOW CREATE VIEW recent_orders}. */
  record ViewDefinition(QualifiedName view) implements ShowStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitViewDefinition(this);
    }
  }

  /** {@code SHOW CREATE DATABASE [IF NOT EXISTS] shop}. */
  record DatabaseDefinition(String database, boolean ifNotExists) implements ShowStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitDatabaseDefinition(this);
    }
  }

  /** {@code SHOW TBLPROPERTIES orders [('key')]}. */
  record TableProperties(QualifiedName table, Optional<String> key) implements ShowStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitTableProperties(this);
    }
  }

  /** {@code DESCRIBE orders ['price%']}. */
  record DescribeTable(QualifiedName table, Optional<String> columnPattern)
      implements ShowStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitDescribeTable(this);
    }
  }

  /** {@code DESCRIBE DATABASE shop}. */
  record DescribeDatabase(String database) implements ShowStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitDescribeDatabase(this);
    }
  }

  /** {@code SHOW WARNINGS LIMIT 2, 10} or {@code SHOW ERRORS}. */
  record Conditions(Severity minimum, long offset, OptionalLong limit) implements ShowStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitConditions(this);
    }
  }

  /** {@code SHOW COUNT(*) WARNINGS} or {@code SHOW COUNT(*) ERRORS}. */
  record ConditionCount(Severity minimum) implements ShowStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitConditionCount(this);
    }
  }

  /** The severity of a condition. {@code SHOW WARNINGS} includes the errors. */
  enum Severity {
    WARNING,
    ERROR
  }

  /** The last clause of a statement that lists objects. */
  sealed interface Filter {
    /** {@code LIKE 'order%'}, which tests the name of each object. */
    record Like(String pattern) implements Filter {}

    /** {@code WHERE Engine = 'InnoDB'}, which refers to the columns of the result. */
    record Where(EmbeddedExpression condition) implements Filter {}
  }

  @Override
  default <R> R accept(CommandStatement.Visitor<R> visitor) {
    return visitor.visitShow(this);
  }

  /** Calls the method of the visitor for this kind of {@code SHOW} statement. */
  <R> R accept(Visitor<R> visitor);

  /** An operation that handles every kind of {@code SHOW} statement. */
  interface Visitor<R> {
    R visitServerObjects(ServerObjects statement);

    R visitDatabaseObjects(DatabaseObjects statement);

    R visitTableObjects(TableObjects statement);

    R visitReport(Report statement);

    R visitTableDefinition(TableDefinition statement);

    R visitViewDefinition(ViewDefinition statement);

    R visitDatabaseDefinition(DatabaseDefinition statement);

    R visitTableProperties(TableProperties statement);

    R visitDescribeTable(DescribeTable statement);

    R visitDescribeDatabase(DescribeDatabase statement);

    R visitConditions(Conditions statement);

    R visitConditionCount(ConditionCount statement);
  }
}

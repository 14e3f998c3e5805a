package io.arrowraft.sql.parser.tree.command;

import java.util.Optional;

/** One of the assignments of a {@link SetStatement}. */
public sealed interface SetItem {
  /**
   * {@code SET @total = 1 + 2}.
   *
   * @param name the name without its prefix
   */
  record UserVariable(String name, EmbeddedExpression value) implements SetItem {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitUserVariable(this);
    }
  }

  /**
   * {@code SET SESSION autocommit = ON} or {@code SET @@autocommit = 1}. {@code SET TIME ZONE}
   * assigns {@code time_zone}.
   */
  record ServerVariable(Scope scope, String name, Value value) implements SetItem {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitServerVariable(this);
    }
  }

  /**
   * {@code SET NAMES utf8mb4 COLLATE utf8mb4_bin}.
   *
   * @param characterSet empty for {@code DEFAULT}
   * @param collation empty for the default of the character set
   */
  record Names(Optional<String> characterSet, Optional<String> collation) implements SetItem {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitNames(this);
    }
  }

  /**
   * {@code SET CHARACTER SET latin1}.
   *
   * @param name empty for {@code DEFAULT}
   */
  record CharacterSet(Optional<String> name) implements SetItem {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitCharacterSet(this);
    }
  }

  /**
   * {@code SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED}.
   *
   * @param scope empty if only the next transaction is affected
   */
  record TransactionIsolation(Optional<Scope> scope, IsolationLevel level) implements SetItem {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitTransactionIsolation(this);
    }
  }

  /**
   * {@code SET SESSION TRANSACTION READ ONLY}.
   *
   * @param scope empty if only the next transaction is affected
   */
  record TransactionAccess(Optional<Scope> scope, TransactionStatement.AccessMode mode)
      implements SetItem {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitTransactionAccess(this);
    }
  }

  /** Where an assignment applies. {@code LOCAL} is a synonym of {@code SESSION}. */
  enum Scope {
    SESSION,
    GLOBAL,
    PERSIST,
    PERSIST_ONLY
  }

  /** The isolation levels of standard SQL. */
  enum IsolationLevel {
    READ_UNCOMMITTED,
    READ_COMMITTED,
    REPEATABLE_READ,
    SERIALIZABLE
  }

  /** The value for a system variable. */
  sealed interface Value {
    /** The keyword {@code DEFAULT}. */
    record Default() implements Value {}

    /** A single word that stands for itself, as in {@code SET autocommit = ON}. */
    record Word(String text) implements Value {}

    /** Any other value, such as {@code CONCAT(@@sql_mode, ',ANSI')}. */
    record Computed(EmbeddedExpression expression) implements Value {}
  }

  /** Calls the method of the visitor for this kind of assignment. */
  <R> R accept(Visitor<R> visitor);

  /** An operation that handles every kind of assignment. */
  interface Visitor<R> {
    R visitUserVariable(UserVariable item);

    R visitServerVariable(ServerVariable item);

    R visitNames(Names item);

    R visitCharacterSet(CharacterSet item);

    R visitTransactionIsolation(TransactionIsolation item);

    R visitTransactionAccess(TransactionAccess item);
  }
}

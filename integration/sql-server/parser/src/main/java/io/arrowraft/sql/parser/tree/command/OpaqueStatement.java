package io.arrowraft.sql.parser.tree.command;

/**
 * A statement that is recognized by its first words, such as {@code XA START 'x'}. Its clauses are
 * neither checked nor retained.
 */
public record OpaqueStatement(Kind kind) implements CommandStatement {

  /** The statement's name. Unless a comment shows otherwise, the statement starts with it. */
  public enum Kind {
    ALTER_RESOURCE_GROUP,
    BINLOG,
    CACHE_INDEX,
    CHANGE_REPLICATION_FILTER,
    CHANGE_REPLICATION_SOURCE,
    CHECKSUM_TABLE,
    CLONE,
    CREATE_RESOURCE_GROUP,
    CREATE_ROLE,
    /** Also {@code DESCRIBE TABLE FORMATTED orders} and similar forms. */
    DESCRIBE_EXTENDED,
    DROP_RESOURCE_GROUP,
    DROP_ROLE,
    EXPLAIN_FOR_CONNECTION,
    /** Also with {@code ANALYZE} or {@code DESCRIBE}. */
    EXPLAIN_JSON("EXPLAIN FORMAT = JSON"),
    /** {@code FLUSH TABLES orders FOR EXPORT}. */
    FLUSH_TABLES_FOR_EXPORT,
    GET_CURRENT_DIAGNOSTICS,
    GET_DIAGNOSTICS,
    GET_STACKED_DIAGNOSTICS,
    GRANT_PROXY,
    /** {@code GRANT auditor TO ann}. */
    GRANT_ROLE,
    /** {@code GRANT EXECUTE ON PROCEDURE p TO ann}. */
    GRANT_ON_ROUTINE,
    HANDLER,
    HELP,
    IMPORT_TABLE,
    INSTALL_COMPONENT,
    INSTALL_PLUGIN,
    LOAD_INDEX,
    LOAD_XML,
    LOCK_INSTANCE,
    RENAME_USER,
    RESET_BINARY_LOGS,
    RESET_PERSIST,
    RESET_REPLICA,
    RESIGNAL,
    RESTART,
    REVOKE_PROXY,
    /** {@code REVOKE auditor FROM ann}. */
    REVOKE_ROLE,
    /** {@code REVOKE EXECUTE ON PROCEDURE p FROM ann}. */
    REVOKE_ON_ROUTINE,
    SET_DEFAULT_ROLE,
    SET_RESOURCE_GROUP,
    SET_ROLE,
    SHOW_BINLOG_EVENTS,
    SHOW_CREATE_EVENT,
    SHOW_CREATE_FUNCTION,
    SHOW_CREATE_PROCEDURE,
    SHOW_CREATE_TRIGGER,
    SHOW_CREATE_USER,
    SHOW_ENGINE,
    SHOW_FUNCTION_CODE,
    SHOW_PROCEDURE_CODE,
    SHOW_PROFILE,
    SHOW_RELAYLOG_EVENTS,
    SHUTDOWN,
    SIGNAL,
    START_GROUP_REPLICATION("START GROUP_REPLICATION"),
    START_REPLICA,
    STOP_GROUP_REPLICATION("STOP GROUP_REPLICATION"),
    STOP_REPLICA,
    UNINSTALL_COMPONENT,
    UNINSTALL_PLUGIN,
    UNLOCK_INSTANCE,
    XA;

    private final String words;

    Kind() {
      this.words = name().replace('_', ' ');
    }

    Kind(String words) {
      this.words = words;
    }

    /** Returns the name in SQL, such as {@code START REPLICA}. */
    public String words() {
      return words;
    }
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitOpaque(this);
  }
}

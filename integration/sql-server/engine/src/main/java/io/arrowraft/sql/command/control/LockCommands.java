package io.arrowraft.sql.command.control;

import io.arrowraft.sql.catalog.metadata.CatalogReader;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableName;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Parses {@code LOCK}, {@code UNLOCK} and {@code FLUSH}. The cursor is after the first word. */
record LockCommands(TokenCursor tokens, ClientSession session) {
  private record Request(List<String> table, boolean write) {}

  SqlCommand lock() {
    if (tokens.at("INSTANCE")) {
      throw SqlError.UNSUPPORTED.exception(
          "LOCK INSTANCE is not supported. Use FLUSH TABLES WITH READ LOCK, whose snapshot includes the schemas.");
    }
    tokens.expectAny("TABLE", "TABLES");
    List<Request> requests = tokens.commaSeparated(this::request);
    return afterCommit(context -> lock(requests, context));
  }

  private Request request() {
    List<String> table = tokens.qualifiedName();
    if (tokens.accept("AS")
        || !(tokens.at("READ") || tokens.at("WRITE") || tokens.at("LOW_PRIORITY"))) {
      tokens.identifier();
    }
    tokens.accept("LOW_PRIORITY");
    boolean write = tokens.expectAny("READ", "WRITE").equals("WRITE");
    tokens.accept("LOCAL");
    return new Request(table, write);
  }

  private void lock(List<Request> requests, StatementContext context) {
    session.tableLocks().unlockTables();
    CatalogReader catalog = new CatalogReader(context);
    Map<TableName, Boolean> tables = new TreeMap<>();
    // One write lock makes the locks of all listed tables delay other writers.
    boolean exclusive = requests.stream().anyMatch(Request::write);
    for (Request request : requests) {
      TableName name = catalog.resolve(request.table());
      if (name.isTemporary()) {
        continue;
      }
      session.user().require(Privilege.SELECT, name.namespace(), name.name());
      if (exclusive && !session.user().has(Privilege.INSERT, name.namespace(), name.name())) {
        session.user().require(Privilege.UPDATE, name.namespace(), name.name());
      }
      if (catalog.table(name).isEmpty() && catalog.view(name).isEmpty()) {
        throw SqlError.UNKNOWN_TABLE.exception("Table '%s' doesn't exist", name);
      }
      tables.merge(name, request.write(), Boolean::logicalOr);
    }
    if (!tables.isEmpty()) {
      session.tableLocks().lock(tables);
    }
  }

  SqlCommand unlock() {
    tokens.expectAny("TABLE", "TABLES");
    tokens.expectEnd();
    return context -> {
      session.tableLocks().unlock();
      return UpdateResult.NONE;
    };
  }

  /**
   * Only the read lock has an effect: there are no such caches, and the binlog rotates by itself.
   */
  SqlCommand flush() {
    tokens.acceptAny("NO_WRITE_TO_BINLOG", "LOCAL");
    if (tokens.acceptAny("TABLE", "TABLES").isEmpty()) {
      tokens.commaSeparated(this::flushOption);
      return afterCommit(context -> requireAdmin());
    }
    List<Request> requests =
        tokens.atEnd() || tokens.at("WITH")
            ? List.of()
            : tokens.commaSeparated(() -> new Request(tokens.qualifiedName(), false));
    boolean locks = tokens.accept("WITH", "READ", "LOCK");
    return afterCommit(
        context -> {
          // These locks block no other session, and consumers of the binlog need them.
          if (!session.user().has(Privilege.REPLICATION_CLIENT, null, null)) {
            requireAdmin();
          }
          if (locks && requests.isEmpty()) {
            session.tableLocks().lockGlobally();
          } else if (locks) {
            lock(requests, context);
          }
        });
  }

  private String flushOption() {
    return tokens.acceptAny("BINARY", "ENGINE", "ERROR", "GENERAL", "RELAY", "SLOW").isEmpty()
        ? tokens.expectAny("LOGS", "STATUS", "OPTIMIZER_COSTS", "USER_RESOURCES")
        : tokens.expectAny("LOGS");
  }

  private void requireAdmin() {
    session.user().require(Privilege.ADMIN, null, null);
  }

  /** Unlike DDL, these statements are allowed in a session that cannot write. */
  private SqlCommand afterCommit(Consumer<StatementContext> action) {
    tokens.expectEnd();
    return context -> {
      session.transaction().commit();
      action.accept(context);
      return UpdateResult.NONE;
    };
  }
}

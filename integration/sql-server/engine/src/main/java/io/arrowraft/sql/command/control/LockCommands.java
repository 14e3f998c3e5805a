package io.arrowraft.sql.command.control;

import io.arrowraft.sql.catalog.metadata.CatalogReader;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.tree.command.LockStatement;
import io.arrowraft.sql.parser.tree.command.LockStatement.TableLock;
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

/** Creates the commands for {@code LOCK}, {@code UNLOCK} and {@code FLUSH}. */
public final class LockCommands implements LockStatement.Visitor<SqlCommand> {
  private final ClientSession session;

  public LockCommands(ClientSession session) {
    this.session = session;
  }

  @Override
  public SqlCommand visitLockTables(LockStatement.LockTables statement) {
    return afterCommit(context -> lock(statement.locks(), context));
  }

  @Override
  public SqlCommand visitUnlockTables(LockStatement.UnlockTables statement) {
    return SqlCommand.withoutResult(context -> session.tableLocks().unlock());
  }

  @Override
  public SqlCommand visitFlushTables(LockStatement.FlushTables statement) {
    return afterCommit(context -> flushTables(statement, context));
  }

  /**
   * {@code FLUSH LOGS} has no effect: there are no such caches, and the binlog rotates by itself.
   */
  @Override
  public SqlCommand visitFlushServerState(LockStatement.FlushServerState statement) {
    return afterCommit(context -> requireAdmin());
  }

  /** Only {@code WITH READ LOCK} has an effect. */
  private void flushTables(LockStatement.FlushTables statement, StatementContext context) {
    // These locks block no other session, and consumers of the binlog need them.
    if (!session.user().has(Privilege.REPLICATION_CLIENT, null, null)) {
      requireAdmin();
    }
    if (!statement.withReadLock()) {
      return;
    }
    if (statement.tables().isEmpty()) {
      session.tableLocks().lockGlobally();
    } else {
      lock(
          statement.tables().stream()
              .map(table -> new TableLock(table, TableLock.Mode.READ))
              .toList(),
          context);
    }
  }

  private void lock(List<TableLock> requests, StatementContext context) {
    session.tableLocks().unlockTables();
    CatalogReader catalog = new CatalogReader(context);
    Map<TableName, Boolean> tables = new TreeMap<>();
    // One write lock makes the locks of all listed tables delay other writers.
    boolean exclusive = requests.stream().anyMatch(LockCommands::isWrite);
    for (TableLock request : requests) {
      TableName name = catalog.resolve(request.table().parts());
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
      tables.merge(name, isWrite(request), Boolean::logicalOr);
    }
    if (!tables.isEmpty()) {
      session.tableLocks().lock(tables);
    }
  }

  private static boolean isWrite(TableLock request) {
    return request.mode() == TableLock.Mode.WRITE;
  }

  private void requireAdmin() {
    session.user().require(Privilege.ADMIN, null, null);
  }

  /** Unlike DDL, these statements are allowed in a session that cannot write. */
  private SqlCommand afterCommit(Consumer<StatementContext> action) {
    return context -> {
      session.transaction().commit();
      action.accept(context);
      return UpdateResult.NONE;
    };
  }
}

package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.command.CommandStatement;
import io.arrowraft.sql.parser.tree.command.LockStatement;
import io.arrowraft.sql.parser.tree.command.LockStatement.FlushServerState;
import io.arrowraft.sql.parser.tree.command.LockStatement.TableLock;
import io.arrowraft.sql.parser.tree.command.OpaqueStatement;
import java.util.List;

/** Parses {@code LOCK}, {@code UNLOCK} and {@code FLUSH}, after their first word. */
final class LockParser {

  private LockParser() {}

  static LockStatement lock(TokenCursor in) {
    in.expectAny("TABLE", "TABLES");
    return new LockStatement.LockTables(in.commaSeparated(() -> tableLock(in)));
  }

  static LockStatement unlock(TokenCursor in) {
    in.expectAny("TABLE", "TABLES");
    return new LockStatement.UnlockTables();
  }

  static CommandStatement flush(TokenCursor in) {
    in.acceptAny("NO_WRITE_TO_BINLOG", "LOCAL");
    if (in.acceptAny("TABLE", "TABLES").isEmpty()) {
      return new FlushServerState(in.commaSeparated(() -> flushTarget(in)));
    }
    List<QualifiedName> tables =
        in.atEnd() || in.at("WITH")
            ? List.of()
            : in.commaSeparated(() -> CommandParts.tableName(in));
    if (in.accept("FOR", "EXPORT")) {
      return new OpaqueStatement(OpaqueStatement.Kind.FLUSH_TABLES_FOR_EXPORT);
    }
    return new LockStatement.FlushTables(tables, in.accept("WITH", "READ", "LOCK"));
  }

  /** Parses {@code orders [[AS] o] READ [LOCAL]} or {@code orders [LOW_PRIORITY] WRITE}. */
  private static TableLock tableLock(TokenCursor in) {
    QualifiedName table = CommandParts.tableName(in);
    boolean hasAlias =
        in.accept("AS") || !(in.at("READ") || in.at("WRITE") || in.at("LOW_PRIORITY"));
    if (hasAlias) {
      in.identifier();
    }
    in.accept("LOW_PRIORITY");
    TableLock.Mode mode = TableLock.Mode.valueOf(in.expectAny("READ", "WRITE"));
    in.accept("LOCAL");
    return new TableLock(table, mode);
  }

  private static FlushServerState.Target flushTarget(TokenCursor in) {
    if (in.at("OPTIMIZER_COSTS") || in.at("USER_RESOURCES")) {
      return FlushServerState.Target.valueOf(in.next().keyword());
    }
    return CommandParts.acceptConstant(in, FlushServerState.Target.values())
        .orElseThrow(() -> in.error("expected what to flush, such as TABLES or LOGS"));
  }
}

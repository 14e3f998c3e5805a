package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.command.BinlogStatement;
import io.arrowraft.sql.parser.tree.command.BinlogStatement.SetMode;
import io.arrowraft.sql.parser.tree.command.TableMaintenanceStatement;
import io.arrowraft.sql.parser.tree.command.TableMaintenanceStatement.Operation;
import java.util.List;

/** Parses the statements that maintain tables and the binlog, after their first words. */
final class AdministrationParser {

  private AdministrationParser() {}

  static TableMaintenanceStatement check(TokenCursor in) {
    return maintenance(in, Operation.CHECK);
  }

  static TableMaintenanceStatement optimize(TokenCursor in) {
    return maintenance(in, Operation.OPTIMIZE);
  }

  static TableMaintenanceStatement repair(TokenCursor in) {
    return maintenance(in, Operation.REPAIR);
  }

  private static TableMaintenanceStatement maintenance(TokenCursor in, Operation operation) {
    in.acceptAny("NO_WRITE_TO_BINLOG", "LOCAL");
    in.expectAny("TABLE", "TABLES");
    List<QualifiedName> tables = in.commaSeparated(() -> CommandParts.tableName(in));
    while (!in.atEnd()) {
      in.accept("FOR");
      in.expectAny("UPGRADE", "QUICK", "FAST", "MEDIUM", "EXTENDED", "CHANGED", "USE_FRM");
    }
    return new TableMaintenanceStatement(operation, tables);
  }

  /** Parses {@code shop BINLOG = ON [WITH DATA]} or {@code shop BINLOG = OFF}. */
  static BinlogStatement binlogMode(TokenCursor in) {
    String database = in.identifier();
    in.expect("BINLOG");
    in.accept("=");
    SetMode.Mode mode =
        in.accept("ON", "WITH", "DATA")
            ? SetMode.Mode.ON_WITH_DATA
            : SetMode.Mode.valueOf(in.expectAny("ON", "OFF"));
    return new SetMode(database, mode);
  }

  static BinlogStatement purge(TokenCursor in) {
    return in.expectAny("TO", "BEFORE").equals("TO")
        ? new BinlogStatement.PurgeToFile(in.string())
        : new BinlogStatement.PurgeBeforeTime(CommandParts.expression(in));
  }
}

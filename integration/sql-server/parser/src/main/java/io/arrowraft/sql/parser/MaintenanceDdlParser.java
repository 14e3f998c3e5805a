package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.QueryText;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.ddl.AnalyzeTables;
import io.arrowraft.sql.parser.tree.ddl.CallProcedure;
import io.arrowraft.sql.parser.tree.ddl.DdlStatement;
import io.arrowraft.sql.parser.tree.ddl.PartitionCommand;
import io.arrowraft.sql.parser.tree.ddl.TruncateTable;
import java.util.List;
import java.util.Optional;

/**
 * Parses {@code TRUNCATE}, {@code ANALYZE}, {@code CALL} and the {@link PartitionCommand}s. Each
 * method starts after the verb.
 */
final class MaintenanceDdlParser {
  private final DdlReader reader;
  private final TokenCursor in;

  MaintenanceDdlParser(DdlReader reader) {
    this.reader = reader;
    this.in = reader.cursor();
  }

  DdlStatement truncate() {
    in.accept("TABLE");
    QualifiedName table = reader.lockedTable();
    return in.at("PARTITION")
        ? new PartitionCommand(PartitionCommand.Kind.TRUNCATE, table, List.of(selector()))
        : new TruncateTable(table);
  }

  PartitionCommand showPartitions() {
    in.expect("PARTITIONS");
    return new PartitionCommand(
        PartitionCommand.Kind.SHOW, reader.name(), in.atEnd() ? List.of() : List.of(selector()));
  }

  /** Parses the rest of {@code ALTER TABLE table}. */
  PartitionCommand dropPartitions(QualifiedName table) {
    in.expect("DROP");
    return new PartitionCommand(
        PartitionCommand.Kind.DROP, table, in.commaSeparated(this::selector));
  }

  private PartitionCommand.Selector selector() {
    in.expect("PARTITION");
    return new PartitionCommand.Selector(reader.list(this::columnValue));
  }

  private PartitionCommand.ColumnValue columnValue() {
    String column = in.identifier();
    in.expect("=");
    // The value is converted to the type of the column, so the type of a literal is redundant.
    in.acceptAny("DATE", "TIMESTAMP", "TIMESTAMP_NTZ");
    return new PartitionCommand.ColumnValue(
        column, in.accept("NULL") ? Optional.empty() : Optional.of(reader.constant()));
  }

  AnalyzeTables analyze() {
    in.acceptAny("NO_WRITE_TO_BINLOG", "LOCAL");
    in.expectAny("TABLE", "TABLES");
    List<QualifiedName> names = in.commaSeparated(reader::name);
    boolean computeStatistics = in.accept("COMPUTE", "STATISTICS");
    AnalyzeTables.Target target = analyzeTarget();
    List<String> columns =
        switch (target) {
          case LISTED_COLUMNS, HISTOGRAMS -> in.commaSeparated(in::identifier);
          case DEFAULT_COLUMNS, ALL_COLUMNS, NO_SCAN -> List.of();
        };
    if (target == AnalyzeTables.Target.HISTOGRAMS) {
      in.rest(); // WITH 16 BUCKETS
    }
    return new AnalyzeTables(names, computeStatistics, target, columns);
  }

  private AnalyzeTables.Target analyzeTarget() {
    if (in.accept("NOSCAN")) {
      return AnalyzeTables.Target.NO_SCAN;
    } else if (in.accept("FOR", "ALL", "COLUMNS")) {
      return AnalyzeTables.Target.ALL_COLUMNS;
    } else if (in.accept("FOR", "COLUMNS")) {
      return AnalyzeTables.Target.LISTED_COLUMNS;
    } else if (in.accept("UPDATE", "HISTOGRAM", "ON") || in.accept("DROP", "HISTOGRAM", "ON")) {
      return AnalyzeTables.Target.HISTOGRAMS;
    }
    return AnalyzeTables.Target.DEFAULT_COLUMNS;
  }

  CallProcedure call() {
    QualifiedName name = reader.name();
    return new CallProcedure(
        name, in.atEnd() || in.accept("(", ")") ? List.of() : reader.list(this::argument));
  }

  private CallProcedure.Argument argument() {
    Optional<String> name = Optional.empty();
    if (in.peek(1).is("=>")) {
      name = Optional.of(in.identifier());
      in.expect("=>");
    }
    int start = in.position();
    Optional<String> leadingConstant = reader.acceptConstant();
    boolean isConstant = in.until(",").isEmpty();
    if (in.position() == start) {
      throw in.error("expected an argument");
    }
    return new CallProcedure.Argument(
        name,
        new QueryText(reader.textFrom(start)).standardForm(),
        isConstant ? leadingConstant : Optional.empty());
  }
}

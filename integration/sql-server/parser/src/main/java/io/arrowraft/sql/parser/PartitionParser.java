package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.ddl.AlterAction.ChangePartitions;
import io.arrowraft.sql.parser.tree.ddl.AlterAction.ChangePartitions.Operation;
import io.arrowraft.sql.parser.tree.ddl.PartitionScheme;
import java.util.List;
import java.util.Optional;

/**
 * Parses MySQL's {@code PARTITION BY}, and the actions of {@code ALTER TABLE} on its partitions.
 */
final class PartitionParser {
  private final DdlReader reader;
  private final TokenCursor in;

  PartitionParser(DdlReader reader) {
    this.reader = reader;
    this.in = reader.cursor();
  }

  PartitionScheme scheme() {
    in.expect("PARTITION", "BY");
    PartitionScheme.Method method = method();
    skipCount("PARTITIONS");
    if (in.accept("SUBPARTITION", "BY")) {
      method();
      skipCount("SUBPARTITIONS");
    }
    return new PartitionScheme(method, partitions());
  }

  /** Parses {@code LINEAR KEY ALGORITHM = 2 (a)} or {@code RANGE COLUMNS (a, b)}. */
  private PartitionScheme.Method method() {
    in.accept("LINEAR");
    PartitionScheme.Method method = reader.expectOneOf(PartitionScheme.Method.class);
    if (in.accept("ALGORITHM", "=")) {
      reader.unsignedInteger();
    }
    in.acceptAny("COLUMNS", "FIELDS");
    in.parenthesized();
    return method;
  }

  private void skipCount(String keyword) {
    if (in.accept(keyword)) {
      reader.unsignedInteger();
    }
  }

  private List<PartitionScheme.Partition> partitions() {
    return in.at("(", "PARTITION") ? reader.list(this::partition) : List.of();
  }

  private PartitionScheme.Partition partition() {
    in.expect("PARTITION");
    PartitionScheme.Partition partition =
        new PartitionScheme.Partition(
            in.identifier(), reader.acceptOneOf(PartitionScheme.Bound.class));
    in.until(",");
    return partition;
  }

  ChangePartitions action() {
    if (reader.acceptOfMariaDb("CONVERT", "TABLE")) {
      QualifiedName table = reader.name();
      in.expect("TO");
      return new ChangePartitions(
          Operation.CONVERT, List.of(), List.of(partition()), Optional.of(table));
    }
    Operation operation = reader.expectOneOf(Operation.class);
    in.expect("PARTITION");
    reader.acceptOfMariaDb("IF", "NOT", "EXISTS");
    in.acceptAny("NO_WRITE_TO_BINLOG", "LOCAL");
    boolean hasNames = operation != Operation.ADD && !in.accept("ALL") && in.peek().isName();
    List<String> names = hasNames ? in.commaSeparated(in::identifier) : List.of();
    List<PartitionScheme.Partition> added =
        in.accept("INTO") ? reader.list(this::partition) : partitions();
    Optional<QualifiedName> otherTable =
        in.accept("WITH", "TABLE") || reader.acceptOfMariaDb("TO", "TABLE")
            ? Optional.of(reader.name())
            : Optional.empty();
    // A count, or a modifier such as WITHOUT VALIDATION.
    in.until(",");
    return new ChangePartitions(operation, names, added, otherTable);
  }
}

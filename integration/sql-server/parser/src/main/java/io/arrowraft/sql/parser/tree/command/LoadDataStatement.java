package io.arrowraft.sql.parser.tree.command;

import io.arrowraft.sql.parser.text.LiteralValue;
import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.List;
import java.util.Optional;

/**
 * {@code LOAD DATA LOCAL INFILE 'orders.tsv' INTO TABLE orders (id, @cents) SET price = @cents /
 * 100}.
 *
 * @param targets what receives each field of a line; empty for all columns
 */
public record LoadDataStatement(
    InputFile file,
    OnDuplicate onDuplicate,
    QualifiedName table,
    List<Target> targets,
    List<Assignment> assignments)
    implements CommandStatement {
  public LoadDataStatement {
    targets = List.copyOf(targets);
    assignments = List.copyOf(assignments);
  }

  /**
   * The file and its format.
   *
   * @param local whether the file is located on the client's machine
   * @param ignoredLines the number in {@code IGNORE 1 LINES}
   */
  public record InputFile(
      String path,
      boolean local,
      Optional<String> characterSet,
      FieldFormat fields,
      LineFormat lines,
      long ignoredLines) {}

  /** The {@code FIELDS} clause, with MySQL's defaults for the parts that are omitted. */
  public record FieldFormat(
      LiteralValue.Binary terminatedBy,
      LiteralValue.Binary enclosedBy,
      LiteralValue.Binary escapedBy) {}

  /** The {@code LINES} clause, with MySQL's defaults for the parts that are omitted. */
  public record LineFormat(LiteralValue.Binary startingBy, LiteralValue.Binary terminatedBy) {}

  /** The keyword that specifies how a row with a duplicate key is handled. */
  public enum OnDuplicate {
    UNSPECIFIED,
    IGNORE,
    REPLACE
  }

  /** The destination of a field. */
  public sealed interface Target {
    String name();

    /** A column, without qualifiers. */
    record Column(String name) implements Target {}

    /** A user variable, in lower case and with its prefix. */
    record Variable(String name) implements Target {}
  }

  /** An assignment of the {@code SET} clause. */
  public record Assignment(String column, EmbeddedExpression value) {}

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitLoadData(this);
  }
}

package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.command.CommandStatement;
import io.arrowraft.sql.parser.tree.command.ExplainStatement;
import io.arrowraft.sql.parser.tree.command.OpaqueStatement;
import io.arrowraft.sql.parser.tree.command.ShowStatement;
import java.util.Optional;
import java.util.Set;

/**
 * Parses {@code EXPLAIN} and {@code DESCRIBE}, after their first word. Both accept either a
 * statement or the name of a table.
 */
final class ExplainParser {

  private static final Set<String> EXPLAINABLE =
      Set.of(
          "SELECT", "WITH", "(", "VALUES", "TABLE", "FROM", "INSERT", "REPLACE", "UPDATE", "DELETE",
          "MERGE");

  private ExplainParser() {}

  /** {@code EXPLAIN TABLE t} is about the query {@code TABLE t}. */
  static CommandStatement explain(TokenCursor in) {
    int start = in.position();
    boolean analyze = in.acceptAny("ANALYZE", "EXTENDED", "FORMATTED").equals("ANALYZE");
    if (in.accept("FORMAT", "=") && in.expectAny("TREE", "TRADITIONAL", "JSON").equals("JSON")) {
      return new OpaqueStatement(OpaqueStatement.Kind.EXPLAIN_JSON);
    }
    if (!EXPLAINABLE.contains(in.peek().keyword())) {
      in.seek(start);
      return describeObject(in);
    }
    SqlText explained = in.textBetween(in.position(), in.text().tokenCount());
    in.rest();
    return new ExplainStatement(explained, analyze);
  }

  /** {@code DESCRIBE TABLE t} is about the table {@code t}. */
  static CommandStatement describe(TokenCursor in) {
    return in.at("TABLE") ? describeObject(in) : explain(in);
  }

  private static CommandStatement describeObject(TokenCursor in) {
    if (in.peek(1).isName() && !in.acceptAny("DATABASE", "SCHEMA", "NAMESPACE").isEmpty()) {
      in.accept("EXTENDED");
      return new ShowStatement.DescribeDatabase(in.identifier());
    }
    in.accept("TABLE");
    if (in.peek(1).isName() && (in.at("EXTENDED") || in.at("FORMATTED"))) {
      return new OpaqueStatement(OpaqueStatement.Kind.DESCRIBE_EXTENDED);
    }
    QualifiedName table = CommandParts.tableName(in);
    boolean hasPattern = !in.atEnd() && in.text().dialect() == Dialect.MYSQL;
    return new ShowStatement.DescribeTable(
        table, hasPattern ? Optional.of(in.identifierOrString()) : Optional.empty());
  }
}

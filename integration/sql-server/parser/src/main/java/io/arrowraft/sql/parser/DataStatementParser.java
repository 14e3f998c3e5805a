package io.arrowraft.sql.parser;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.query.ColumnAssignment;
import io.arrowraft.sql.parser.tree.query.DataStatement;
import io.arrowraft.sql.parser.tree.query.DefaultOfColumn;
import io.arrowraft.sql.parser.tree.query.DeleteStatement;
import io.arrowraft.sql.parser.tree.query.DoStatement;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.From;
import io.arrowraft.sql.parser.tree.query.InsertStatement;
import io.arrowraft.sql.parser.tree.query.InsertStatement.Verb;
import io.arrowraft.sql.parser.tree.query.LimitClause;
import io.arrowraft.sql.parser.tree.query.RowConstructor;
import io.arrowraft.sql.parser.tree.query.SearchClauses;
import io.arrowraft.sql.parser.tree.query.SortItem;
import io.arrowraft.sql.parser.tree.query.TrailingClauses;
import io.arrowraft.sql.parser.tree.query.UpdateStatement;
import io.arrowraft.sql.parser.tree.query.WithClause;
import java.util.List;
import java.util.Optional;

/** Parses a query, an {@code INSERT}, a {@code REPLACE}, an {@code UPDATE} or a {@code DELETE}. */
final class DataStatementParser {
  private final TokenCursor in;
  private final QueryParser queries;

  private DataStatementParser(SqlText text) {
    this.in = new TokenCursor(text);
    this.queries = new QueryParser(in);
  }

  /** Parses a whole statement, or fails with {@link SqlError#SYNTAX}. */
  static DataStatement parse(SqlText text) {
    DataStatementParser parser = new DataStatementParser(text);
    DataStatement statement = parser.statement();
    if (parser.in.at("RETURNING")) {
      throw SqlError.UNSUPPORTED.exception(
          "RETURNING is not supported. Use LAST_INSERT_ID(), or a SELECT in the same transaction.");
    }
    parser.in.expectEnd();
    return statement;
  }

  private DataStatement statement() {
    if (in.at("MERGE")) {
      throw SqlError.UNSUPPORTED.exception(
          "MERGE INTO is not supported. Use INSERT ... ON DUPLICATE KEY UPDATE, or an UPDATE or DELETE with a join.");
    } else if (in.at("INSERT") || in.at("REPLACE")) {
      return insert();
    } else if (in.accept("DO")) {
      return new DoStatement(queries.select());
    }
    WithClause with = queries.with();
    if (in.accept("UPDATE")) {
      return update(with);
    }
    return in.accept("DELETE") ? delete(with) : queries.statement(with);
  }

  private InsertStatement insert() {
    Verb verb = insertVerb();
    in.accept("INTO");
    QualifiedName table = queries.tables().tableName();
    List<String> partitions = queries.tables().partitions();
    List<String> columns = insertedColumns();
    InsertStatement.Source source;
    if (in.accept("VALUES") || in.accept("VALUE")) {
      source = new InsertStatement.ListedRows(in.commaSeparated(this::row), rowAlias());
    } else if (columns.isEmpty() && in.accept("SET")) {
      List<ColumnAssignment> assignments = assignments();
      columns = assignments.stream().map(assignment -> assignment.column().last()).toList();
      List<Expr> values = assignments.stream().map(ColumnAssignment::value).toList();
      source = new InsertStatement.ListedRows(List.of(new RowConstructor(values)), rowAlias());
    } else {
      source = new InsertStatement.SelectedRows(queries.query());
    }
    boolean isUpsert = verb != Verb.REPLACE && in.accept("ON", "DUPLICATE", "KEY", "UPDATE");
    return new InsertStatement(
        verb, table, partitions, columns, source, isUpsert ? assignments() : List.of());
  }

  private Verb insertVerb() {
    Verb verb = Verb.valueOf(in.expectAny("INSERT", "REPLACE"));
    in.acceptAny("LOW_PRIORITY", "HIGH_PRIORITY", "DELAYED");
    return verb == Verb.INSERT && in.accept("IGNORE") ? Verb.INSERT_IGNORE : verb;
  }

  private List<String> insertedColumns() {
    if (queries.startsSubquery(0) || in.accept("(", ")") || !in.accept("(")) {
      return List.of();
    }
    List<String> columns = in.commaSeparated(() -> column().last());
    in.expect(")");
    return columns;
  }

  private RowConstructor row() {
    in.accept("ROW");
    return new RowConstructor(queries.values().possiblyEmptyList());
  }

  private Optional<InsertStatement.RowAlias> rowAlias() {
    return in.accept("AS")
        ? Optional.of(new InsertStatement.RowAlias(Keywords.name(in), Keywords.names(in)))
        : Optional.empty();
  }

  private Expr.Name column() {
    return new Expr.Name(Keywords.qualifiedName(in));
  }

  private List<ColumnAssignment> assignments() {
    return in.commaSeparated(this::assignment);
  }

  /** {@code a = DEFAULT(a)} is {@code a = DEFAULT}. */
  private ColumnAssignment assignment() {
    Expr.Name column = column();
    in.expectAny("=", ":=");
    Expr value = queries.values().expression();
    boolean isOwnDefault = value.equals(new DefaultOfColumn(column));
    return new ColumnAssignment(column, isOwnDefault ? new Expr.Default() : value);
  }

  private UpdateStatement update(WithClause with) {
    in.accept("LOW_PRIORITY");
    boolean ignore = in.accept("IGNORE");
    From tables = queries.tables().references();
    in.expect("SET");
    List<ColumnAssignment> assignments = assignments();
    return new UpdateStatement(ignore, search(with, tables), assignments);
  }

  private DeleteStatement delete(WithClause with) {
    in.accept("LOW_PRIORITY");
    in.accept("QUICK");
    boolean ignore = in.accept("IGNORE");
    List<QualifiedName> targets = deletedTables();
    From tables = queries.tables().references();
    if (targets.isEmpty() && tables instanceof From.Join) {
      throw in.error("a DELETE with a join must list its targets, as in DELETE a FROM a JOIN b");
    }
    return new DeleteStatement(ignore, targets, search(with, tables));
  }

  private SearchClauses search(WithClause with, From tables) {
    Expr where = queries.condition("WHERE");
    List<SortItem> orderBy = queries.trailing().orderBy();
    LimitClause limit = queries.trailing().limitWithoutOffset();
    return new SearchClauses(with, tables, where, new TrailingClauses(orderBy, limit, List.of()));
  }

  /** Reads up to the table references of a {@code DELETE}. */
  private List<QualifiedName> deletedTables() {
    boolean fromFirst = in.accept("FROM");
    int ahead = 0;
    while (in.peek(ahead + 1).is(".") || in.peek(ahead + 1).is(",")) {
      ahead += 2;
    }
    if (fromFirst && !in.peek(ahead + 1).is("USING")) {
      return List.of();
    }
    List<QualifiedName> names =
        in.commaSeparated(
            () -> {
              QualifiedName name = queries.tables().tableName();
              in.accept(".", "*");
              return name;
            });
    in.expect(fromFirst ? "USING" : "FROM");
    return names;
  }
}

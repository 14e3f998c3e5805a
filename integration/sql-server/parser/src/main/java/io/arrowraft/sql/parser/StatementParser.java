package io.arrowraft.sql.parser;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.query.DataStatement;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.From;
import io.arrowraft.sql.parser.tree.query.Query;
import java.util.List;
import java.util.function.UnaryOperator;

/** Parses a query, an {@code INSERT}, a {@code REPLACE}, an {@code UPDATE} or a {@code DELETE}. */
public final class StatementParser {
  private final TokenCursor in;
  private final QueryParser queries;

  private StatementParser(SqlText text, List<Token> tokens) {
    this.in = new TokenCursor(text, tokens);
    this.queries = new QueryParser(in);
  }

  /**
   * Parses a whole statement, or fails with {@link SqlError#SYNTAX}.
   *
   * @param tokens the tokens of the text, with parameters in place of some values
   */
  public static DataStatement parse(SqlText text, List<Token> tokens) {
    StatementParser parser = new StatementParser(text, tokens);
    DataStatement statement = parser.statement();
    if (parser.in.at("RETURNING")) {
      throw SqlError.UNSUPPORTED.exception(
          "RETURNING is not supported. Use LAST_INSERT_ID(), or a SELECT in the same transaction.");
    }
    parser.in.expectEnd();
    return statement;
  }

  /** Parses a text that is one expression. */
  public static Expr expression(SqlText text) {
    StatementParser parser = new StatementParser(text, text.tokens());
    Expr value = parser.queries.values().expression();
    parser.in.expectEnd();
    return value;
  }

  private DataStatement statement() {
    if (in.at("MERGE")) {
      throw SqlError.UNSUPPORTED.exception(
          "MERGE INTO is not supported. Use INSERT ... ON DUPLICATE KEY UPDATE, or an UPDATE or DELETE with a join.");
    } else if (in.at("INSERT") || in.at("REPLACE")) {
      return insert();
    } else if (in.accept("DO")) {
      return new DataStatement.Read(queries.select(), List.of());
    }
    UnaryOperator<Query> with = queries.with();
    return in.at("UPDATE") || in.at("DELETE") ? change(with) : read(with);
  }

  private DataStatement read(UnaryOperator<Query> with) {
    queries.allowInto();
    Query query = with.apply(queries.queryWithoutWith());
    return new DataStatement.Read(query, queries.targets());
  }

  private DataStatement insert() {
    boolean replace = in.next().is("REPLACE");
    in.acceptAny("LOW_PRIORITY", "HIGH_PRIORITY", "DELAYED");
    boolean ignore = !replace && in.accept("IGNORE");
    in.accept("INTO");
    List<String> table = Keywords.qualifiedName(in);
    List<String> columns = List.of();
    if (!queries.startsSubquery(0) && !in.accept("(", ")") && in.accept("(")) {
      columns = in.commaSeparated(() -> column().last());
      in.expect(")");
    }
    List<List<Expr>> rows = List.of();
    if (!in.acceptAny("VALUES", "VALUE").isEmpty()) {
      rows = in.commaSeparated(this::row);
    } else if (columns.isEmpty() && in.accept("SET")) {
      List<DataStatement.Assignment> assignments = assignments();
      columns = assignments.stream().map(each -> each.column().last()).toList();
      rows = List.of(assignments.stream().map(DataStatement.Assignment::value).toList());
    }
    Query query = rows.isEmpty() ? queries.query() : null;
    String rowAlias = query == null && in.accept("AS") ? Keywords.name(in) : null;
    List<String> columnAliases = rowAlias == null ? List.of() : Keywords.names(in);
    List<DataStatement.Assignment> updates =
        !replace && in.accept("ON", "DUPLICATE", "KEY", "UPDATE") ? assignments() : List.of();
    return new DataStatement.Insert(
        replace, ignore, table, columns, rows, query, rowAlias, columnAliases, updates);
  }

  private List<Expr> row() {
    in.accept("ROW");
    in.expect("(");
    List<Expr> values = in.at(")") ? List.of() : queries.values().expressions();
    in.expect(")");
    return values;
  }

  private Expr.Name column() {
    return new Expr.Name(Keywords.qualifiedName(in));
  }

  private List<DataStatement.Assignment> assignments() {
    return in.commaSeparated(
        () -> {
          Expr.Name column = column();
          in.expectAny("=", ":=");
          Expr value = queries.values().expression();
          boolean ownDefault = value.equals(new Expr.Call("default", List.of(column)));
          return new DataStatement.Assignment(column, ownDefault ? new Expr.Default() : value);
        });
  }

  private DataStatement change(UnaryOperator<Query> with) {
    boolean update = in.next().is("UPDATE");
    in.accept("LOW_PRIORITY");
    if (!update) {
      in.accept("QUICK");
    }
    boolean ignore = in.accept("IGNORE");
    List<List<String>> deleted = update ? List.of() : deletedTables();
    From from = queries.tables().references();
    List<DataStatement.Assignment> assignments = List.of();
    if (update) {
      in.expect("SET");
      assignments = assignments();
    } else if (deleted.isEmpty() && from instanceof From.Join) {
      throw in.error("a DELETE with a join must list its targets, as in DELETE a FROM a JOIN b");
    }
    Expr where = queries.condition("WHERE");
    Query.Tail tail = queries.limit(queries.order(), /* withOffset= */ false);
    return new DataStatement.Change(
        ignore, with.apply(Query.Select.all(from, where, tail)), deleted, assignments);
  }

  /** Reads up to the table references of a {@code DELETE}. */
  private List<List<String>> deletedTables() {
    boolean fromFirst = in.accept("FROM");
    int ahead = 0;
    while (in.peek(ahead + 1).is(".") || in.peek(ahead + 1).is(",")) {
      ahead += 2;
    }
    if (fromFirst && !in.peek(ahead + 1).is("USING")) {
      return List.of();
    }
    List<List<String>> names =
        in.commaSeparated(
            () -> {
              List<String> name = Keywords.qualifiedName(in);
              in.accept(".", "*");
              return name;
            });
    in.expect(fromFirst ? "USING" : "FROM");
    return names;
  }
}

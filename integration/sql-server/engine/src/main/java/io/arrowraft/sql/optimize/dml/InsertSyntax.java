package io.arrowraft.sql.optimize.dml;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.optimize.WritePlan.OnDuplicate;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import java.util.ArrayList;
import java.util.List;

/** The clauses of an {@code INSERT} or {@code REPLACE}. Expressions and queries remain tokens. */
final class InsertSyntax {
  final List<String> table;
  OnDuplicate onDuplicate;

  List<String> columns = List.of();

  /** The expressions of each row; empty if the source is a query. */
  final List<List<List<Token>>> rows = new ArrayList<>();

  final List<Token> query = new ArrayList<>();

  /** The name of the proposed row, or null, and the names of its columns, if any. */
  String rowAlias;

  List<String> columnAliases = List.of();
  List<Assignment> updates = List.of();

  /** Parses a statement from its verb on. {@code with} is the clause before it, or empty. */
  InsertSyntax(TokenCursor cursor, List<Token> with) {
    boolean replace = cursor.expectAny("INSERT", "REPLACE").equals("REPLACE");
    cursor.acceptAny("LOW_PRIORITY", "HIGH_PRIORITY", "DELAYED");
    boolean ignore = !replace && cursor.accept("IGNORE");
    onDuplicate = replace ? OnDuplicate.REPLACE : ignore ? OnDuplicate.IGNORE : OnDuplicate.FAIL;
    if (cursor.at("OVERWRITE") && cursor.peek(1).isName() && !cursor.peek(1).is("VALUES")) {
      throw SqlError.UNSUPPORTED.exception(
          "INSERT OVERWRITE is not supported. Use DELETE and INSERT in a transaction, or run it in Spark.");
    }
    cursor.accept("INTO");
    cursor.accept("TABLE");
    table = cursor.qualifiedName();
    if (cursor.at("(") && !startsQuery(cursor.peek(1))) {
      columns = names(cursor);
    }
    parseSource(cursor, with);
    if (!replace && cursor.accept("ON", "DUPLICATE", "KEY", "UPDATE")) {
      updates = Assignment.parseList(cursor, "RETURNING");
      onDuplicate = OnDuplicate.UPDATE;
    }
    ChangeSyntax.expectEnd(cursor);
  }

  private void parseSource(TokenCursor cursor, List<Token> with) {
    if (with.isEmpty() && !cursor.acceptAny("VALUES", "VALUE").isEmpty()) {
      rows.addAll(cursor.commaSeparated(() -> row(cursor)));
    } else if (columns.isEmpty() && cursor.accept("DEFAULT", "VALUES")) {
      rows.add(List.of());
    } else if (with.isEmpty() && columns.isEmpty() && cursor.accept("SET")) {
      List<Assignment> assignments = Assignment.parseList(cursor, "ON", "AS", "RETURNING");
      columns = assignments.stream().map(Assignment::column).toList();
      rows.add(assignments.stream().map(Assignment::value).toList());
    } else if (startsQuery(cursor.peek())) {
      query.addAll(with);
      query.addAll(cursor.until("ON", "RETURNING"));
      while (cursor.at("ON") && !cursor.at("ON", "DUPLICATE", "KEY")) {
        query.add(cursor.next());
        query.addAll(cursor.until("ON", "RETURNING"));
      }
      return;
    } else {
      throw cursor.error("expected VALUES, SET or a query");
    }
    if (cursor.accept("AS")) {
      rowAlias = cursor.identifier();
      columnAliases = cursor.at("(") ? names(cursor) : List.of();
    }
  }

  private static boolean startsQuery(Token token) {
    return token.is("SELECT") || token.is("WITH") || token.is("TABLE") || token.is("(");
  }

  private static List<String> names(TokenCursor cursor) {
    cursor.expect("(");
    List<String> names =
        cursor.at(")")
            ? List.of()
            : cursor.commaSeparated(() -> new Assignment(cursor.qualifiedName(), null).column());
    cursor.expect(")");
    return names;
  }

  private static List<List<Token>> row(TokenCursor cursor) {
    cursor.accept("ROW");
    cursor.expect("(");
    List<List<Token>> values =
        cursor.at(")")
            ? List.of()
            : cursor.commaSeparated(() -> Assignment.expression(cursor, ","));
    cursor.expect(")");
    return values;
  }
}

package io.arrowraft.sql.optimize.dml;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import java.util.ArrayList;
import java.util.List;

/**
 * The clauses of an {@code UPDATE} or {@code DELETE}.
 *
 * @param deleted the tables or aliases that a multi-table {@code DELETE} lists
 * @param from the table references
 * @param assignments empty for a {@code DELETE}
 * @param selection the {@code WHERE}, {@code ORDER BY} and {@code LIMIT} clauses
 */
record ChangeSyntax(
    boolean ignore,
    List<List<String>> deleted,
    List<Token> from,
    List<Assignment> assignments,
    List<Token> selection) {
  private static final String[] SELECTION = {"WHERE", "ORDER", "LIMIT", "RETURNING"};

  /** Parses a statement from its verb on. */
  static ChangeSyntax parse(TokenCursor cursor) {
    boolean update = cursor.expectAny("UPDATE", "DELETE").equals("UPDATE");
    cursor.accept("LOW_PRIORITY");
    if (!update) {
      cursor.accept("QUICK");
    }
    boolean ignore = cursor.accept("IGNORE");
    List<List<String>> deleted = update ? List.of() : deletedTables(cursor);
    List<Token> from = update ? cursor.until("SET") : cursor.until(SELECTION);
    if (from.isEmpty()) {
      throw cursor.error("expected a table");
    }
    List<Assignment> assignments = List.of();
    if (update) {
      cursor.expect("SET");
      assignments = Assignment.parseList(cursor, SELECTION);
    }
    List<Token> selection =
        cursor.until(
            "RETURNING", "GROUP", "HAVING", "UNION", "EXCEPT", "INTERSECT", "QUALIFY", "OFFSET");
    expectEnd(cursor);
    return new ChangeSyntax(ignore, deleted, from, assignments, selection);
  }

  /** Reads up to the table references of a {@code DELETE}. */
  private static List<List<String>> deletedTables(TokenCursor cursor) {
    boolean fromFirst = cursor.accept("FROM");
    int start = cursor.position();
    List<List<String>> names = new ArrayList<>();
    do {
      names.add(cursor.qualifiedName());
      cursor.accept(".", "*");
    } while (cursor.accept(","));
    if (!fromFirst) {
      cursor.expect("FROM");
    } else if (!cursor.accept("USING")) {
      cursor.seek(start);
      return List.of();
    }
    return names;
  }

  static void expectEnd(TokenCursor cursor) {
    if (cursor.at("RETURNING")) {
      throw SqlError.UNSUPPORTED.exception(
          "RETURNING is not supported. Use LAST_INSERT_ID(), or a SELECT in the same transaction.");
    }
    cursor.expectEnd();
  }

  boolean isDelete() {
    return assignments.isEmpty();
  }
}

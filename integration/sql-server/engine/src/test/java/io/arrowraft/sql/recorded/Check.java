package io.arrowraft.sql.recorded;

import io.arrowraft.sql.expression.mysql.ComparedOutcome;
import java.util.List;
import java.util.Locale;

/** The first line of a case, which states what is compared. Error numbers are always compared. */
enum Check {
  /** Only that the statement succeeds. */
  STATEMENT,
  /** The number of rows that a write matched. */
  STATEMENT_COUNT,
  /** The rows, in any order. */
  QUERY,
  /** The rows and their order. */
  QUERY_ORDERED,
  /** Only the number of rows, for queries whose values are random or describe the server. */
  QUERY_COUNT,
  /** The value of an expression for each row of the table {@code t}, written on one line. */
  EXPRESSION;

  static Check parse(String header) {
    return valueOf(header.toUpperCase(Locale.ROOT).replace(' ', '_'));
  }

  String header() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  boolean comparesOrder() {
    return this != QUERY;
  }

  /** Returns the statement that runs for the SQL text of a case. */
  String statement(String sql) {
    return this == EXPRESSION ? "SELECT " + sql + " FROM t ORDER BY id" : sql;
  }

  /** Reduces an outcome to the part that is recorded and compared. */
  ComparedOutcome comparedPart(ComparedOutcome outcome) {
    if (outcome.failed()) {
      return outcome;
    }
    return switch (this) {
      case STATEMENT -> ComparedOutcome.ofRows(List.of());
      case STATEMENT_COUNT, QUERY, QUERY_ORDERED -> outcome;
      case QUERY_COUNT -> ComparedOutcome.ofCount(outcome.rows().size());
      case EXPRESSION ->
          ComparedOutcome.ofRows(List.of(outcome.rows().stream().flatMap(List::stream).toList()));
    };
  }
}

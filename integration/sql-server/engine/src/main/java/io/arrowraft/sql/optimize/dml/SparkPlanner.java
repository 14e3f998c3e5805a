package io.arrowraft.sql.optimize.dml;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.optimize.PlannedStatement;
import io.arrowraft.sql.optimize.Planning;
import io.arrowraft.sql.optimize.StatementPlanner;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import java.util.ArrayList;
import java.util.List;

/** Plans the queries and DML of Spark's dialect. Thread-safe. */
public final class SparkPlanner implements StatementPlanner {
  private static final String[] VERBS = {"INSERT", "REPLACE", "UPDATE", "DELETE"};

  @Override
  public PlannedStatement plan(List<Token> statement, Planning planning) {
    if (!planning.text().isWrite()) {
      return planning.query(planning.parseQuery(statement));
    }
    TokenCursor tokens = new TokenCursor(planning.text(), statement);
    if (tokens.at("MERGE")) {
      throw SqlError.UNSUPPORTED.exception(
          "MERGE INTO is not supported in the SQL server. Use INSERT ... ON DUPLICATE KEY UPDATE, an UPDATE or DELETE with a join, or a Spark application.");
    }
    List<Token> with = new ArrayList<>(tokens.until(VERBS));
    // A WITH query may be named like a verb.
    while (!with.isEmpty() && !tokens.peek(-1).is(")")) {
      with.add(tokens.next());
      with.addAll(tokens.until(VERBS));
    }
    return tokens.at("UPDATE") || tokens.at("DELETE")
        ? new ChangePlanning(planning, with, ChangeSyntax.parse(tokens)).plan()
        : new InsertPlanning(planning, new InsertSyntax(tokens, with)).plan();
  }
}

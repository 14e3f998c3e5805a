package io.arrowraft.sql.prepare;

import io.arrowraft.sql.bind.mysql.MySqlPlanner;
import io.arrowraft.sql.bind.spark.SparkPlanner;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.expressions.Literal$;
import org.assertj.core.api.SoftAssertions;

/** A session whose statements can also be planned without running them. */
record PlanSession(TestSession sql) implements AutoCloseable {
  private static final SqlPlanner PLANNER =
      new SqlPlanner(SqlFixture.engine().context(), new MySqlPlanner(), new SparkPlanner());

  static PlanSession open(String... statements) {
    TestSession session = SqlFixture.session();
    session.run(statements);
    return new PlanSession(session);
  }

  /** Returns a session with Spark's dialect in the same namespace. */
  PlanSession spark() {
    return new PlanSession(SqlFixture.session(sql.engine(), Dialect.SPARK, sql.namespace()));
  }

  <T> T inStatement(Function<StatementContext, T> action) {
    List<T> results = new ArrayList<>();
    SqlCommand command =
        context -> {
          results.add(action.apply(context));
          return UpdateResult.NONE;
        };
    sql.session().execute("planning", command);
    return results.get(0);
  }

  QueryPlan plan(String query, Object... arguments) {
    return (QueryPlan)
        inStatement(context -> PLANNER.plan(text(query), values(arguments), context)).plan();
  }

  List<String> rows(String query, Object... arguments) {
    return TestSession.text((QueryResult) sql.session().execute(text(query), values(arguments)));
  }

  /** Returns the rows joined by semicolons, or the error, so that a test can report all cases. */
  String outcome(String query, Object... arguments) {
    try {
      return String.join(";", rows(query, arguments));
    } catch (SqlException failure) {
      return failure.error() + ": " + failure.getMessage();
    }
  }

  /** Checks lines of the form {@code query ==> rows}. An error is given by its name. */
  void check(String cases) {
    SoftAssertions softly = new SoftAssertions();
    for (String line : cases.lines().toList()) {
      String[] parts = line.split("==>", -1);
      String outcome = outcome(parts[0].strip());
      String expected = parts[1].strip();
      if (!outcome.equals(expected) && !outcome.startsWith(expected + ": ")) {
        softly.fail("%s returned %s", line, outcome);
      }
    }
    softly.assertAll();
  }

  private SqlText text(String query) {
    return SqlText.parse(query, sql.session().state().dialect());
  }

  static List<SqlValue> values(Object... arguments) {
    return Arrays.stream(arguments)
        .map(argument -> Literal$.MODULE$.apply(argument))
        .map(literal -> new SqlValue(literal.value(), literal.dataType()))
        .toList();
  }

  @Override
  public void close() {
    sql.close();
  }
}

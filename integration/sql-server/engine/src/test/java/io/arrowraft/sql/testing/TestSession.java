package io.arrowraft.sql.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.result.UpdateResult;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import scala.Option;

/** A session with assertions, which returns rows as text. */
public record TestSession(SqlEngine engine, SqlSession session) implements AutoCloseable {
  public String namespace() {
    return session.state().database().orElseThrow();
  }

  /** Opens another session in the same namespace. */
  public TestSession another() {
    return SqlFixture.session(engine, session.state().dialect(), namespace());
  }

  /** Runs statements that return no rows, and returns the result of the last one. */
  public UpdateResult run(String... statements) {
    UpdateResult result = UpdateResult.NONE;
    for (String sql : statements) {
      result = (UpdateResult) session.execute(sql);
    }
    return result;
  }

  /** Returns the rows of a query, each in the form {@code 1|Ann|NULL}. */
  public List<String> rows(String sql) {
    return text((QueryResult) session.execute(sql));
  }

  /** Reads and closes a result. */
  public static List<String> text(QueryResult result) {
    return cells(result).stream().map(row -> String.join("|", row)).collect(Collectors.toList());
  }

  /** Reads and closes a result, and returns the text of each value. */
  public static List<List<String>> cells(QueryResult result) {
    List<List<String>> lines = new ArrayList<>();
    try (RowStream rows = result.rows()) {
      for (InternalRow row = rows.next(); row != null; row = rows.next()) {
        List<String> line = new ArrayList<>();
        for (int i = 0; i < result.columns().size(); i++) {
          DataType type = result.columns().get(i).type();
          line.add(row.isNullAt(i) ? "NULL" : text(row.get(i, type), type));
        }
        lines.add(line);
      }
    }
    return lines;
  }

  private static String text(Object value, DataType type) {
    Cast cast = new Cast(new Literal(value, type), DataTypes.StringType, Option.apply("UTC"));
    return cast.eval(null).toString();
  }

  /** Asserts that a statement fails with an error, and returns its message. */
  public String fails(SqlError expected, String sql) {
    SqlException failure =
        assertThrows(
            SqlException.class,
            () -> {
              if (session.execute(sql) instanceof QueryResult result) {
                text(result);
              }
            },
            sql);
    assertThat(failure.error()).as("%s: %s", sql, failure.getMessage()).isEqualTo(expected);
    return failure.getMessage();
  }

  @Override
  public void close() {
    session.close();
  }
}

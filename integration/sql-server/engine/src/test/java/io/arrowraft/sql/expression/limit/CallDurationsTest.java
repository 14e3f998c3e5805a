package io.arrowraft.sql.expression.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

final class CallDurationsTest {
  @Test
  void rejectsACallThatCouldNotBeInterruptedForMinutes() {
    try (TestSession large =
            SqlFixture.session(SqlFixture.engine(), Dialect.SPARK, SqlFixture.newNamespace());
        TestSession mysql = SqlFixture.session()) {
      UnaryOperator<String> query =
          call ->
              "SELECT "
                  + call.replace("#", "repeat('a', 2000000)")
                      .replace("@", "concat(repeat('a', 1000000), 'b')");
      for (String call :
          List.of(
              "levenshtein(#, @)",
              "contains(#, @)",
              "instr(#, @)",
              "locate(@, #)",
              "replace(#, @)",
              "substring_index(#, @, 1)",
              "split_part(#, @, 1)",
              "btrim(#, @)",
              "contains(repeat('a', 100000) COLLATE UTF8_LCASE, repeat('a', 50000) || 'b')",
              "array_distinct(arrays_zip(sequence(1, 100000)))",
              "try_cast(repeat('1', 2000000) AS DECIMAL)",
              "CAST('1e-300000000' AS DECIMAL)")) {
        assertThat(large.fails(SqlError.VALUE_TOO_LONG, query.apply(call))).contains("steps");
      }
      assertThat(mysql.rows(query.apply("json_contains(json_array(#), json_array(@))"))).hasSize(1);
      // The library's searches need no limit, because they can be interrupted.
      mysql.run("SET max_execution_time = 200");
      for (String call : List.of("locate(@, #)", "substring_index(#, @, 1)")) {
        mysql.fails(SqlError.STATEMENT_TIMEOUT, query.apply(call));
      }
      assertThat(
              large.rows(
                  query.apply(
                      "instr(#, 'ab'), size(array_distinct(sequence(1, 100000))), CAST('15e-1' AS DECIMAL(2, 1))")))
          .containsExactly("0|100000|1.5");
    }
  }
}

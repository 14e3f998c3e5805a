package io.arrowraft.sql.recorded;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.function.stored.RowRules;
import io.arrowraft.sql.command.ddl.apply.DdlEffect;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.MySqlParser;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.ddl.DdlStatement;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.SqlErrors;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.ExpressionSql;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.codec.TableSchemaCodec;
import io.arrowraft.table.error.ValueException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that a generated column has the values and errors that a strict {@code UPDATE} has for the
 * same expression. The column is declared by the text that {@code SHOW CREATE TABLE} prints, as in
 * a dump.
 */
class StoredFunctionsIT {
  private static final int ROWS = 3;
  private static TestSession session;
  private static String columns;
  private static List<Row> rows;

  private final List<String> problems = new ArrayList<>();

  @BeforeAll
  static void createTables() throws IOException {
    session = SqlFixture.session();
    List<String> statements =
        FunctionPushdownIT.cases("expressions/table.txt").map(RecordedCase::sql).toList();
    statements.forEach(session::run);
    String create = statements.get(0);
    columns = create.substring(create.indexOf('(') + 1, create.lastIndexOf(')'));
    session.run("SET time_zone = 'Europe/Berlin'", "ALTER TABLE t ADD result BLOB");
    rows =
        IntStream.rangeClosed(1, ROWS)
            .mapToObj(
                id -> SqlFixture.database().table(session.namespace() + ".t").get(id).orElseThrow())
            .toList();
  }

  @AfterAll
  static void closeSession() {
    session.close();
  }

  @AfterEach
  void reportProblems() {
    assertThat(String.join("\n", problems)).isEmpty();
  }

  @Test
  void everyFunctionCanBeStored() throws IOException {
    FunctionPushdownIT.calls().forEach(this::compare);
  }

  @Test
  void onlyReachedBranchesOfGeneratedExpressionsFail() {
    Random random = new Random(1);
    // The optimizer of a query removes a <=> a and IF(c, a, a), with their errors.
    Stream.generate(() -> FunctionPushdownIT.generated(random, 2))
        .filter(sql -> !sql.matches("(?s).*[( ](\\S.*)(,| <=>) \\1\\).*"))
        .limit(30)
        .forEach(this::compare);
  }

  @Test
  @Tag("nightly")
  void recordedExpressionsOnColumnsCanBeStored() throws IOException {
    FunctionPushdownIT.cases("expressions")
        .filter(recorded -> recorded.check() == Check.EXPRESSION)
        .map(RecordedCase::sql)
        .filter(
            sql ->
                sql.replaceAll("'[^']*'", "")
                    .matches("(?s).*\\b(i|big|tiny|flag|n|x|f|s|num|b|d|dt|ts|tm|j)\\b.*"))
        .filter(
            sql ->
                !sql.matches(
                    "(?is).*(@|\\bSELECT\\b|\\bOVER\\b|\\b(RAND|UUID|NOW|SYSDATE|SLEEP|CURDATE)\\().*"))
        .forEach(this::compare);
  }

  private void compare(String expression) {
    List<String> assigned = assigned(expression, 1, ROWS);
    try {
      TableSchema declared = withGeneratedColumn(expression);
      String shown =
          ExpressionSql.of(
              declared
                  .column("result")
                  .flatMap(Column::generator)
                  .flatMap(ColumnGenerator::formula)
                  .orElseThrow(),
              declared.columns());
      RowRules rules =
          new RowRules(
              TableSchemaCodec.decode(TableSchemaCodec.encode(withGeneratedColumn(shown))));
      List<String> generated = rows.stream().map(row -> generated(rules, row)).toList();
      if (!generated.equals(assigned)) {
        problems.add("%s\n  query: %s\n  stored: %s".formatted(shown, assigned, generated));
      }
    } catch (SqlException rejected) {
      // The declaration evaluates the constant parts.
      if (!assigned.contains(errorOf(rejected))) {
        problems.add(expression + "\n  " + rejected.getMessage());
      }
    }
  }

  /** Creating the table itself would take most of the test's time. */
  private static TableSchema withGeneratedColumn(String expression) {
    String create = "CREATE TABLE t (%s, result BLOB AS (%s))".formatted(columns, expression);
    DdlStatement statement = MySqlParser.parseDdl(SqlText.parse(create));
    List<DdlEffect> effects = new ArrayList<>();
    session
        .session()
        .execute(
            create,
            context -> {
              effects.add(
                  session
                      .engine()
                      .ddl()
                      .effectOf(
                          statement,
                          new TableName(session.namespace(), "t"),
                          Optional.empty(),
                          context));
              return UpdateResult.NONE;
            });
    return effects.get(0).schema();
  }

  /** Returns the value or the error of each row in a range of IDs. */
  private static List<String> assigned(String expression, int first, int last) {
    String where = " WHERE id BETWEEN %d AND %d".formatted(first, last);
    try {
      session.run("UPDATE t SET result = (" + expression + ")" + where);
      return session.rows(
          "SELECT ifnull(lower(hex(result)), 'NULL') FROM t" + where + " ORDER BY id");
    } catch (SqlException failure) {
      return first == last
          ? List.of(errorOf(failure))
          : IntStream.rangeClosed(first, last)
              .mapToObj(id -> assigned(expression, id, id).get(0))
              .toList();
    }
  }

  private static String generated(RowRules rules, Row row) {
    Object[] values = IntStream.range(0, row.columns().size()).mapToObj(row::get).toArray();
    try {
      return rules.evaluate(values.length - 1, values, null) instanceof byte[] result
          ? HexFormat.of().formatHex(result)
          : "NULL";
    } catch (ValueException failure) {
      return errorOf(
          SqlErrors.translate(
              new InvalidRequestException(ErrorCode.INVALID_VALUE, failure.getMessage(), failure)));
    }
  }

  private static String errorOf(SqlException failure) {
    return "error " + failure.error().number();
  }
}

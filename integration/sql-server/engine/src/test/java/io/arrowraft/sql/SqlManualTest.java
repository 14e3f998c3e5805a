package io.arrowraft.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.NumericType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the SQL examples of the manual's SQL section. Each page has its own session and namespace. A
 * text block that directly follows an example must equal its last result or its error; {@code
 * -Dmanual.update=true} rewrites those blocks.
 */
class SqlManualTest {
  private static final Path PAGES = SourceTree.resolve("integration/docs/sql");
  private static final Pattern EXAMPLE =
      Pattern.compile("(?ms)^```sql\\n(.*?)^```\\n(?:\\n```text\\n(.*?)^```$)?");

  static List<Path> pages() throws IOException {
    try (Stream<Path> files = Files.list(PAGES)) {
      return files.map(Path::getFileName).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("pages")
  void examplesGiveTheOutputThatThePageShows(Path page) throws IOException {
    String text = Files.readString(PAGES.resolve(page));
    StringBuilder actual = new StringBuilder();
    int copied = 0;
    try (TestSession session = SqlFixture.session()) {
      for (Matcher example = EXAMPLE.matcher(text); example.find(); ) {
        String shown = example.group(2);
        String output =
            run(session.session(), example.group(1), shown != null && shown.startsWith("ERROR"));
        if (shown != null) {
          output = output.replace(session.namespace(), "shop");
          boolean same =
              shown.contains("time=") && withoutTimes(shown).equals(withoutTimes(output));
          actual.append(text, copied, example.start(2)).append(same ? shown : output);
          copied = example.end(2);
        }
      }
    }
    actual.append(text, copied, text.length());
    if (Boolean.getBoolean("manual.update")) {
      Files.writeString(PAGES.resolve(page), actual);
    } else {
      assertThat(actual.toString()).isEqualTo(text);
    }
  }

  /** Removes what differs between two runs of {@code EXPLAIN ANALYZE}, with the table's padding. */
  private static String withoutTimes(String plan) {
    return plan.replaceAll("[\\d.]+ms|-{2,}| +(?=\\|\\n)", "");
  }

  private static String run(SqlSession session, String script, boolean expectsError) {
    String output = "";
    for (SqlText statement : SqlText.split(script)) {
      try {
        if (session.execute(statement, List.of()) instanceof QueryResult result) {
          output = table(result);
        }
      } catch (SqlException error) {
        if (!expectsError) {
          throw new AssertionError(statement.source(), error);
        }
        output =
            "ERROR %d (%s): %s\n"
                .formatted(error.error().number(), error.error().sqlState(), error.getMessage());
      }
    }
    return output;
  }

  /** Formats a result as the {@code mysql} client does. */
  private static String table(QueryResult result) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(result.columns().stream().map(ResultColumn::name).toList());
    rows.addAll(TestSession.cells(result));
    StringBuilder rule = new StringBuilder("+");
    StringBuilder headerFormat = new StringBuilder("|");
    StringBuilder rowFormat = new StringBuilder("|");
    for (int i = 0; i < result.columns().size(); i++) {
      int column = i;
      DataType type = result.columns().get(i).type();
      boolean flag = type.equals(DataTypes.BooleanType);
      if (flag) {
        rows.stream()
            .skip(1)
            .forEach(
                row -> row.set(column, row.get(column).replace("true", "1").replace("false", "0")));
      }
      int width = rows.stream().mapToInt(row -> row.get(column).length()).max().orElseThrow();
      boolean number = flag || type instanceof NumericType;
      rule.append("-".repeat(width + 2)).append('+');
      headerFormat.append(" %-").append(width).append("s |");
      rowFormat.append(number ? " %" : " %-").append(width).append("s |");
    }
    StringJoiner lines = new StringJoiner("\n", "", "\n");
    lines.add(rule).add(headerFormat.toString().formatted(rows.get(0).toArray())).add(rule);
    rows.stream().skip(1).forEach(row -> lines.add(rowFormat.toString().formatted(row.toArray())));
    return lines.add(rule).toString();
  }
}

package io.arrowraft.sql.bind.analysis;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.Quotations;
import io.arrowraft.sql.parser.text.SqlText;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.spark.sql.catalyst.parser.CatalystSqlParser;
import org.junit.jupiter.api.Test;

/** Compares the lexer's rules for the strings of Spark's dialect with Spark's parser. */
class SparkStringsTest {
  private static final int CASES = 300;
  private static final List<String> PIECES =
      List.of(
          "''",
          "\\'",
          "\"",
          "`",
          "\\\\",
          "/*",
          "*/",
          "--",
          "\n",
          ";",
          "?",
          ":p1",
          "é",
          "😀",
          "\0",
          "0",
          "7",
          "\\0",
          "\\1",
          "\\2",
          "\\n",
          "\\Z",
          "\\%",
          "\\_",
          "\\q",
          "\\u00e9",
          "\\u00",
          "\\U0001F600");

  @Test
  void lexerDecodesAndEncodesStringsAsSparkDoes() {
    Random random = new Random(2);
    CatalystSqlParser spark = new CatalystSqlParser();
    for (int i = 0; i < CASES; i++) {
      String sql =
          random
              .ints(random.nextInt(12), 0, PIECES.size())
              .mapToObj(PIECES::get)
              .collect(Collectors.joining("", "'", "'"));
      String value = Quotations.stringsIn(SqlText.parse(sql, Dialect.SPARK)).get(0);
      assertThat(spark.parseExpression(sql).eval(null)).as(sql).hasToString(value);
      assertThat(spark.parseExpression(Quotations.string(value)).eval(null))
          .as(sql)
          .hasToString(value);
    }
  }
}

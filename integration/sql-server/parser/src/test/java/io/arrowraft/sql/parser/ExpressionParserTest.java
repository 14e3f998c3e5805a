package io.arrowraft.sql.parser;

import static io.arrowraft.sql.parser.ParsedSql.column;
import static io.arrowraft.sql.parser.ParsedSql.expression;
import static io.arrowraft.sql.parser.ParsedSql.number;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.sql.parser.text.LiteralValue;
import io.arrowraft.sql.parser.text.SyntaxOption;
import io.arrowraft.sql.parser.tree.query.BetweenPredicate;
import io.arrowraft.sql.parser.tree.query.CastExpression;
import io.arrowraft.sql.parser.tree.query.CastType;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.FullTextMatch;
import io.arrowraft.sql.parser.tree.query.GroupConcat;
import io.arrowraft.sql.parser.tree.query.IntervalExpression;
import io.arrowraft.sql.parser.tree.query.IntervalUnit;
import io.arrowraft.sql.parser.tree.query.LikePredicate;
import io.arrowraft.sql.parser.tree.query.SearchedCaseExpression;
import io.arrowraft.sql.parser.tree.query.SimpleCaseExpression;
import io.arrowraft.sql.parser.tree.query.SortItem;
import io.arrowraft.sql.parser.tree.query.TimestampDiffExpression;
import io.arrowraft.sql.parser.tree.query.TrimExpression;
import io.arrowraft.sql.parser.tree.query.TruthPredicate;
import io.arrowraft.sql.parser.tree.query.WhenClause;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpressionParserTest {
  private static final Expr A = column("a");
  private static final Expr B = column("b");

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          a OR b XOR c AND NOT d = 1; a OR (b XOR (c AND (NOT (d = 1))))
          a | b & c << d + e * f ^ -g; a | (b & (c << (d + (e * (f ^ (-g))))))
          a - b - c; (a - b) - c
          a = b < c IS NULL; ((a = b) < c) IS NULL
          a = b IN (1); a = (b IN (1))
          a BETWEEN 1 AND 2 AND b; (a BETWEEN 1 AND 2) AND b
          !a = b; (NOT a) = b
          BINARY a COLLATE c = b; (BINARY (a COLLATE c)) = b
          """)
  void followsMySqlsPrecedence(String sql, String parenthesized) {
    assertThat(expression(sql)).isEqualTo(expression(parenthesized));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          a != b && c MOD 2 || d; a <> b AND c % 2 OR d
          a NOT IN (1, 2); NOT (a IN (1, 2))
          a IS NOT UNKNOWN; NOT ISNULL(a)
          a IN (SELECT 1); a = SOME (SELECT 1)
          a RLIKE b; regexp_like(a, b)
          a->>'$.x'; json_unquote(json_extract(a, '$.x'))
          POSITION(a IN b); locate(a, b)
          SUBSTR(a FROM 1 FOR 2); substring(a, 1, 2)
          CONVERT(a USING binary); BINARY a
          CONVERT(a, DEC); CAST(a AS DECIMAL(10, 0))
          TRIM(BOTH FROM a); TRIM(' ' FROM a)
          CURRENT_DATE; current_date()
          COUNT(*); count(ALL 1)
          sum(a) OVER (ROWS 1 PRECEDING); sum(a) OVER (ROWS BETWEEN 1 PRECEDING AND CURRENT ROW)
          """)
  void givesSynonymsTheSameTree(String sql, String synonym) {
    assertThat(expression(sql)).isEqualTo(expression(synonym));
  }

  @Test
  void appliesTheSyntaxOptions() {
    assertThat(expression("a || b", SyntaxOption.PIPES_AS_CONCAT))
        .isEqualTo(expression("concat(a, b)"));
    assertThat(expression("NOT a = b", SyntaxOption.HIGH_NOT_PRECEDENCE))
        .isEqualTo(expression("(NOT a) = b"));
    assertThat(expression("a LIKE b", SyntaxOption.NO_BACKSLASH_ESCAPES))
        .isEqualTo(expression("a LIKE b ESCAPE ''"));
  }

  @Test
  void typesLiteralsByTheirSpelling() {
    String wide = "1".repeat(39);
    assertThat(
            expression("(-9223372036854775808, 1.50, 1e3, %s, 0x31, _binary '1')".formatted(wide))
                .children())
        .extracting(literal -> ((Expr.Constant) literal).value())
        .containsExactly(
            new LiteralValue.Int(Long.MIN_VALUE),
            new LiteralValue.Decimal(new BigDecimal("1.50")),
            new LiteralValue.Real(1000),
            new LiteralValue.WideDecimal(wide),
            new LiteralValue.Binary("31", /* numeric= */ true),
            new LiteralValue.Binary("31", /* numeric= */ false));
  }

  @Test
  void namesThePartsOfPredicates() {
    assertThat(expression("a LIKE BINARY b ESCAPE '!'"))
        .isEqualTo(new LikePredicate(A, B, Expr.of("!"), /* binary= */ true));
    assertThat(expression("a BETWEEN 1 AND b")).isEqualTo(new BetweenPredicate(A, number(1), B));
    assertThat(expression("a IS FALSE")).isEqualTo(new TruthPredicate(A, /* expected= */ false));
    assertThat(expression("MATCH (a, b) AGAINST ('x' IN BOOLEAN MODE)"))
        .isEqualTo(new FullTextMatch(List.of(A, B), Expr.of("x")));
  }

  @Test
  void distinguishesTheFormsOfCase() {
    List<WhenClause> branches = List.of(new WhenClause(B, number(1)));
    assertThat(expression("CASE a WHEN b THEN 1 ELSE 2 END"))
        .isEqualTo(new SimpleCaseExpression(A, branches, number(2)));
    assertThat(expression("CASE WHEN b THEN 1 END"))
        .isEqualTo(new SearchedCaseExpression(branches, expression("NULL")));
  }

  @Test
  void distinguishesAnIntervalFromTheFunction() {
    assertThat(expression("INTERVAL (a) DAY"))
        .isEqualTo(new IntervalExpression(A, IntervalUnit.DAY));
    assertThat(expression("INTERVAL (a, b)")).isEqualTo(new Expr.Call("interval", List.of(A, B)));
  }

  @Test
  void parsesKeywordsAmongArguments() {
    assertThat(expression("TRIM(LEADING a FROM b)"))
        .isEqualTo(new TrimExpression(TrimExpression.Side.LEADING, A, B));
    assertThat(expression("TIMESTAMPDIFF(SQL_TSI_WEEK, a, b)"))
        .isEqualTo(new TimestampDiffExpression(IntervalUnit.WEEK, A, B));
    assertThat(expression("CAST(a AS CHAR(3) CHARSET koi8r)"))
        .isEqualTo(
            new CastExpression(A, new CastType.Char(OptionalLong.of(3), Optional.of("koi8r"))));
    assertThat(expression("GROUP_CONCAT(DISTINCT a ORDER BY b DESC SEPARATOR '-')"))
        .isEqualTo(
            new GroupConcat(
                /* distinct= */ true,
                List.of(A),
                List.of(new SortItem(B, /* ascending= */ false)),
                new LiteralValue.Text("-")));
  }

  @Test
  void keepsLongChainsFlatAndLimitsRecursion() {
    assertThat(expression("a OR ".repeat(9_999) + "a").children()).hasSize(10_000);
    assertThatThrownBy(() -> expression("NOT ".repeat(101) + "a"))
        .hasMessageContaining("too complex");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          a +; expected an expression
          order; needs backquotes
          a IN (); expected an expression
          CAST(a AS TEXT); expected a type
          INTERVAL 1 DAYS; expected a unit of time
          CASE a ELSE 1 END; expected WHEN
          """)
  void reportsWhatItExpected(String sql, String problem) {
    assertThatThrownBy(() -> expression(sql))
        .hasMessageStartingWith("Syntax error")
        .hasMessageContaining(problem);
  }
}

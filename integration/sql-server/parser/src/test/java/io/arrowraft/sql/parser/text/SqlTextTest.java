package io.arrowraft.sql.parser.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.Token.Kind;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class SqlTextTest {
  private static final int CASES = Integer.getInteger("lexer.cases", 3_000);
  private static final List<String> PIECES =
      List.of(
          "'", "\"", "`", "\\", "/*", "*/", "/*!", "/*+", "--", "#", "\n", " ", ";", "?", "@", ".",
          "x", "b", "r", "0", "1", "e", "-", "(", ")", "%", "_binary", "é", "😀", "\0", "<", "=",
          ":p1");

  private static String tokens(String sql, Dialect dialect) {
    return SqlText.parse(sql, dialect).tokens().stream()
        .map(token -> token.kind() + ":" + token.text())
        .collect(Collectors.joining(" "));
  }

  private static String mysql(String sql) {
    return tokens(sql, Dialect.MYSQL);
  }

  @Test
  void decodesMySqlStrings() {
    assertThat(mysql("'a''b\\'\\n\\q\\%' \"c\"\"\"")).isEqualTo("STRING:a'b'\nq\\%c\"");
    assertThat(mysql("N'a', _utf8mb4 'b', n 'c'"))
        .isEqualTo("STRING:a SYMBOL:, STRING:b SYMBOL:, WORD:n STRING:c");
  }

  @Test
  void decodesBinaryLiterals() {
    assertThat(mysql("x'0aFF' 0xabc b'100000001' 0b1 _binary'é' _binary 0x01 0xg"))
        .isEqualTo("BINARY:0aFF BINARY:0abc BINARY:0101 BINARY:01 BINARY:c3a9 BINARY:01 WORD:0xg");
  }

  @Test
  void separatesNumbersFromNames() {
    assertThat(mysql("1.5e-3 .5 1. 1a t.1e3 größe `a``b` a$b"))
        .isEqualTo(
            "NUMBER:1.5e-3 NUMBER:.5 NUMBER:1. WORD:1a WORD:t SYMBOL:. WORD:1e3 WORD:größe"
                + " QUOTED_NAME:a`b WORD:a$b");
  }

  @Test
  void skipsCommentsButRunsVersionedOnes() {
    assertThat(mysql("a # b\n/* c /* */ /*+ h */ /*!40101 d */ /*!99999 e */ /*! f*/ 1--1 -- g"))
        .isEqualTo("WORD:a WORD:d WORD:f NUMBER:1 SYMBOL:- SYMBOL:- NUMBER:1");
  }

  @Test
  void readsVariablesAccountsAndPlaceholders() {
    assertThat(mysql("@a @@session.x @`b c` 'u'@'h' ? '?' , ?"))
        .isEqualTo(
            "VARIABLE:@a VARIABLE:@@session.x VARIABLE:@b c STRING:u SYMBOL:@ STRING:h"
                + " PLACEHOLDER:0 STRING:? SYMBOL:, PLACEHOLDER:1");
  }

  @Test
  void followsSparksRulesInItsDialect() {
    assertThat(tokens("r'\\' '\\u0041' 1L 1.5BD /* a /* b */ c */ /*+ h */ 1--1", Dialect.SPARK))
        .isEqualTo(
            "STRING:\\ STRING:A NUMBER:1L NUMBER:1.5BD SYMBOL:/*+ WORD:h SYMBOL:*/ NUMBER:1");
  }

  @Test
  void splitsOnlyAtSemicolonsOutsideQuotesAndComments() {
    assertThat(SqlText.split(" a ';' ;; /* ; */ ; b `;` -- ;\n;"))
        .extracting(SqlText::source)
        .containsExactly("a ';'", "b `;` -- ;");
    assertThatThrownBy(() -> SqlText.parse("a; b")).hasMessageContaining("only one statement");
  }

  @Test
  void recognizesWritesAndLockingReads() {
    assertThat(
            List.of(
                "delete from t",
                "with a as (select 1) update t set b = 1",
                "(select 1 for share)",
                "select 1 lock in share mode"))
        .allMatch(sql -> SqlText.parse(sql).needsTransaction());
    assertThat(List.of("select 'for update'", "with a as (select 1) select replace(b, 1, 2)"))
        .noneMatch(sql -> SqlText.parse(sql).needsTransaction());
  }

  @Test
  void rejectsUnclosedTextAndDeepNesting() {
    for (String sql : List.of("'a\\'", "`a", "/* a", "/*! a", "x'a'", "( END ".repeat(65))) {
      assertThatThrownBy(() -> SqlText.parse(sql), sql).hasMessageStartingWith("Syntax error");
    }
  }

  @Test
  void cursorReportsThePositionOfAnError() {
    TokenCursor cursor = new TokenCursor(SqlText.parse("kill a.`b` -5\nsoon"));
    cursor.expect("KILL");
    assertThat(cursor.qualifiedName()).containsExactly("a", "b");
    assertThat(cursor.integer()).isEqualTo(-5);
    assertThatThrownBy(() -> cursor.expect("NOW"))
        .hasMessage("Syntax error near 'soon' at line 2: expected NOW.");
  }

  private static String randomText(Random random) {
    return random
        .ints(random.nextInt(12), 0, PIECES.size())
        .mapToObj(PIECES::get)
        .collect(Collectors.joining());
  }

  @Test
  void anyTextGivesOrderedTokensOrASyntaxError() {
    Random random = new Random(1);
    for (int i = 0; i < CASES; i++) {
      String script = randomText(random);
      try {
        for (SqlText text : SqlText.split(script, Dialect.values()[i % 2])) {
          int end = 0;
          for (Token token : text.tokens()) {
            assertThat(token.kind()).as(script).isNotEqualTo(Kind.PARAMETER);
            assertThat(token.start()).as(script).isBetween(end, token.end() - 1);
            end = token.end();
          }
          assertThat(end).as(script).isLessThanOrEqualTo(text.source().length());
        }
      } catch (SqlException failure) {
        assertThat(failure.error()).as(script).isEqualTo(SqlError.SYNTAX);
      }
    }
  }

  @Test
  void bothDialectsReadAnEncodedString() {
    Random random = new Random(2);

    for (int i = 0; i < CASES / 10; i++) {
      String value = randomText(random);
      String sql = Token.of(Kind.STRING, value).sql();
      assertThat(mysql(sql)).isEqualTo("STRING:" + value);
      assertThat(tokens(sql, Dialect.SPARK)).isEqualTo("STRING:" + value);
    }
  }

  @Test
  void binaryStringsKeepBytesThatAreNotUtf8() {
    Random random = new Random(3);
    for (int i = 0; i < CASES; i++) {
      byte[] value = new byte[random.nextInt(12)];
      random.nextBytes(value);
      ByteArrayOutputStream sql = new ByteArrayOutputStream();
      sql.writeBytes("_binary'".getBytes(UTF_8));
      for (byte each : value) {
        sql.writeBytes(each == '\'' || each == '\\' ? new byte[] {'\\', each} : new byte[] {each});
      }
      sql.write('\'');
      assertThat(SqlText.parse(SqlBytes.decode(sql.toByteArray())).token(0).bytes())
          .isEqualTo(value);
    }
  }
}

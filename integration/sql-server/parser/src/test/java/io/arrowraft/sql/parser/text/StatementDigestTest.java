package io.arrowraft.sql.parser.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatementDigestTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          SELECT 'x', 1.5e3, x'ff', b'01', 0x1f FROM t /* secret */ LIMIT 5 | SELECT ?, ?, ?, ?, ? FROM t LIMIT ?
          SELECT a - 1, (a)-2 FROM t WHERE b = -3 AND c = "s" | SELECT a - ?, (a)-? FROM t WHERE b = ? AND c = ?
          SELECT password FROM t WHERE id IN (1, -2, ?) | SELECT password FROM t WHERE id IN (...)
          INSERT INTO t (a, b) VALUES (1, NULL), (2, 'x'), (3, now()) | INSERT INTO t (a, b) VALUES (...), (?, now())
          CREATE USER u IDENTIFIED BY secret | CREATE USER u IDENTIFIED ...
          CRATE USER u IDENTIFIED WITH p BY `secret` | CRATE USER u IDENTIFIED ...
          SET PASSWORD FOR u = secret | SET PASSWORD ...
          CHANGE MASTER TO MASTER_PASSWORD = secret | CHANGE MASTER TO MASTER_PASSWORD ...
          SET fs.s3a.secret.key=ab/cd | SET fs.s3a.secret.key=...
          SET autocommit = ON | SET autocommit = ON
          SELECT (1, | SELECT (?,
          """)
  void removesValuesCommentsAndPasswords(String sql, String normalized) {
    assertThat(digest(sql).text()).isEqualTo(normalized);
  }

  @Test
  void ignoresValuesListLengthsCaseAndSpacing() {
    assertThat(digest("select a from t where b=-1 and c in (1)").hash())
        .isEqualTo(digest("SELECT a\nFROM t WHERE b = ? AND c IN ('x', 'y')").hash());
  }

  @Test
  void distinguishesNamesAlsoBeyondTheTextLimit() {
    String prefix = "SELECT " + "a, ".repeat(1000) + "a FROM ";
    assertThat(digest(prefix + "ap").hash()).isNotEqualTo(digest(prefix + "b1").hash());
    assertThat(digest(prefix + "ap").text()).hasSize(1028);
  }

  private static StatementDigest digest(String sql) {
    return SqlText.parse(sql).digest();
  }
}

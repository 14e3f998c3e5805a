package io.arrowraft.sql.parser.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatementRedactionTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          true  | CREATE USER 'a'@'%' IDENTIFIED BY 'pw', 'b' IDENTIFIED BY "pw" | CREATE USER 'a'@'%' IDENTIFIED BY ?, 'b' IDENTIFIED BY ?
          true  | SET PASSWORD FOR 'a' = 'pw' /* pw */                           | SET PASSWORD FOR 'a' = ?
          true  | GRANT SELECT ON shop.* TO 'a'                                  | GRANT SELECT ON shop.* TO 'a'
          false | INSERT INTO t VALUES (1, 'card', x'00')                        | INSERT INTO t VALUES (?, ?, ?)
          false | KILL 7                                                         | KILL 7
          """)
  void omitsPasswordsAndValues(boolean aboutUsers, String statement, String recorded) {
    SqlText text = SqlText.parse(statement);
    assertThat(
            aboutUsers
                ? StatementRedaction.withoutPasswords(text)
                : StatementRedaction.withoutValues(text))
        .isEqualTo(recorded);
  }
}

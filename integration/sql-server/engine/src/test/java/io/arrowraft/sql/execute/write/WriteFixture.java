package io.arrowraft.sql.execute.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import org.junit.jupiter.api.AfterEach;

/** A MySQL session in a new namespace, with short assertions. */
abstract class WriteFixture {
  final TestSession sql = SqlFixture.session();

  @AfterEach
  void closeSession() {
    sql.close();
  }

  void assertRows(String query, String... expected) {
    assertThat(sql.rows(query)).as(query).containsExactly(expected);
  }

  void assertCounts(String statement, long affected, long matched) {
    UpdateResult result = sql.run(statement);
    assertThat(new long[] {result.affectedRows(), result.matchedRows()})
        .as(statement)
        .containsExactly(affected, matched);
  }
}

package io.arrowraft.sql.execute.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.testing.CollatedStatements;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.table.collation.Collation;
import org.junit.jupiter.api.Test;

/**
 * Compares the routes on collated columns. {@code MySqlCollationsIT} compares the same statements
 * with MySQL.
 */
class CollatedRoutesIT {
  @Test
  void allRoutesReturnTheSameRows() {
    CollatedStatements statements = new CollatedStatements(1);
    RouteComparison comparison = new RouteComparison();
    try (TestSession session = SqlFixture.session()) {
      statements.tables(Collation.UTF8MB4_UNICODE_CI).forEach(session::run);
      RouteComparison.split(session, "t", 30);
      statements.queries().forEach(sql -> comparison.compare(session, sql, true));
    }
    assertThat(comparison.differences()).isEmpty();
    assertThat(comparison.nonEmpty()).isGreaterThan(20);
  }
}

package io.arrowraft.sql.expression.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.testkit.ReferenceServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that generated statements return the same rows and error numbers as in MySQL 8.4. */
@Tag("nightly")
class MySqlQueriesIT {
  private final TestSession ours = SqlFixture.session();
  private Connection mysql;

  @BeforeEach
  void connect() throws Exception {
    mysql = ReferenceServer.mysql().connect(ours.namespace());
  }

  @AfterEach
  void disconnect() throws SQLException {
    ours.close();
    if (mysql != null) {
      mysql.close();
    }
  }

  /**
   * Runs {@code queries.rounds} workloads from {@code queries.seed}, or {@code queries.minutes}.
   * Other seeds can meet bugs of MySQL, so examine each difference by hand.
   */
  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void generatedQueriesReturnTheSameRows() throws IOException, SQLException {
    long first = Long.getLong("queries.seed", 1_000);
    long minutes = Long.getLong("queries.minutes", 0);
    long rounds = Long.getLong("queries.rounds", minutes > 0 ? 0 : 30);
    Instant deadline = Instant.now().plus(Duration.ofMinutes(minutes));
    WorkloadComparison comparison =
        new WorkloadComparison(
            sql -> ComparedOutcome.of(ours.session(), sql), mysql, System.out::println);
    for (long seed = first; seed < first + rounds || Instant.now().isBefore(deadline); seed++) {
      comparison.run(seed);
      System.out.printf("-- Seeds %d to %d: %s%n", first, seed, comparison.counts());
    }
    assertThat(comparison.counts())
        .as("The output has a script for each difference")
        .doesNotContainKey(WorkloadComparison.Verdict.DIFFERENT);
  }
}

package io.arrowraft.sql.execute.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.testing.TestSession;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how many rows and round trips a query needs, given the indexes that exist. */
class AccessPathTest {
  private static TestSession sql;

  @BeforeAll
  static void load() {
    sql = LocalSessions.open();
    sql.run(
        "CREATE TABLE users (id INT PRIMARY KEY, email VARCHAR(40) NOT NULL, team INT, state INT, code CHAR(6), UNIQUE KEY by_email (email), KEY by_team (team), KEY by_state (state), KEY by_code (code))",
        "CREATE TABLE posts (author BIGINT, n INT, score INT, PRIMARY KEY (author, n))");
    sql.run(
        LocalSessions.inserts(
            "users", 1200, i -> "%d, 'u%04d', %d, %d, 'c%d'".formatted(i, i, i / 4, i % 2, i)));
    sql.run(LocalSessions.inserts("posts", 1500, i -> (i + 4) / 5 + ", " + i % 5 + ", " + i));
  }

  @AfterAll
  static void close() {
    sql.close();
  }

  @ParameterizedTest(name = "{3}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          # Rows returned, rows read, round trips, query.
            1 |   1 | 1 | SELECT * FROM users WHERE id = 7
            1 |   1 | 1 | SELECT * FROM users WHERE id = '7'
            1 |   1 | 1 | SELECT * FROM users WHERE 7.0 = id AND state = 1
            0 |   0 | 1 | SELECT * FROM users WHERE id = 5000000000
            3 |   3 | 1 | SELECT * FROM users WHERE id IN (9, 3, 3, 5000) OR id = 4
          100 | 100 | 1 | SELECT * FROM users WHERE id BETWEEN 101 AND 200
            1 |   1 | 2 | SELECT * FROM users WHERE email = 'u0007'
            1 |   1 | 2 | SELECT id FROM users WHERE email = 'u0007'
            5 |   6 | 5 | SELECT * FROM users WHERE email = 'u0007' OR team = 1 OR id = 99
            1 |   1 | 2 | SELECT * FROM users WHERE code = 'c7'
           10 |  10 | 2 | SELECT * FROM users WHERE email LIKE 'u001%'
            8 |   8 | 2 | SELECT * FROM users WHERE team IN (3, 200)
            2 |   4 | 3 | SELECT * FROM users WHERE state = 1 AND team = 3
            5 |   5 | 1 | SELECT * FROM posts WHERE author = 3
            2 |   2 | 1 | SELECT * FROM posts WHERE author = 3 AND n > 2
            2 |   2 | 1 | SELECT * FROM posts WHERE (author, n) IN ((3, 1), (200, 4))
            6 |   6 | 1 | SELECT * FROM posts WHERE (author, n) > (299, 3)
            6 |   6 | 1 | SELECT * FROM posts WHERE struct(author, n) > struct(299, 3)
            8 |   8 | 1 | SELECT * FROM posts WHERE struct(author, n) <= struct(2, 2)
            1 |   1 | 1 | SELECT * FROM posts WHERE struct(author, n) = struct(2, 2)
            1 |   1 | 1 | SELECT * FROM users WHERE id = 7e0
            4 |   4 | 1 | SELECT * FROM posts WHERE (author, n) > (7, 3) ORDER BY author, n LIMIT 4
            3 |   3 | 1 | SELECT * FROM users ORDER BY id DESC LIMIT 3
            3 |   8 | 1 | SELECT * FROM users ORDER BY id LIMIT 3 OFFSET 5
            3 |   3 | 2 | SELECT * FROM users ORDER BY email DESC LIMIT 3
            2 |   2 | 2 | SELECT * FROM users WHERE state = 1 ORDER BY id DESC LIMIT 2
            1 |   2 | 2 | SELECT min(id), max(id) FROM users
            1 |   1 | 1 | SELECT max(n) FROM posts WHERE author = 9
            1 |   2 | 2 | SELECT * FROM users WHERE id = (SELECT max(author) FROM posts)
          200 | 400 | 2 | SELECT * FROM users u JOIN posts p ON u.id = p.author WHERE p.author > 260 AND u.id + p.n > 0
            5 |   6 | 3 | SELECT * FROM posts p JOIN users u ON u.id = p.author WHERE email = 'u0007'
           20 |  25 | 4 | SELECT * FROM posts p, users a, users b WHERE p.author = a.id AND a.team = b.team AND b.id = 9
            4 |  24 | 3 | SELECT id, (SELECT count(*) FROM posts WHERE author = id) FROM users WHERE team = 2
            4 |  24 | 2 | SELECT id, (SELECT score FROM posts WHERE author = id ORDER BY n DESC LIMIT 1) FROM users WHERE team = 2
            5 |  20 | 2 | SELECT n, (SELECT count(*) FROM users WHERE team = author) FROM posts WHERE author = 2
            5 |  10 | 2 | SELECT * FROM users WHERE id IN (SELECT score FROM posts WHERE author = 4)
            1 | 103 | 2 | SELECT * FROM users u JOIN (SELECT * FROM users ORDER BY id LIMIT 100) f ON f.team = u.id WHERE u.id IN (25, 26, 27) AND u.id > 0
            3 |   4 | 2 | SELECT * FROM posts p LEFT JOIN users u ON u.id = p.author ORDER BY author, n LIMIT 3
          """)
  void readsOnlyWhatTheQueryNeeds(int returned, int readMax, int roundTripsMax, String query) {
    LocalSessions.Measured result = LocalSessions.measure(sql, query);
    String plan = LocalSessions.explain(sql, query);
    assertThat(result.rows()).as(plan).hasSize(returned);
    assertThat(result.rowsRead())
        .as("rows read by%n%s", plan)
        .isBetween((long) Math.min(1, returned), (long) readMax);
    assertThat(result.roundTrips())
        .as("round trips of%n%s", plan)
        .isLessThanOrEqualTo(roundTripsMax);
  }

  @Test
  void readsALongInListInBatches() {
    String keys =
        IntStream.range(0, 1100).mapToObj(i -> "" + 2 * i).collect(Collectors.joining(","));
    LocalSessions.Measured result =
        LocalSessions.measure(sql, "SELECT count(*) FROM users WHERE id IN (" + keys + ")");
    assertThat(result).isEqualTo(new LocalSessions.Measured(List.of("600"), 600, 2));
  }

  @Test
  void stopsReadingWhenTheResultIsClosed() {
    long before = LocalSessions.count(sql, "rows_read");
    try (RowStream rows = ((QueryResult) sql.session().execute("SELECT * FROM posts")).rows()) {
      assertThat(rows.next()).isNotNull();
    }
    assertThat(LocalSessions.count(sql, "rows_read") - before).isEqualTo(256);
  }

  @Test
  void seesTheWritesOfItsTransactionThroughEveryPath() {
    try (TestSession own = LocalSessions.local(sql.another())) {
      own.run(
          "BEGIN",
          "UPDATE users SET team = 900, email = 'moved' WHERE id = 8",
          "DELETE FROM users WHERE id = 9",
          "INSERT INTO users VALUES (2000, 'new', 2, 0, 'n')");
      assertThat(own.rows("SELECT id FROM users WHERE team = 2"))
          .containsExactly("10", "11", "2000");
      assertThat(own.rows("SELECT id FROM users WHERE email IN ('u0008', 'moved', 'u0009')"))
          .containsExactly("8");
      assertThat(own.rows("SELECT max(id), max(team) FROM users")).containsExactly("2000|900");
      own.run("ROLLBACK");
    }
  }

  @Test
  void ignoresTheIndexEntryOfARowThatChangedBetweenItsSnapshotAndItsWrite() {
    try (TestSession own = LocalSessions.local(sql.another())) {
      own.run("BEGIN");
      assertThat(own.rows("SELECT id FROM users WHERE code = 'c600'")).containsExactly("600");
      sql.run("UPDATE users SET code = 'other' WHERE id = 600");
      own.run("UPDATE users SET code = 'own' WHERE id = 600");
      assertThat(own.rows("SELECT code FROM users WHERE code IN ('c600', 'other', 'own')"))
          .containsExactly("own");
    }
  }

  @Test
  void estimatesOneRowForEachTableInAChainOfLookups() {
    StringBuilder query = new StringBuilder("EXPLAIN SELECT u63.email FROM users u0");
    for (int i = 1; i < 64; i++) {
      query.append(" JOIN users u%d ON u%<d.id = u%d.team".formatted(i, i - 1));
    }
    try (TestSession routed = sql.another()) {
      assertThat(routed.rows(query + " WHERE u0.id = 600").get(0))
          .isEqualTo("Route: local (reads about 64 rows)");
    }
  }

  @Test
  void explainsOperatorsIndexesAndLocks() {
    assertThat(
            LocalSessions.explain(
                sql,
                "SELECT score FROM posts p JOIN users u ON u.id = p.author WHERE team = 2 ORDER BY score LIMIT 2 FOR UPDATE NOWAIT"))
        .containsSubsequence(
            "Limit 2",
            "Top 2 by score",
            "Index join (inner)",
            "Range scan users by index by_team on (team), 1 range, for update",
            "Range scan posts by primary key on (author), join keys, for update nowait");
  }
}

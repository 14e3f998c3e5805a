package io.arrowraft.sql.flight;

import static io.arrowraft.sql.flight.FlightTestClient.SERVER;
import static io.arrowraft.sql.flight.FlightTestClient.fails;
import static io.arrowraft.sql.flight.FlightTestClient.rest;
import static io.arrowraft.testkit.Waiting.await;
import static org.apache.arrow.flight.FlightStatusCode.CANCELLED;
import static org.apache.arrow.flight.FlightStatusCode.RESOURCE_EXHAUSTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.testing.SqlFixture;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.arrow.flight.CancelFlightInfoRequest;
import org.apache.arrow.flight.CancelStatus;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.FlightStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests how results are split into batches, paced, buffered and cancelled. */
class FlightResultsIT {
  private static final int ROWS = 2_000;
  private static final String NAMESPACE = SqlFixture.newNamespace();

  /** A result of 2 GB, which no test reads to its end. */
  private static final String HUGE = "SELECT repeat(s, 250000) AS huge_result FROM t";

  private final FlightTestClient client = FlightTestClient.connect(SERVER, NAMESPACE);
  private final FlightTestClient other = FlightTestClient.connect(SERVER, NAMESPACE);

  @BeforeAll
  static void createTable() {
    try (FlightTestClient setup = FlightTestClient.connect(SERVER, NAMESPACE)) {
      setup.run(
          "CREATE TABLE t (id INT PRIMARY KEY, s STRING)",
          IntStream.range(0, ROWS)
              .mapToObj(id -> "(%d, '%04d')".formatted(id, id))
              .collect(Collectors.joining(",", "INSERT INTO t VALUES ", "")));
    }
  }

  @AfterEach
  void releasesAllMemory() {
    client.close();
    other.close();
    await("the server has released its memory").until(() -> SERVER.allocatedBytes() == 0);
  }

  private static double resultRows(String source) {
    return SqlFixture.engine()
        .context()
        .meters()
        .get("arrowraft_sql_flight_result_rows_total")
        .tag("source", source)
        .counter()
        .count();
  }

  @Test
  void wideRowsAreSplitIntoBatchesThatClientsAccept() {
    List<String> rows =
        client.rows(
            "SELECT id, array(id, NULL), map(s, named_struct('a', id)), NULL, repeat(s, 100000)"
                + " FROM t WHERE id < 40 ORDER BY id");
    assertThat(rows).hasSize(40);
    for (int id = 0; id < rows.size(); id++) {
      String start = "%1$d|[%1$d,null]|[{\"key\":\"%1$04d\",\"value\":{\"a\":%1$d}}]|null|";
      assertThat(rows.get(id).equals(start.formatted(id) + "%04d".formatted(id).repeat(100_000)))
          .as("row %d: %.80s", id, rows.get(id))
          .isTrue();
    }
  }

  @Test
  void variantsAreSentAsJson() {
    assertThat(client.rows("SELECT parse_json('{\"a\": [1]}'), parse_json('\"x\"'), 1"))
        .containsExactly("{\"a\":[1]}|\"x\"|1");
  }

  @Test
  void coprocessorBatchesAreSentWithoutConversionToRows() {
    client.run("SET arrowraft_route = 'local'");
    List<String> expected = client.rows("SELECT s, id FROM t WHERE id % 2 = 0");
    client.run("SET arrowraft_route = 'coprocessor'");
    double converted = resultRows("rows");
    double columnar = resultRows("batches");
    assertThat(client.rows("SELECT s, id FROM t WHERE id % 2 = 0"))
        .containsExactlyInAnyOrderElementsOf(expected);
    assertThat(resultRows("rows")).isEqualTo(converted);
    assertThat(resultRows("batches")).isEqualTo(columnar + ROWS / 2.0);
  }

  @Test
  void queryWaitsForTheReaderAndStopsWhenItsStreamIsCancelled() throws Exception {
    double before = resultRows("rows");
    try (FlightStream stream = client.stream(client.sql().execute(HUGE))) {
      for (int batch = 0; batch < 20; batch++) {
        assertThat(stream.next()).isTrue();
      }
      assertThat(resultRows("rows") - before).isLessThan(ROWS / 10.0);
      assertThat(other.isRunning("huge_result")).isTrue();
    }
    await("the query has stopped").until(() -> !other.isRunning("huge_result"));
    assertThat(resultRows("rows") - before).isLessThan(ROWS / 2.0);
    assertThat(client.rows("SELECT 1")).containsExactly("1");
  }

  @Test
  void cancelFlightInfoStopsTheQuery() {
    FlightInfo info = client.sql().execute(HUGE);
    assertThat(client.sql().cancelFlightInfo(new CancelFlightInfoRequest(info)).getStatus())
        .isEqualTo(CancelStatus.CANCELLED);
    assertThat(other.isRunning("huge_result")).isFalse();
    fails(CANCELLED, SqlError.INTERRUPTED, () -> client.rows(info));
  }

  @Test
  void openResultsSurviveLaterStatements() {
    String query = "SELECT repeat(s, 2000) FROM t";
    FlightStream reading = client.stream(client.sql().execute(query));
    assertThat(reading.next()).isTrue();
    int first = reading.getRoot().getRowCount();
    FlightInfo unread = client.sql().execute(query);
    assertThat(client.rows("SELECT 1")).containsExactly("1");
    assertThat(first + rest(reading).size()).isEqualTo(ROWS);
    assertThat(client.rows(unread).size()).isEqualTo(ROWS);
  }

  @Test
  void resultThatIsTooLargeToBufferFailsInsteadOfBeingTruncated() {
    FlightInfo huge = client.sql().execute(HUGE);
    assertThat(client.rows("SELECT 1")).containsExactly("1");
    assertThat(fails(RESOURCE_EXHAUSTED, SqlError.MEMORY_LIMIT, () -> client.rows(huge)))
        .contains("second connection");
  }
}

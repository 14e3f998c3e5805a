package io.arrowraft.sql.flight;

import static io.arrowraft.sql.flight.FlightTestClient.ALLOCATOR;
import static io.arrowraft.sql.flight.FlightTestClient.SERVER;
import static io.arrowraft.sql.flight.FlightTestClient.fails;
import static io.arrowraft.testkit.Waiting.await;
import static org.apache.arrow.flight.FlightStatusCode.ALREADY_EXISTS;
import static org.apache.arrow.flight.FlightStatusCode.CANCELLED;
import static org.apache.arrow.flight.FlightStatusCode.INVALID_ARGUMENT;
import static org.apache.arrow.flight.FlightStatusCode.NOT_FOUND;
import static org.apache.arrow.flight.FlightStatusCode.UNIMPLEMENTED;
import static org.apache.arrow.flight.SessionOptionValueFactory.makeSessionOptionValue;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.testing.SqlFixture;
import io.grpc.Context;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.arrow.flight.Action;
import org.apache.arrow.flight.FlightCallHeaders;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.GetSessionOptionsRequest;
import org.apache.arrow.flight.HeaderCallOption;
import org.apache.arrow.flight.SetSessionOptionsRequest;
import org.apache.arrow.flight.SetSessionOptionsResult;
import org.apache.arrow.flight.SetSessionOptionsResult.ErrorValue;
import org.apache.arrow.flight.sql.FlightSqlClient;
import org.apache.arrow.flight.sql.FlightSqlClient.PreparedStatement;
import org.apache.arrow.flight.sql.FlightSqlClient.Savepoint;
import org.apache.arrow.flight.sql.FlightSqlClient.Transaction;
import org.apache.arrow.flight.sql.impl.FlightSql.ActionEndSavepointRequest;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Field;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests statements, transactions and cancellation through Arrow's Java client. */
class FlightStatementsIT {
  private final String namespace = SqlFixture.newNamespace();
  private final FlightTestClient client = FlightTestClient.connect(SERVER, namespace);
  private final FlightTestClient other = FlightTestClient.connect(SERVER, namespace);

  @BeforeEach
  void createTable() {
    client.run("CREATE TABLE t (id INT PRIMARY KEY, n INT)", "INSERT INTO t VALUES (1, 0)");
  }

  @AfterEach
  void releasesAllMemory() {
    client.close();
    other.close();
    await("the server has released its memory").until(() -> SERVER.allocatedBytes() == 0);
  }

  /** Returns one batch with the same integers in each column. */
  private static VectorSchemaRoot integers(int columns, IntStream values) {
    int[] rows = values.toArray();
    IntVector[] vectors = new IntVector[columns];
    for (int column = 0; column < columns; column++) {
      vectors[column] = new IntVector("c" + column, ALLOCATOR);
      for (int row = 0; row < rows.length; row++) {
        vectors[column].setSafe(row, rows[row]);
      }
      vectors[column].setValueCount(rows.length);
    }
    return VectorSchemaRoot.of(vectors);
  }

  private long executeMany(String sql, int columns, IntStream values) {
    try (PreparedStatement statement = client.sql().prepare(sql)) {
      statement.setParameters(integers(columns, values));
      return statement.executeUpdate();
    }
  }

  @Test
  void updateSentAsQueryRunsOnceWithoutBeingFetched() {
    FlightInfo info = client.sql().execute("UPDATE t SET n = n + 1");
    assertThat(info.getRecords()).isEqualTo(1);
    assertThat(info.getEndpoints()).isEmpty();
    client.sql().getExecuteSchema("UPDATE t SET n = n + 1");
    assertThat(other.rows("SELECT n FROM t")).containsExactly("1");
  }

  @Test
  void resultIsThatOfTheExecutionAndCanBeReadOnceByItsSession() {
    FlightInfo info = client.sql().execute("SELECT n FROM t");
    other.run("UPDATE t SET n = 7");
    fails(NOT_FOUND, SqlError.INVALID_ARGUMENT, () -> other.rows(info));
    assertThat(client.rows(info)).containsExactly("0");
    fails(NOT_FOUND, SqlError.INVALID_ARGUMENT, () -> client.rows(info));
  }

  @Test
  void errorsCarryStatusSqlStateAndVendorCode() {
    fails(INVALID_ARGUMENT, SqlError.SYNTAX, () -> client.rows("SELECT FROM WHERE ("));
    fails(NOT_FOUND, SqlError.UNKNOWN_TABLE, () -> client.rows("SELECT * FROM missing"));
    fails(ALREADY_EXISTS, SqlError.DUPLICATE_KEY, () -> client.run("INSERT INTO t VALUES (1, 1)"));
    fails(INVALID_ARGUMENT, SqlError.DIVISION_BY_ZERO, () -> client.rows("SELECT 1 / n FROM t"));
    String huge = "SELECT `" + "\u00e9".repeat(20_000) + "` FROM t";
    fails(INVALID_ARGUMENT, SqlError.UNKNOWN_COLUMN, () -> client.rows(huge));
  }

  @Test
  void preparedQueryIsDescribedAndRunsWithItsLatestArguments() {
    try (PreparedStatement query = client.sql().prepare("SELECT id, n FROM t WHERE id = ?");
        PreparedStatement show = client.sql().prepare("SHOW TABLES")) {
      assertThat(query.getResultSetSchema().getFields())
          .extracting(Field::getName)
          .containsExactly("id", "n");
      assertThat(query.getParameterSchema().getFields()).hasSize(1);
      assertThat(show.getResultSetSchema().getFields()).isNotEmpty();
      fails(INVALID_ARGUMENT, SqlError.INVALID_ARGUMENT, query::execute);
      query.setParameters(integers(1, IntStream.of(1)));
      assertThat(client.rows(query.execute())).containsExactly("1|0");
      query.setParameters(integers(1, IntStream.of(2)));
      FlightInfo info = query.execute();
      assertThat(client.rows(info)).isEmpty();
      fails(
          NOT_FOUND, SqlError.INVALID_ARGUMENT, () -> other.flight().getInfo(info.getDescriptor()));
      query.setParameters(integers(1, IntStream.of(1, 2)));
      assertThatThrownBy(query::execute).hasMessageContaining("exactly one row");
    }
  }

  @Test
  void parameterBatchRunsEveryRowInOrder() {
    assertThat(executeMany("INSERT INTO t VALUES (?, ?)", 2, IntStream.range(2, 1_202)))
        .isEqualTo(1_200);
    assertThat(client.rows("SELECT count(*), sum(id - n) FROM t")).containsExactly("1201|1");
    assertThat(executeMany("UPDATE t SET n = 10 * n + ? WHERE id = 1", 1, IntStream.of(1, 2, 3)))
        .isEqualTo(3);
    client.run("SET arrowraft_dialect = 'mysql'");
    executeMany(
        "INSERT INTO t VALUES (?, ?) ON DUPLICATE KEY UPDATE n = n + 1", 2, IntStream.of(1, 1));
    assertThat(client.rows("SELECT n FROM t WHERE id = 1")).containsExactly("125");
  }

  @Test
  void failedParameterBatchLeavesNoRowsAndKeepsTheTransaction() {
    for (boolean inTransaction : new boolean[] {false, true}) {
      if (inTransaction) {
        client.run("BEGIN", "INSERT INTO t VALUES (-1, 0)");
      }
      IntStream lastIsDuplicate = IntStream.concat(IntStream.range(2, 700), IntStream.of(1));
      assertThatThrownBy(() -> executeMany("INSERT INTO t VALUES (?, ?)", 2, lastIsDuplicate))
          .hasMessageContaining("ERROR 1062");
    }
    client.run("COMMIT");
    assertThat(other.rows("SELECT id FROM t ORDER BY id")).containsExactly("-1", "1");
  }

  @Test
  void rejectsTheJavaClientsRollbackToASavepointWhichIsSentAsARelease() {
    Transaction transaction = client.sql().beginTransaction();
    Savepoint savepoint = client.sql().beginSavepoint(transaction, "a");
    fails(UNIMPLEMENTED, SqlError.UNSUPPORTED, () -> client.sql().rollback(savepoint));
  }

  @Test
  void jdbcDriverWritesOnlyIfItAcceptsAutocommit() {
    String update = "UPDATE " + namespace + ".t SET n = n + 1";
    try (FlightTestClient jdbc = FlightTestClient.connectAs("JDBC Flight SQL Driver 19.0.0");
        FlightTestClient accepting = FlightTestClient.connectAs("JDBC Flight SQL Driver 19.0.0")) {
      fails(UNIMPLEMENTED, SqlError.UNSUPPORTED, () -> jdbc.run(update));
      jdbc.run("BEGIN");
      fails(UNIMPLEMENTED, SqlError.UNSUPPORTED, () -> jdbc.run(update));
      FlightCallHeaders headers = new FlightCallHeaders();
      headers.insert("autocommit", "true");
      accepting.sql().executeUpdate(update, new HeaderCallOption(headers));
    }
    assertThat(other.rows("SELECT n FROM t")).containsExactly("1");
  }

  @Test
  void recognizesAnOldJdbcDriverByItsCookies() {
    String update = "UPDATE " + namespace + ".t SET n = n + 1";
    try (FlightTestClient jdbc = FlightTestClient.connectWithCookies();
        FlightSqlClient.PreparedStatement prepared = jdbc.sql().prepare(update)) {
      fails(UNIMPLEMENTED, SqlError.UNSUPPORTED, prepared::executeUpdate);
      fails(UNIMPLEMENTED, SqlError.UNSUPPORTED, prepared::execute);
    }
    assertThat(other.rows("SELECT n FROM t")).containsExactly("0");
  }

  @Test
  void transactionCommitsAndRollsBackToSavepoints() {
    try (FlightTestClient correct = FlightTestClient.connectAs("correct")) {
      correct.run("USE " + namespace);
      useSavepoints(correct);
    }
  }

  private void useSavepoints(FlightTestClient client) {
    Transaction transaction = client.sql().beginTransaction();
    client.sql().executeUpdate("UPDATE t SET n = 1", transaction);
    Savepoint savepoint = client.sql().beginSavepoint(transaction, "a");
    client.sql().executeUpdate("UPDATE t SET n = 2", transaction);
    // FlightSqlClient.rollback(Savepoint) wrongly sends the action for a release.
    ActionEndSavepointRequest rollback =
        ActionEndSavepointRequest.newBuilder()
            .setSavepointId(ByteString.copyFrom(savepoint.getSavepointId()))
            .setAction(ActionEndSavepointRequest.EndSavepoint.END_SAVEPOINT_ROLLBACK)
            .build();
    client
        .flight()
        .doAction(new Action("EndSavepoint", Any.pack(rollback).toByteArray()))
        .forEachRemaining(none -> {});
    client.sql().release(savepoint);
    fails(NOT_FOUND, SqlError.INVALID_ARGUMENT, () -> client.sql().release(savepoint));
    fails(NOT_FOUND, SqlError.INVALID_ARGUMENT, () -> other.sql().commit(transaction));
    fails(INVALID_ARGUMENT, SqlError.INVALID_ARGUMENT, () -> client.run("DELETE FROM t"));
    assertThat(other.rows("SELECT n FROM t")).containsExactly("0");
    client.sql().commit(transaction);
    assertThat(other.rows("SELECT n FROM t")).containsExactly("1");
    fails(NOT_FOUND, SqlError.INVALID_ARGUMENT, () -> client.sql().commit(transaction));
    client.run("UPDATE t SET n = 3");
    assertThat(other.rows("SELECT n FROM t")).containsExactly("3");
  }

  @Test
  void statementsAfterDdlCanStillBeRolledBack() {
    Transaction transaction = client.sql().beginTransaction();
    client.sql().executeUpdate("CREATE TABLE u (id INT PRIMARY KEY)", transaction);
    client.sql().executeUpdate("DELETE FROM t", transaction);
    client.sql().rollback(transaction);
    assertThat(other.rows("SELECT id FROM t")).containsExactly("1");
  }

  @Test
  void cancelledCallStopsItsStatement() {
    other.run("BEGIN", "UPDATE t SET n = 1");
    try (Context.CancellableContext call = Context.current().withCancellation()) {
      Runnable update = () -> client.run("UPDATE t SET n = 4711");
      CompletableFuture.runAsync(call.wrap(update));
      await("the update waits for the lock").until(() -> other.isRunning("4711"));
    }
    await("the update has stopped").until(() -> !other.isRunning("4711"));
    other.run("COMMIT");
    assertThat(client.rows("SELECT n FROM t")).containsExactly("1");
  }

  @Test
  void cancelActionFailsTheRunningStatement() {
    other.run("BEGIN", "UPDATE t SET n = 1");
    CompletableFuture<String> update =
        CompletableFuture.supplyAsync(
            () ->
                fails(CANCELLED, SqlError.INTERRUPTED, () -> client.run("UPDATE t SET n = 4712")));
    await("the update waits for the lock").until(() -> other.isRunning("4712"));
    client.flight().doAction(new Action("CancelStatement")).forEachRemaining(none -> {});
    update.join();
    assertThat(client.rows("SELECT n FROM t")).containsExactly("0");
  }

  @Test
  void droppedConnectionRollsBackItsTransaction() {
    FlightTestClient leaving = FlightTestClient.connect(SERVER, namespace);
    leaving.run("BEGIN", "UPDATE t SET n = 100");
    leaving.drop();
    client.run("UPDATE t SET n = n + 1");
    assertThat(client.rows("SELECT n FROM t")).containsExactly("1");
  }

  @Test
  void sessionOptionsSetTheNamespaceAndVariables() {
    String second = SqlFixture.newNamespace();
    SetSessionOptionsResult result =
        client
            .sql()
            .setSessionOptions(
                new SetSessionOptionsRequest(
                    Map.of(
                        "schema", makeSessionOptionValue(second),
                        "time_zone", makeSessionOptionValue("Asia/Tokyo"),
                        "max_execution_time", makeSessionOptionValue("soon"),
                        "unknown", makeSessionOptionValue(1L),
                        "autocommit=0, x", makeSessionOptionValue(1L))));
    assertThat(result.getErrors())
        .containsOnly(
            Map.entry(
                "max_execution_time", new SetSessionOptionsResult.Error(ErrorValue.INVALID_VALUE)),
            Map.entry("unknown", new SetSessionOptionsResult.Error(ErrorValue.INVALID_NAME)),
            Map.entry(
                "autocommit=0, x", new SetSessionOptionsResult.Error(ErrorValue.INVALID_NAME)));
    assertThat(client.sql().getSessionOptions(new GetSessionOptionsRequest()).getSessionOptions())
        .containsEntry("schema", makeSessionOptionValue(second))
        .containsEntry("time_zone", makeSessionOptionValue("Asia/Tokyo"))
        .containsEntry("autocommit", makeSessionOptionValue(true));
  }
}

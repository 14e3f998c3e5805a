package io.arrowraft.sql.mysql;

import static io.arrowraft.sql.mysql.MySqlFixture.rows;
import static io.arrowraft.sql.mysql.MySqlFixture.run;
import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.sql.testing.SqlFixture;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class ShutdownIT {
  @Test
  void drainClosesIdleConnectionsAndLetsTransactionsFinish() throws Exception {
    String namespace = SqlFixture.newNamespace();
    try (MySqlFixture server = MySqlFixture.start(UnaryOperator.identity());
        Connection idle = server.connectTo(namespace);
        Connection busy = server.connectTo(namespace);
        Connection other = MySqlFixture.shared().connectTo(namespace)) {
      run(busy, "CREATE TABLE t (id INT PRIMARY KEY)", "BEGIN", "INSERT INTO t VALUES (1)");

      assertThat(server.engine().drain(Duration.ZERO)).isPositive();

      await("the idle connection is closed").until(() -> server.server().connectionCount() == 1);
      assertThatThrownBy(() -> run(idle, "SELECT 1")).isInstanceOf(SQLException.class);
      assertThatThrownBy(() -> server.connectTo(namespace))
          .hasMessageContaining("shutdown in progress");
      run(busy, "INSERT INTO t VALUES (2)", "COMMIT");
      assertThat(server.engine().drain(Duration.ofMinutes(1))).isZero();
      assertThat(rows(other, "SELECT id FROM t ORDER BY id")).containsExactly("1", "2");
    }
  }

  @Test
  void statementThatFailsDuringTheDrainHasNoEffect() throws Exception {
    String namespace = SqlFixture.newNamespace();
    try (MySqlFixture server = MySqlFixture.start(UnaryOperator.identity());
        Connection writer = server.connectTo(namespace);
        Connection other = MySqlFixture.shared().connectTo(namespace)) {
      run(writer, "CREATE TABLE t (id INT PRIMARY KEY)");
      FutureTask<Integer> acknowledged = new FutureTask<>(() -> insertUntilClosed(writer));
      new Thread(acknowledged).start();
      await("rows arrive").until(() -> !rows(other, "SELECT id FROM t WHERE id = 3").isEmpty());

      assertThat(server.engine().drain(Duration.ofMinutes(1))).isZero();

      assertThat(rows(other, "SELECT id FROM t")).hasSize(acknowledged.get());
    }
  }

  private static int insertUntilClosed(Connection connection) {
    for (int count = 0; ; count++) {
      try {
        run(connection, "INSERT INTO t VALUES (" + count + ")");
      } catch (SQLException closed) {
        return count;
      }
    }
  }
}

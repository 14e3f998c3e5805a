package io.arrowraft.sql.mysql.binlog;

import static io.arrowraft.sql.mysql.MySqlFixture.rows;
import static io.arrowraft.sql.mysql.MySqlFixture.run;
import static io.arrowraft.testkit.Waiting.await;

import io.arrowraft.config.Configuration;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.mysql.MySqlFixture;
import io.arrowraft.sql.session.binlog.StoredBinlog;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * A new database, and a server that can write the binlog. The shared server cannot, and serves the
 * consumers. Closing it turns the binlog off, because all tests share the cluster.
 */
final class LoggedDatabase implements AutoCloseable {
  private static final String GUIDE = "integration/docs/operations/binlog.md";

  final String name = SqlFixture.newNamespace();
  final Connection sql = connect();
  private MySqlFixture writer;

  LoggedDatabase() throws SQLException {
    startWriter(settings -> settings);
  }

  static int port() {
    return MySqlFixture.shared().port();
  }

  Connection connect() throws SQLException {
    return MySqlFixture.shared().connectTo(name, "tinyInt1isBit=false");
  }

  /** Gives a server small files and little memory. */
  static Configuration writing(Configuration settings) {
    return settings
        .with(SqlSettings.BINLOG_WRITER, true)
        .with(SqlSettings.BINLOG_POLL_INTERVAL, Duration.ofMillis(50))
        .with(SqlSettings.BINLOG_FILE_SIZE, 16L << 10)
        .with(SqlSettings.BINLOG_SORT_MEMORY, 256L << 10);
  }

  void startWriter(UnaryOperator<Configuration> changed) {
    stopWriter();
    writer = MySqlFixture.start(settings -> changed.apply(writing(settings)));
  }

  void stopWriter() {
    if (writer != null) {
      writer.close();
      writer = null;
    }
  }

  void setBinlog(String mode) throws SQLException {
    run(sql, "ALTER DATABASE " + name + " BINLOG = " + mode);
  }

  record Position(String file, long offset, String gtids) {}

  Position position() throws SQLException {
    return position(sql);
  }

  static Position position(Connection session) throws SQLException {
    String[] status = rows(session, "SHOW BINARY LOG STATUS").get(0).split("\\|", -1);
    return new Position(status[0], Long.parseLong(status[1]), status[4]);
  }

  String value(String expression) throws SQLException {
    return rows(sql, "SELECT " + expression).get(0);
  }

  /** Returns the example of the guide that starts with a fence, for this database and server. */
  String example(String fence) throws IOException {
    String guide = Files.readString(SourceTree.resolve(GUIDE));
    int start = guide.indexOf('\n', guide.indexOf("```" + fence));
    return guide
        .substring(start, guide.indexOf("```", start))
        .replace("shop", name)
        .replaceAll("\\brepl\\b", "repl_" + name)
        .replace("4000", String.valueOf(port()))
        .strip();
  }

  @Override
  public void close() throws SQLException {
    try (sql) {
      if (writer == null) {
        startWriter(settings -> settings);
      }
      for (String status : rows(sql, "SHOW BINLOG STATUS")) {
        for (String logged : status.split("\\|", -1)[0].split(",", -1)) {
          run(sql, "ALTER DATABASE " + (logged.isEmpty() ? name : logged) + " BINLOG = OFF");
        }
      }
      await("the writer has retired")
          .until(
              () ->
                  StoredBinlog.latest(SqlFixture.engine().context().client()).lease().isEmpty()
                      && value("@@log_bin").equals("0"));
    } catch (Exception failure) {
      throw new SQLException(failure);
    } finally {
      stopWriter();
    }
  }
}

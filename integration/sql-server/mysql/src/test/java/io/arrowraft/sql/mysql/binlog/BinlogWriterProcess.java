package io.arrowraft.sql.mysql.binlog;

import static io.arrowraft.sql.mysql.MySqlFixture.rows;
import static io.arrowraft.testkit.Waiting.await;

import io.arrowraft.config.Configuration;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.mysql.MySqlServer;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.testkit.ChildJvm;
import io.arrowraft.testkit.RunningProgram;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;

/** An SQL server that writes the binlog in a separate JVM, so that a test can pause or kill it. */
final class BinlogWriterProcess {
  private static final String PORT_PREFIX = "port=";

  private BinlogWriterProcess() {}

  /** Starts the server, and waits until it writes the binlog. No other writer may be running. */
  static RunningProgram start(LoggedDatabase db) {
    RunningProgram server =
        ChildJvm.of(
                BinlogWriterProcess.class,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx768m")
            .start(SqlFixture.cluster().pdAddress())
            .awaitLine(line -> line.startsWith(PORT_PREFIX), Duration.ofMinutes(1));
    try {
      await("the server writes the binlog")
          .until(() -> server.output().contains(PORT_PREFIX + writerPort(db)));
      return server;
    } catch (Exception | AssertionError failure) {
      server.close();
      throw failure;
    }
  }

  private static String writerPort(LoggedDatabase db) throws Exception {
    String address = rows(db.sql, "SHOW BINLOG STATUS").get(0).split("\\|", -1)[1];
    return address.replaceFirst(".*:", "");
  }

  /** Serves the cluster at the given address until standard input is closed. */
  public static void main(String[] arguments) throws IOException {
    Configuration settings =
        SqlSettings.fixed()
            .with(SqlSettings.PD_ENDPOINTS, List.of(arguments[0]))
            .with(SqlSettings.MYSQL_PORT, 0);
    SqlEngine engine = SqlEngine.start(LoggedDatabase.writing(settings), new SimpleMeterRegistry());
    System.out.println(PORT_PREFIX + MySqlServer.start(engine).port());
    System.in.transferTo(OutputStream.nullOutputStream());
  }
}

package io.arrowraft.sql.mysql.binlog;

import static io.arrowraft.sql.mysql.MySqlFixture.await;
import static io.arrowraft.sql.mysql.MySqlFixture.rows;

import io.arrowraft.config.Configuration;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.mysql.MySqlServer;
import io.arrowraft.sql.testing.ExternalProgram;
import io.arrowraft.sql.testing.SqlFixture;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A Java program that runs until it is closed, with its output in a file. */
record ChildProcess(Process process, Path log) implements AutoCloseable {
  static ChildProcess start(String classPath, String... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx768m",
                "-cp",
                classPath));
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> option.startsWith("--add-opens"))
        .forEach(command::add);
    command.addAll(List.of(arguments));
    Path log =
        Files.createTempFile(
            Files.createDirectories(Path.of("target", "programs")), "java", ".out");
    return new ChildProcess(
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start(),
        log);
  }

  /** Starts an SQL server, and waits until it writes the binlog. No other writer may be running. */
  static ChildProcess writer(LoggedDatabase db) throws Exception {
    ChildProcess server =
        start(
            System.getProperty("java.class.path"),
            Writer.class.getName(),
            SqlFixture.cluster().pdAddress());
    try {
      await("the server has started", () -> server.output().contains("port="));
      await(
          "the server writes the binlog",
          () ->
              server
                  .output()
                  .contains(
                      "port="
                          + rows(db.sql, "SHOW BINLOG STATUS")
                              .get(0)
                              .split("\\|", -1)[1]
                              .replaceFirst(".*:", "")));
      return server;
    } catch (Exception | AssertionError failure) {
      server.close();
      throw failure;
    }
  }

  /** The main class of {@link #writer}. */
  public static final class Writer {
    private Writer() {}

    public static void main(String[] arguments) throws IOException {
      Configuration settings =
          SqlSettings.fixed()
              .with(SqlSettings.PD_ENDPOINTS, List.of(arguments[0]))
              .with(SqlSettings.MYSQL_PORT, 0);
      SqlEngine engine =
          SqlEngine.start(LoggedDatabase.writing(settings), new SimpleMeterRegistry());
      System.out.println("port=" + MySqlServer.start(engine).port());
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  String output() throws IOException {
    return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
  }

  void signal(String name) throws Exception {
    new ExternalProgram("sh").run("-c", "kill -" + name + " " + process.pid()).success();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}

package io.arrowraft.cli.sql;

import static io.arrowraft.testkit.Waiting.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.arrowraft.cli.ArrowraftCommand;
import io.arrowraft.sql.flight.FlightSqlServer;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.testkit.ChildJvm;
import io.arrowraft.testkit.FreePorts;
import io.arrowraft.testkit.Program;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.ExternalTerminal;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code arrowraft sql} against a server in this JVM. */
class SqlShellIT {
  private static final FlightSqlServer SERVER = FlightSqlServer.start(SqlFixture.engine());

  private final TestSession session = SqlFixture.session();

  @TempDir private Path directory;

  private record Outcome(int code, String out, String err) {}

  @BeforeEach
  void createTable() {
    session.run(
        "CREATE TABLE inventory (id INT PRIMARY KEY, description TEXT)",
        "INSERT INTO inventory VALUES (1, 'a,\"b\"'), (2, ''), (3, NULL)");
  }

  @AfterEach
  void closeSession() {
    session.close();
  }

  @AfterAll
  static void stop() {
    SERVER.close();
  }

  private Outcome sql(String... options) {
    return sql(SERVER.port(), options);
  }

  private Outcome sql(int port, String... options) {
    List<String> words =
        new ArrayList<>(List.of("sql", "--port=" + port, "-D", session.namespace()));
    words.addAll(List.of(options));
    String[] arguments = words.toArray(String[]::new);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    PrintStream original = System.out;
    System.setOut(new PrintStream(out));
    try {
      int code =
          ArrowraftCommand.commandLine(arguments).setErr(new PrintWriter(err)).execute(arguments);
      return new Outcome(code, out.toString(UTF_8), err.toString());
    } finally {
      System.setOut(original);
    }
  }

  @Test
  void trainingRunNeedsNoSqlServer() {
    assertThatNoException().isThrownBy(ShellTraining::run);
  }

  @Test
  void csvDistinguishesNullFromAnEmptyString() {
    assertThat(sql("--format=csv", "-e", "SELECT * FROM inventory ORDER BY id"))
        .isEqualTo(new Outcome(0, "id,description\n1,\"a,\"\"b\"\"\"\n2,\"\"\n3,\n", ""));
  }

  @Test
  void createsAForeignKeyToAStringKey() {
    Outcome outcome =
        sql(
            "--format=csv",
            "-e",
            """
            CREATE TABLE p (k VARCHAR(9) PRIMARY KEY);
            CREATE TABLE c (k VARCHAR(9), FOREIGN KEY (k) REFERENCES p (k));
            INSERT INTO p VALUES ('a');
            INSERT INTO c VALUES ('A');
            SELECT p.k FROM p JOIN c ON c.k = p.k;
            INSERT INTO c VALUES ('b');""");
    assertThat(outcome.out()).isEqualTo("k\na\n");
    assertThat(outcome.err()).startsWith("arrowraft: line 6: ERROR 1452");
  }

  @Test
  void startsInMySqlsDialectAndFollowsAChangeOfDialect() {
    Outcome outcome =
        sql(
            "--format=csv",
            "-e",
            """
            SELECT length('é') # MySQL's length counts bytes;
              AS n;
            SET arrowraft_dialect = 'spark';
            SELECT length('é') /* /* nested */ ; */ AS n;""");
    assertThat(outcome).isEqualTo(new Outcome(0, "n\n2\nn\n1\n", ""));
  }

  @Test
  void jsonFormatsEveryType() {
    Outcome outcome =
        sql(
            "--format=json",
            "-e",
            """
            SET time_zone = '+02:00', arrowraft_dialect = 'spark';
            SELECT true a, 0.00000001 b, double('NaN') c, X'00FF' d, DATE '1969-12-31' e,
              TIMESTAMP '2024-01-02 03:04:05.5Z' f, TIMESTAMP_NTZ '1960-01-02 03:04:00.25' g,
              array(map(1, named_struct('s', '"', 'n', NULL))) h, parse_json('[1, "x"]') i""");
    assertThat(outcome.out() + outcome.err())
        .isEqualTo(
            """
            {"a":true,"b":0.00000001,"c":"NaN","d":"0x00FF","e":"1969-12-31",\
            "f":"2024-01-02 05:04:05.5","g":"1960-01-02 03:04:00.25",\
            "h":[{"1":{"s":"\\"","n":null}}],"i":[1,"x"]}
            """);
  }

  @Test
  void scriptStopsAtAnErrorAndReportsItsLineUnlessForced() throws IOException {
    Path script = directory.resolve("script.sql");
    Files.writeString(
        script, "-- A comment.\n\nSELECT *\nFROM missing;\nSELECT 1 AS id, 2 AS other\\G");
    Outcome stopped = sql("-f", script.toString());
    assertThat(stopped.code()).isEqualTo(1);
    assertThat(stopped.out()).isEmpty();
    assertThat(stopped.err()).startsWith("arrowraft: " + script + ":3: ERROR 1146 (42S02): ");
    Outcome forced = sql("--force", "-f", script.toString());
    assertThat(forced.code()).isEqualTo(1);
    assertThat(forced.out()).endsWith(" 1. row " + "*".repeat(27) + "\n   id: 1\nother: 2\n");
  }

  @Test
  void scriptThatEndsInATransactionFailsAndRollsBack() {
    Outcome outcome = sql("-e", "BEGIN; DELETE FROM inventory");
    assertThat(outcome.code()).isEqualTo(1);
    assertThat(outcome.err()).contains("rolled back");
    assertThat(session.rows("SELECT id FROM inventory FOR UPDATE NOWAIT")).hasSize(3);
  }

  @Test
  void connectionFailuresNameTheRemedy() throws IOException {
    int unused = FreePorts.one();
    Outcome absent = sql(unused, "-e", "SELECT 1");
    Outcome plain = sql("--tls", "-e", "SELECT 1");
    Outcome denied = sql("--user=unknown", "-e", "SELECT 1");
    assertThat(absent.err()).contains("No SQL server is listening", "--host");
    assertThat(plain.err()).contains("that it uses TLS");
    assertThat(denied.err()).contains("ERROR 1045");
    assertThat(List.of(absent, plain, denied)).allMatch(outcome -> outcome.code() == 3);
  }

  @Test
  void readsStandardInputWithoutLoadingSpark() throws Exception {
    String user = "shell_" + session.namespace();
    session.run("CREATE USER " + user + " IDENTIFIED BY 'secret'");
    Path classes = directory.resolve("classes.log");
    Program shell =
        ChildJvm.tool("java")
            .withArguments(
                "-XX:TieredStopAtLevel=1",
                "-XX:+IgnoreUnrecognizedVMOptions",
                "--sun-misc-unsafe-memory-access=allow",
                "--enable-native-access=ALL-UNNAMED",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "-Xlog:class+load:file=" + classes + ":none",
                "-cp",
                System.getProperty("java.class.path"),
                ArrowraftCommand.class.getName(),
                "sql",
                "--port=" + SERVER.port(),
                "--user=" + user,
                "--format=csv")
            .withInput("SELECT 'é' AS s")
            .withEnvironment(Map.of("ARROWRAFT_PASSWORD", "secret", "LC_ALL", "C"));

    assertThat(shell.run().success()).isEqualTo("s\né\n");
    assertThat(Files.readAllLines(classes))
        .anyMatch(line -> line.startsWith(SqlConnection.class.getName()))
        .noneMatch(line -> line.startsWith("org.apache.spark.") || line.startsWith("scala."));
  }

  @Test
  void interactiveSessionCompletesCancelsAndKeepsPasswordsOutOfTheHistory() throws Exception {
    Path history = directory.resolve("history");
    ByteArrayOutputStream screen = new ByteArrayOutputStream();
    SqlConnection.Server address =
        new SqlConnection.Server("127.0.0.1", SERVER.port(), false, Optional.empty());
    try (PipedOutputStream keys = new PipedOutputStream();
        Terminal terminal =
            new ExternalTerminal("test", "xterm", new PipedInputStream(keys), screen, UTF_8);
        SqlConnection connection =
            SqlConnection.open(address, "root", "", Optional.of(session.namespace()))) {
      terminal.setSize(Size.of(200, 50));
      InteractiveShell shell =
          new InteractiveShell(connection, ResultPrinter.Format.table, terminal, history);
      CompletableFuture<Void> running = CompletableFuture.runAsync(shell::run);
      Keyboard user = new Keyboard(keys, screen);
      user.type("", session.namespace() + "> ");
      user.type("help\r", "Ctrl-R");
      user.type("begin;\r", session.namespace() + "*> ");
      user.type("sele\tid from inve\t\rwhere descrip\t= '';\r", "|  2 |");
      user.type("CREATE USER x IDENTIFED BY 'secret';\r", "ERROR 1064");

      session.run("BEGIN", "DELETE FROM inventory");
      user.type("UPDATE inventory SET id = 4714; COMMIT;\r", "");
      await("the update to run")
          .untilAsserted(
              () ->
                  assertThat(session.rows("SHOW PROCESSLIST").toString())
                      .as(() -> screen.toString(UTF_8))
                      .contains("4714"));
      terminal.raise(Terminal.Signal.INT);
      user.type("", "Skipped 1 later statement.");
      user.type("exit\r", "The open transaction was rolled back.");
      running.get(1, TimeUnit.MINUTES);
    }
    assertThat(screen.toString(UTF_8)).contains("ERROR 1317", "1 row (");
    assertThat(Files.readString(history))
        .contains("select id from inventory")
        .doesNotContain("secret");
  }

  private record Keyboard(PipedOutputStream keys, ByteArrayOutputStream screen) {
    void type(String input, String expected) throws IOException {
      keys.write(input.getBytes(UTF_8));
      keys.flush();
      await("the shell's response")
          .untilAsserted(() -> assertThat(screen.toString(UTF_8)).contains(expected));
    }
  }
}

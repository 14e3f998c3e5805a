package io.arrowraft.cli.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.arrowraft.cli.sql.ResultPrinter.Format;
import io.arrowraft.cli.sql.StatementSplitter.Statement;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code arrowraft sql}. */
@Command(
    name = "sql",
    mixinStandardHelpOptions = true,
    description = {
      "Run SQL on an SQL server, interactively or from a script.",
      "Without -e or -f, it starts a shell, or reads standard input if that is not a terminal."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:All statements succeeded, or the user left the shell.",
      "1:A statement failed, or a file could not be read or written.",
      "2:The options are invalid.",
      "3:The connection or the login failed, or the session was lost."
    })
public final class SqlShellCommand implements Callable<Integer> {
  private static final int FAILED = 1;
  private static final int DISCONNECTED = 3;
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  /** The character that the JVM substitutes for the bytes of an argument that it cannot decode. */
  private static final char UNDECODABLE = '\uFFFD';

  @Spec private CommandSpec spec;

  @Mixin private SqlConnectionOptions server;

  @Option(
      names = {"-e", "--execute"},
      paramLabel = "SQL",
      description = "Run these statements and exit.")
  private String statements;

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "Run the statements in this UTF-8 file and exit.")
  private Path file;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "Format of results: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
  private Format format = Format.table;

  @Option(names = "--force", description = "Continue a script after a statement has failed.")
  private boolean force;

  @Option(
      names = "--history-file",
      paramLabel = "FILE",
      description = "File for the shell's history (default: ~/.arrowraft_history).")
  private Path history = Path.of(System.getProperty("user.home"), ".arrowraft_history");

  @Override
  public Integer call() throws IOException {
    if (statements != null && file != null) {
      throw new ParameterException(spec.commandLine(), "Specify either -e or -f, but not both.");
    }
    if (statements != null && statements.indexOf(UNDECODABLE) >= 0) {
      throw new ParameterException(
          spec.commandLine(),
          "The statements contain characters that the current locale cannot represent. Set"
              + " LANG=C.UTF-8, or use -f.");
    }
    try {
      return statements == null && file == null && hasTerminal() ? interact() : runScript();
    } catch (SqlFailure failure) {
      report(failure.getMessage());
      return DISCONNECTED;
    } catch (CharacterCodingException invalid) {
      report("The script is not valid UTF-8. Convert it, for example with iconv.");
      return FAILED;
    }
  }

  private static boolean hasTerminal() {
    Console console = System.console();
    try {
      // In JDK 22 to 24, there is a console even if the standard streams are redirected.
      return console != null && (Boolean) Console.class.getMethod("isTerminal").invoke(console);
    } catch (ReflectiveOperationException beforeJdk22) {
      return true;
    }
  }

  private int interact() throws IOException {
    try (SqlConnection connection = server.connect();
        Terminal terminal = TerminalBuilder.builder().system(true).encoding(UTF_8).build()) {
      new InteractiveShell(connection, format, terminal, history).run();
    }
    return 0;
  }

  private int runScript() throws IOException {
    // Results are UTF-8 in every locale, because other encodings would silently lose characters.
    PrintWriter out = new PrintWriter(System.out, false, UTF_8);
    try (BufferedReader script = openScript();
        SqlConnection connection = server.connect()) {
      StatementRunner runner = StatementRunner.start(connection, format, out);
      int code = runScript(script, runner);
      if (code != DISCONNECTED && connection.state().inTransaction()) {
        report("The script ended within a transaction, which was rolled back.");
        return FAILED;
      }
      return code;
    }
  }

  private BufferedReader openScript() throws IOException {
    if (statements != null) {
      return new BufferedReader(new StringReader(statements));
    }
    return new BufferedReader(
        new InputStreamReader(
            file == null ? System.in : Files.newInputStream(file), UTF_8.newDecoder()));
  }

  private int runScript(BufferedReader script, StatementRunner runner) throws IOException {
    StatementSplitter splitter = new StatementSplitter();
    int code = 0;
    String line = script.readLine();
    if (line != null && line.startsWith(BYTE_ORDER_MARK)) {
      line = line.substring(1);
    }
    while (true) {
      List<Statement> complete =
          line == null ? splitter.finish().stream().toList() : splitter.add(line, runner.dialect());
      for (Statement statement : complete) {
        try {
          runner.run(statement);
        } catch (SqlFailure failure) {
          report(
              (file == null ? "line " : file + ":")
                  + statement.line()
                  + ": "
                  + failure.getMessage());
          code = failure.isDisconnected() ? DISCONNECTED : FAILED;
          if (!force || failure.isDisconnected()) {
            return code;
          }
        }
      }
      if (line == null) {
        return code;
      }
      line = script.readLine();
    }
  }

  private void report(String message) {
    spec.commandLine().getErr().println("arrowraft: " + TerminalText.escape(message));
  }
}

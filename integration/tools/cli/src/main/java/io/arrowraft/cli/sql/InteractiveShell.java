package io.arrowraft.cli.sql;

import io.arrowraft.cli.sql.ResultPrinter.Format;
import io.arrowraft.cli.sql.StatementSplitter.Statement;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jline.reader.EOFError;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.reader.impl.history.DefaultHistory;
import org.jline.terminal.Terminal;

/** Reads statements from a terminal, with line editing, history and completion. */
final class InteractiveShell {
  private static final Set<String> EXIT_COMMANDS = Set.of("exit", "quit", "\\q");
  private static final Set<String> HELP_COMMANDS = Set.of("help", "?", "\\h", "\\?");
  private static final String HELP =
      """
      Type SQL in MySQL's dialect. A statement can span several lines.

        ;        Ends a statement and runs it.
        \\G       Ends a statement and prints each column on its own line.
        Tab      Completes a keyword, or the name of a namespace, table or column.
        Up       Recalls earlier statements. Ctrl-R searches them.
        Ctrl-C   Cancels the running statement, or discards the current input.
        exit     Leaves the shell and rolls back an open transaction. Ctrl-D does the same.

      To explore: SHOW DATABASES; USE name; SHOW TABLES; DESCRIBE name;
      To write Spark SQL: SET arrowraft_dialect = 'spark';
      Statements commit automatically, except between BEGIN and COMMIT. The prompt then shows *.
      """;

  private final SqlConnection connection;
  private final Terminal terminal;
  private final PrintWriter out;
  private final StatementRunner runner;
  private final SqlCompleter completer;
  private final LineReader reader;
  private volatile boolean interrupted;
  private SqlConnection.State state;

  InteractiveShell(SqlConnection connection, Format format, Terminal terminal, Path history)
      throws IOException {
    this.connection = connection;
    this.terminal = terminal;
    out = terminal.writer();
    runner = StatementRunner.start(connection, format, out);
    completer = new SqlCompleter(connection);
    reader =
        LineReaderBuilder.builder()
            .terminal(terminal)
            .parser(new StatementParser())
            .completer(completer)
            .history(new HistoryWithoutPasswords())
            .variable(LineReader.SECONDARY_PROMPT_PATTERN, "%P -> ")
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
            .option(LineReader.Option.CASE_INSENSITIVE, true)
            .option(LineReader.Option.INSERT_TAB, true)
            .build();
    keepHistoryIn(history);
  }

  private void keepHistoryIn(Path file) {
    try {
      if (!Files.exists(file)
          && FileSystems.getDefault().supportedFileAttributeViews().contains("posix")) {
        Files.createFile(
            file,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      }
      reader.setVariable(LineReader.HISTORY_FILE, file);
    } catch (IOException failure) {
      out.println("The history is not saved, because " + file + " cannot be created.");
    }
  }

  /**
   * Runs until the user leaves.
   *
   * @throws SqlFailure if the session is lost
   */
  void run() {
    terminal.handle(Terminal.Signal.INT, signal -> cancel());
    state = connection.state();
    out.println("Connected to " + connection.server().address() + ". Type help for help.");
    for (String input = read(); !EXIT_COMMANDS.contains(command(input)); input = read()) {
      if (HELP_COMMANDS.contains(command(input))) {
        out.println(HELP);
      } else {
        runAll(input);
      }
    }
    if (state.inTransaction()) {
      out.println("The open transaction was rolled back.");
    }
    out.flush();
  }

  private String read() {
    String database = TerminalText.escape(state.database().orElse("arrowraft"));
    try {
      // JLine expands % in prompts.
      return reader.readLine(database.replace("%", "%%") + (state.inTransaction() ? "*> " : "> "));
    } catch (UserInterruptException discarded) {
      return "";
    } catch (EndOfFileException end) {
      return "exit";
    }
  }

  private static String command(String input) {
    String word = input.strip().toLowerCase(Locale.ROOT);
    return word.endsWith(";") ? word.substring(0, word.length() - 1).strip() : word;
  }

  /** Runs the statements of one input, and skips those after a failure or Ctrl-C. */
  private void runAll(String input) {
    interrupted = false;
    StatementSplitter splitter = new StatementSplitter();
    List<Statement> statements =
        input
            .lines()
            .map(line -> splitter.add(line, runner.dialect()))
            .flatMap(List::stream)
            .toList();
    for (int i = 0; i < statements.size(); i++) {
      boolean succeeded = run(statements.get(i));
      int remaining = statements.size() - i - 1;
      if (remaining > 0 && (!succeeded || interrupted)) {
        out.println("Skipped " + count(remaining, "later statement") + ".");
        break;
      }
    }
  }

  private boolean run(Statement statement) {
    long start = System.nanoTime();
    try {
      StatementRunner.Outcome outcome = runner.run(statement);
      double seconds = (System.nanoTime() - start) / 1e9;
      state = connection.state();
      String rows = count(outcome.rows(), "row");
      out.printf(
          Locale.ROOT,
          "%s%s (%.3f s)%n%n",
          outcome.isQuery() ? rows : outcome.rows() == 0 ? "OK" : "OK, " + rows + " affected",
          state.warnings() == 0 ? "" : ", " + count(state.warnings(), "warning"),
          seconds);
      return true;
    } catch (SqlFailure failure) {
      if (failure.isDisconnected()) {
        throw failure;
      }
      out.println(TerminalText.escape(failure.getMessage()) + "\n");
      state = connection.state();
      return false;
    } finally {
      completer.invalidate();
      out.flush();
    }
  }

  private static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  /** Runs on the signal's thread. */
  private void cancel() {
    interrupted = true;
    try {
      runner.cancel();
    } catch (SqlFailure unreachable) {
      // The statement's call could wait forever for a server that does not respond.
      out.println("Cannot cancel the statement: " + unreachable.getMessage());
      out.println("Press Ctrl-C again to leave the shell.");
      out.flush();
      terminal.handle(Terminal.Signal.INT, Terminal.SignalHandler.SIG_DFL);
    }
  }

  /** Continues the input until a statement ends, and splits it into names for completion. */
  private final class StatementParser extends DefaultParser {
    StatementParser() {
      setQuoteChars(new char[0]);
      setEscapeChars(null);
    }

    @Override
    public ParsedLine parse(String input, int cursor, ParseContext context) {
      boolean isCommand =
          EXIT_COMMANDS.contains(command(input)) || HELP_COMMANDS.contains(command(input));
      if (context == ParseContext.ACCEPT_LINE && !isCommand) {
        StatementSplitter splitter = new StatementSplitter();
        input.lines().forEach(line -> splitter.add(line, runner.dialect()));
        if (splitter.isIncomplete()) {
          throw new EOFError(-1, -1, "The statement has no terminator.");
        }
      }
      return super.parse(input, cursor, context);
    }

    @Override
    public boolean isDelimiterChar(CharSequence buffer, int position) {
      char next = buffer.charAt(position);
      return next != '_' && !Character.isLetterOrDigit(next);
    }
  }

  /** Omits every input that could contain a password, even if it has a syntax error. */
  private static final class HistoryWithoutPasswords extends DefaultHistory {
    private static final List<String> SECRET_WORDS =
        List.of("identified", "password", "create user", "alter user");

    @Override
    public void add(Instant time, String input) {
      if (SECRET_WORDS.stream().noneMatch(input.toLowerCase(Locale.ROOT)::contains)) {
        super.add(time, input);
      }
    }
  }
}

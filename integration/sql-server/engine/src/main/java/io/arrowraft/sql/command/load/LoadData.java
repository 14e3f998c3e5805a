package io.arrowraft.sql.command.load;

import io.arrowraft.sql.command.control.PlannedStatements;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/** The {@code LOAD DATA} statement. */
public final class LoadData implements SqlCommand {
  /** A value of the {@code SET} clause. */
  record Assignment(String column, SqlText value) {}

  private final PlannedStatements planned;
  private final ClientFiles files;
  private final String file;
  private final long skippedLines;
  private final RecordFormat format;

  final boolean replaces;
  final List<String> table;
  final Charset charset;

  /** The column or variable that receives each field; empty for all columns. */
  final List<Token> targets;

  final List<Assignment> assignments;

  /** Parses the statement. */
  public LoadData(SqlText text, PlannedStatements planned, ClientFiles files) {
    this.planned = planned;
    this.files = files;
    TokenCursor tokens = text.cursor();
    tokens.expect("LOAD", "DATA");
    tokens.acceptAny("LOW_PRIORITY", "CONCURRENT");
    if (tokens.at("INFILE")) {
      throw SqlError.DISABLED_BY_SETTING.exception(
          "The server does not read its own files. Use LOAD DATA LOCAL INFILE.");
    }
    tokens.expect("LOCAL", "INFILE");
    file = tokens.string();
    replaces = tokens.acceptAny("REPLACE", "IGNORE").equals("REPLACE");
    tokens.expect("INTO", "TABLE");
    table = tokens.qualifiedName();
    charset =
        tokens.accept("CHARACTER", "SET") || tokens.accept("CHARSET")
            ? charset(tokens.identifierOrString())
            : StandardCharsets.UTF_8;
    format = new RecordFormat(tokens);
    skippedLines = tokens.accept("IGNORE") ? lines(tokens) : 0;
    targets = !tokens.accept("(", ")") && tokens.accept("(") ? targets(tokens) : List.of();
    assignments =
        tokens.accept("SET") ? tokens.commaSeparated(() -> assignment(text, tokens)) : List.of();
    tokens.expectEnd();
  }

  private static Charset charset(String name) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "utf8", "utf8mb3", "utf8mb4", "binary", "ascii" -> StandardCharsets.UTF_8;
      case "latin1" -> Charset.forName("windows-1252");
      default ->
          throw SqlError.UNKNOWN_CHARACTER_SET.exception(
              "The character set %s is not supported. Convert the file to UTF-8.", name);
    };
  }

  private static long lines(TokenCursor tokens) {
    long count = tokens.integer();
    tokens.expectAny("LINES", "ROWS");
    return count;
  }

  private static List<Token> targets(TokenCursor tokens) {
    List<Token> targets =
        tokens.commaSeparated(
            () -> {
              if (tokens.peek().isName()) {
                tokens.qualifiedName();
              } else {
                tokens.userVariable();
              }
              return tokens.peek(-1);
            });
    tokens.expect(")");
    return targets;
  }

  private static Assignment assignment(SqlText text, TokenCursor tokens) {
    tokens.qualifiedName();
    String column = tokens.peek(-1).text();
    tokens.expectAny("=", ":=");
    int start = tokens.position();
    if (tokens.until(",").isEmpty()) {
      throw tokens.error("expected a value");
    }
    return new Assignment(column, text.range(start, tokens.position()));
  }

  @Override
  public boolean writesRows() {
    return true;
  }

  @Override
  public StatementResult execute(StatementContext context) {
    LoadedRows rows = new LoadedRows(this, planned, context);
    try (ClientFiles.Transfer transfer = files.open(file)) {
      RecordReader records =
          new RecordReader(
              format,
              () -> {
                context.checkCancelled();
                return transfer.next();
              },
              context.engine().settings().get(SqlSettings.MAX_ALLOWED_PACKET));
      for (long line = 0; line < skippedLines && records.skipLine(); line++) {
        context.checkCancelled();
      }
      return rows.insertAll(records);
    }
  }
}

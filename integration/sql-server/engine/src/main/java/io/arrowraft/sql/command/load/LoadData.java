package io.arrowraft.sql.command.load;

import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.execute.PlannedStatements;
import io.arrowraft.sql.parser.tree.command.LoadDataStatement;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** The {@code LOAD DATA} statement. */
public final class LoadData implements SqlCommand {
  private final LoadDataStatement statement;
  private final PlannedStatements planned;
  private final ClientFiles files;
  private final Charset charset;
  private final RecordFormat format;

  /** Creates the command, or fails if the file's location or format is not supported. */
  public LoadData(LoadDataStatement statement, PlannedStatements planned, ClientFiles files) {
    LoadDataStatement.InputFile file = statement.file();
    if (!file.local()) {
      throw SqlError.DISABLED_BY_SETTING.exception(
          "The server does not read its own files. Use LOAD DATA LOCAL INFILE.");
    }
    this.statement = statement;
    this.planned = planned;
    this.files = files;
    this.charset = file.characterSet().map(LoadData::charset).orElse(StandardCharsets.UTF_8);
    this.format = new RecordFormat(file.fields(), file.lines());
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

  @Override
  public boolean writesRows() {
    return true;
  }

  @Override
  public StatementResult execute(StatementContext context) {
    LoadedRows rows = new LoadedRows(statement, charset, planned, context);
    try (ClientFiles.Transfer transfer = files.open(statement.file().path())) {
      RecordReader records =
          new RecordReader(
              format,
              () -> {
                context.checkCancelled();
                return transfer.next();
              },
              context.engine().settings().get(SqlSettings.MAX_ALLOWED_PACKET));
      for (long line = 0; line < statement.file().ignoredLines() && records.skipLine(); line++) {
        context.checkCancelled();
      }
      return rows.insertAll(records);
    }
  }
}

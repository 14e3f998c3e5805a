package io.arrowraft.cli.transfer;

import io.arrowraft.cli.progress.ProgressBars;
import io.arrowraft.cli.sql.SqlConnection;
import io.arrowraft.cli.sql.SqlConnectionOptions;
import io.arrowraft.cli.sql.SqlFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import me.tongfei.progressbar.ProgressBar;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandStatementIngest;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandStatementIngest.TableDefinitionOptions.TableExistsOption;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandStatementIngest.TableDefinitionOptions.TableNotExistOption;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Loads a file into a table. */
@Command(
    name = "import",
    mixinStandardHelpOptions = true,
    description = {
      "Load a CSV, JSON Lines or Parquet file into a table.",
      "Either all rows are imported or none. A missing table is created with inferred types."
    })
public final class ImportCommand implements Callable<Integer> {
  /** The end of the server's message about an invalid row. */
  private static final Pattern ROW_NUMBER = Pattern.compile(" \\(row (\\d{1,18})\\)$");

  private static final int PERCENT = 100;

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "FILE", description = "File to read.")
  private Path file;

  @Option(
      names = "--table",
      required = true,
      paramLabel = "NAME",
      description = "Table to create or to append to, as TABLE or NAMESPACE.TABLE.")
  private String table;

  @Option(
      names = "--primary-key",
      split = ",",
      paramLabel = "COLUMN",
      description = "Primary key of the table, if it is created or replaced.")
  private List<String> primaryKey = List.of();

  @Option(names = "--replace", description = "Replace the table's schema and rows if it exists.")
  private boolean replace;

  @Option(
      names = "--dry-run",
      description = "Show the columns and parse the file, but import nothing.")
  private boolean dryRun;

  @Mixin private FileFormat format;
  @Mixin private SqlConnectionOptions server;

  @Override
  public Integer call() throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IllegalArgumentException(
          file + " does not exist or is not a regular file, which the import must read twice.");
    }
    format.kind(file);
    PrintWriter out = spec.commandLine().getOut();
    try (SqlConnection connection = server.connect()) {
      Optional<StructType> existing =
          replace ? Optional.empty() : ServerTables.columns(connection, table);
      if (existing.isPresent() && !primaryKey.isEmpty()) {
        throw new IllegalArgumentException(
            "Table %s already exists, so --primary-key does not apply. Omit it, or add --replace."
                .formatted(table));
      }
      StructType schema = schema(existing);
      out.printf(
          "%s table %s:%n",
          existing.isPresent() ? "Appending to" : replace ? "Replacing" : "Creating", table);
      for (StructField field : schema.fields()) {
        out.printf("  %-24s %s%n", field.name(), field.dataType().sql());
      }
      out.flush();
      if (dryRun) {
        out.printf(Locale.ROOT, "Parsed %,d rows. Nothing was imported.%n", parse(schema));
      } else {
        long rows = upload(connection, request(existing.isPresent()), schema);
        out.printf(
            Locale.ROOT, "Imported %,d %s into %s.%n", rows, rows == 1 ? "row" : "rows", table);
      }
      out.flush();
      return 0;
    }
  }

  private StructType schema(Optional<StructType> existing) throws IOException {
    try (RowFileReader reader = format.reader(file);
        ProgressBar progress = ProgressBars.of("Determining the columns", -1)) {
      try {
        return reader.schema(existing);
      } catch (RuntimeException invalid) {
        throw badRow(reader, invalid.getMessage(), invalid);
      }
    }
  }

  private CommandStatementIngest request(boolean exists) {
    int dot = table.indexOf('.');
    CommandStatementIngest.Builder request =
        CommandStatementIngest.newBuilder().setTable(table.substring(dot + 1));
    if (dot >= 0) {
      request.setSchema(table.substring(0, dot));
    }
    request
        .putOptions("primary_key", String.join(",", primaryKey))
        .getTableDefinitionOptionsBuilder()
        .setIfNotExist(
            exists
                ? TableNotExistOption.TABLE_NOT_EXIST_OPTION_FAIL
                : TableNotExistOption.TABLE_NOT_EXIST_OPTION_CREATE)
        .setIfExists(
            exists
                ? TableExistsOption.TABLE_EXISTS_OPTION_APPEND
                : replace
                    ? TableExistsOption.TABLE_EXISTS_OPTION_REPLACE
                    : TableExistsOption.TABLE_EXISTS_OPTION_FAIL);
    return request.build();
  }

  private long parse(StructType schema) throws IOException {
    try (RowFileReader reader = format.reader(file)) {
      reader.start(schema);
      long rows = 0;
      while (next(reader) != null) {
        rows++;
      }
      return rows;
    }
  }

  private long upload(SqlConnection connection, CommandStatementIngest request, StructType schema)
      throws IOException {
    try (RowFileReader reader = format.reader(file);
        IngestionCall call = new IngestionCall(connection, request, schema);
        ProgressBar progress = ProgressBars.of("Importing", PERCENT)) {
      reader.start(schema);
      for (InternalRow row = next(reader); row != null; row = next(reader)) {
        if (call.add(row)) {
          progress.stepTo((long) (reader.progress() * PERCENT));
        }
      }
      return call.commit();
    } catch (SqlFailure failure) {
      throw located(failure, schema);
    }
  }

  private InternalRow next(RowFileReader reader) throws IOException {
    try {
      return reader.next();
    } catch (RuntimeException invalid) {
      throw badRow(reader, invalid.getMessage(), invalid);
    }
  }

  /** Replaces the server's row number with a location in the file, which is read again for that. */
  private RuntimeException located(SqlFailure failure, StructType schema) throws IOException {
    Matcher row = ROW_NUMBER.matcher(failure.getMessage());
    if (!row.find()) {
      return failure;
    }
    try (RowFileReader reader = format.reader(file)) {
      reader.start(schema);
      for (long left = Long.parseLong(row.group(1)); left > 0; left--) {
        next(reader);
      }
      return badRow(reader, failure.getMessage().substring(0, row.start()), failure);
    }
  }

  private RuntimeException badRow(RowFileReader reader, String problem, Throwable cause) {
    return new IllegalArgumentException(
        "%s, %s: %s%s Nothing was imported."
            .formatted(
                file, reader.location(), problem, String.valueOf(problem).endsWith(".") ? "" : "."),
        cause);
  }
}

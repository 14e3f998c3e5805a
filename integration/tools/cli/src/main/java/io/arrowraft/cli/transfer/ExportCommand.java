package io.arrowraft.cli.transfer;

import io.arrowraft.cli.progress.ProgressBars;
import io.arrowraft.cli.sql.SqlConnection;
import io.arrowraft.cli.sql.SqlConnectionOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import me.tongfei.progressbar.ProgressBar;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.vectorized.ArrowColumnVector;
import org.apache.spark.sql.vectorized.ColumnVector;
import org.apache.spark.sql.vectorized.ColumnarArray;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Writes a table or the result of a query to a file. */
@Command(
    name = "export",
    mixinStandardHelpOptions = true,
    description = "Write a table or the result of a query to a CSV, JSON Lines or Parquet file.")
public final class ExportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "FILE", description = "File to create.")
  private Path file;

  @ArgGroup(multiplicity = "1")
  private Source source;

  private static final class Source {
    @Option(names = "--table", paramLabel = "NAME", description = "Table or view to export.")
    private String table;

    @Option(names = "--query", paramLabel = "SQL", description = "Query whose result to export.")
    private String query;
  }

  @Option(names = "--overwrite", description = "Replace the file if it exists.")
  private boolean overwrite;

  @Mixin private FileFormat format;
  @Mixin private SqlConnectionOptions server;

  @Override
  public Integer call() throws IOException {
    format.kind(file);
    if (!overwrite && Files.exists(file)) {
      throw new IllegalArgumentException(file + " already exists. Add --overwrite to replace it.");
    }
    Path temporary =
        file.resolveSibling(
            "." + file.getFileName() + "." + ProcessHandle.current().pid() + ".tmp");
    Files.createFile(temporary).toFile().deleteOnExit();
    try (SqlConnection connection = server.connect()) {
      long rows = export(connection, temporary);
      try (FileChannel written = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
        written.force(true);
      }
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      spec.commandLine()
          .getOut()
          .printf(Locale.ROOT, "Exported %,d %s to %s.%n", rows, rows == 1 ? "row" : "rows", file)
          .flush();
      return 0;
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  private long export(SqlConnection connection, Path temporary) throws IOException {
    // Otherwise DML that was given by mistake would run.
    connection.execute("SET SESSION TRANSACTION READ ONLY");
    connection.execute("SET arrowraft_variant_encoding = 'binary'");
    SqlConnection.Result result =
        connection.execute(
            source.query != null ? source.query : ServerTables.selectAll(source.table));
    if (!result.hasRows()) {
      throw new IllegalArgumentException("The statement returns no rows. Specify a query.");
    }
    StructType schema = ServerTables.columns(result.schema());
    if (Stream.of(schema.fieldNames()).distinct().count() < schema.size()) {
      throw new IllegalArgumentException(
          "The result has several columns with the same name: %s. Rename them with AS."
              .formatted(String.join(", ", schema.fieldNames())));
    }
    try (RowFileWriter writer = format.writer(file, temporary, schema);
        ProgressBar progress = ProgressBars.of("Exporting rows", -1)) {
      result.read(
          batch -> {
            write(batch, schema, writer);
            progress.stepBy(batch.getRowCount());
          });
      return progress.getCurrent();
    } catch (UncheckedIOException failure) {
      throw failure.getCause();
    }
  }

  private static void write(VectorSchemaRoot batch, StructType schema, RowFileWriter writer) {
    ColumnarArray[] columns = new ColumnarArray[schema.size()];
    for (int i = 0; i < columns.length; i++) {
      ColumnVector vector = new ArrowColumnVector(batch.getVector(i));
      columns[i] = new ColumnarArray(vector, 0, batch.getRowCount());
    }
    InternalRow row = new GenericInternalRow(columns.length);
    for (int at = 0; at < batch.getRowCount(); at++) {
      for (int i = 0; i < columns.length; i++) {
        DataType type = schema.fields()[i].dataType();
        if (columns[i].isNullAt(at)) {
          row.setNullAt(i);
        } else {
          row.update(i, columns[i].get(at, type));
        }
      }
      try {
        writer.write(row);
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }
  }
}

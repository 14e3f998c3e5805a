package io.arrowraft.cli.transfer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import org.apache.spark.sql.types.StructType;
import picocli.CommandLine.Option;

/** The options that specify the format of a file. */
final class FileFormat {
  /** The constants are the values of the option. */
  enum Kind {
    csv,
    jsonl,
    parquet
  }

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "One of ${COMPLETION-CANDIDATES}. By default, the file's extension decides.")
  private Kind kind;

  @Option(
      names = "--delimiter",
      paramLabel = "CHAR",
      description = "Field delimiter of a CSV file (default: a comma, or a tab for .tsv).")
  private Character delimiter;

  @Option(names = "--no-header", description = "The CSV file has no line with column names.")
  private boolean noHeader;

  RowFileReader reader(Path file) throws IOException {
    return switch (kind(file)) {
      case csv -> new CsvFiles.Input(file, delimiter(file), !noHeader);
      case jsonl -> new JsonLinesFiles.Input(file);
      case parquet -> new ParquetFiles.Input(file);
    };
  }

  /** Creates a writer to {@code temporary}, in the format of {@code file}. */
  RowFileWriter writer(Path file, Path temporary, StructType schema) throws IOException {
    return switch (kind(file)) {
      case csv -> new CsvFiles.Output(temporary, schema, delimiter(file), !noHeader);
      case jsonl -> new JsonLinesFiles.Output(temporary, schema);
      case parquet -> new ParquetFiles.Output(temporary, schema);
    };
  }

  Kind kind(Path file) {
    if (kind != null) {
      return kind;
    }
    return switch (extension(file)) {
      case "csv", "tsv" -> Kind.csv;
      case "json", "jsonl", "ndjson" -> Kind.jsonl;
      case "parquet" -> Kind.parquet;
      default ->
          throw new IllegalArgumentException(
              "The extension of %s does not identify a format. Add --format csv, jsonl or parquet."
                  .formatted(file));
    };
  }

  private char delimiter(Path file) {
    return delimiter != null ? delimiter : extension(file).equals("tsv") ? '\t' : ',';
  }

  private static String extension(Path file) {
    String name = file.toString();
    return name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
  }
}

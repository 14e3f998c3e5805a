package io.arrowraft.cli.transfer;

import com.univocity.parsers.common.TextParsingException;
import com.univocity.parsers.csv.CsvParser;
import com.univocity.parsers.csv.CsvParserSettings;
import com.univocity.parsers.csv.CsvWriter;
import com.univocity.parsers.csv.CsvWriterSettings;
import com.univocity.parsers.csv.UnescapedQuoteHandling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.csv.CSVInferSchema;
import org.apache.spark.sql.catalyst.csv.CSVOptions;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.IntegerType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/** CSV as in RFC 4180. An empty field is NULL, and {@code ""} is the empty string. */
final class CsvFiles {
  private static final int COLUMNS_MAX = 4096;

  /** More than the largest row, so that a missing quote cannot exhaust the heap. */
  private static final int FIELD_CHARACTERS_MAX = 16 << 20;

  private static final int SHOWN_CHARACTERS_MAX = 60;

  /**
   * An unpaired surrogate, which is appended to the input as a line. The parser accepts a quote
   * that is never closed, but this line then becomes part of a field instead of a row.
   */
  private static final char END = 0xDC01;

  private CsvFiles() {}

  /** Reads a CSV file. */
  static final class Input implements RowFileReader {
    private final TextFile file;
    private final CsvParser parser;
    private final boolean hasHeader;
    private StructField[] columns;
    private List<Function<String, Object>> parsers;
    private long line;
    private long nextLine = 1;

    Input(Path path, char delimiter, boolean hasHeader) throws IOException {
      CsvParserSettings settings = new CsvParserSettings();
      settings.getFormat().setDelimiter(delimiter);
      settings.setLineSeparatorDetectionEnabled(true);
      settings.setNormalizeLineEndingsWithinQuotes(false);
      settings.setCommentProcessingEnabled(false);
      settings.setSkipEmptyLines(false);
      settings.trimValues(false);
      settings.setEmptyValue("");
      settings.setUnescapedQuoteHandling(UnescapedQuoteHandling.RAISE_ERROR);
      settings.setMaxColumns(COLUMNS_MAX);
      settings.setMaxCharsPerColumn(FIELD_CHARACTERS_MAX);
      settings.setReadInputOnSeparateThread(false);
      this.file = new TextFile(path);
      this.parser = new CsvParser(settings);
      this.hasHeader = hasHeader;
      parser.beginParsing(file.followedBy(END));
    }

    @Override
    public StructType schema(Optional<StructType> table) {
      String[] first = record();
      if (first == null) {
        throw new IllegalArgumentException("The file is empty.");
      }
      String[] names = hasHeader ? first : defaultNames(table, first.length);
      if (Stream.of(names).anyMatch(name -> name == null || name.isEmpty())) {
        throw new IllegalArgumentException(
            "A column has no name. Name it, or add --no-header if the file has no header.");
      }
      StructType schema = new StructType();
      if (table.isPresent()) {
        for (String name : names) {
          schema = schema.add(name, TextValues.parsedType(table.get(), name));
        }
        return schema;
      }
      CSVInferSchema inference =
          new CSVInferSchema(new CSVOptions(TextValues.options(Map.of()), false, TextValues.ZONE));
      DataType[] types = new DataType[names.length];
      Arrays.fill(types, DataTypes.NullType);
      for (String[] row = hasHeader ? fields(names.length) : first;
          row != null;
          row = fields(names.length)) {
        types = inference.inferRowType(types, row);
      }
      for (StructField field : inference.toStructFields(types, names)) {
        // Later rows may need more than 32 bits.
        DataType type = field.dataType();
        schema = schema.add(field.name(), type instanceof IntegerType ? DataTypes.LongType : type);
      }
      return schema;
    }

    private static String[] defaultNames(Optional<StructType> table, int count) {
      return table
          .map(StructType::fieldNames)
          .orElseGet(
              () -> IntStream.rangeClosed(1, count).mapToObj(i -> "c" + i).toArray(String[]::new));
    }

    @Override
    public void start(StructType schema) {
      columns = schema.fields();
      parsers = Stream.of(columns).map(field -> TextValues.parser(field.dataType())).toList();
      if (hasHeader) {
        record();
      }
    }

    @Override
    public InternalRow next() {
      String[] fields = fields(columns.length);
      if (fields == null) {
        return null;
      }
      Object[] values = new Object[fields.length];
      for (int i = 0; i < values.length; i++) {
        try {
          values[i] = fields[i] == null ? null : parsers.get(i).apply(fields[i]);
        } catch (RuntimeException invalid) {
          String shown = fields[i].substring(0, Math.min(fields[i].length(), SHOWN_CHARACTERS_MAX));
          throw new IllegalArgumentException(
              "The value '%s' of column %s is not a valid %s."
                  .formatted(shown, columns[i].name(), columns[i].dataType().sql()),
              invalid);
        }
      }
      return new GenericInternalRow(values);
    }

    /** Returns the fields of the next row. An empty line is a row only if there is one column. */
    private String[] fields(int count) {
      String[] fields;
      do {
        fields = record();
      } while (fields != null && count > 1 && fields.length == 1 && fields[0] == null);
      if (fields != null && fields.length != count) {
        throw new IllegalArgumentException(
            "The row has %d fields, but %d were expected. Check its delimiters and quotes."
                .formatted(fields.length, count));
      }
      return fields;
    }

    private String[] record() {
      line = nextLine++;
      String[] fields;
      try {
        fields = parser.parseNext();
      } catch (TextParsingException invalid) {
        throw new IllegalArgumentException(
            "The row is not valid CSV. Check that its quotes are closed, and doubled within a field.",
            invalid);
      }
      if (fields != null && fields.length == 0) {
        return new String[1];
      }
      String last = fields == null ? null : fields[fields.length - 1];
      if (last != null && last.length() == 1 && last.charAt(0) == END) {
        return null;
      }
      if (last != null
          && last.endsWith(String.valueOf(END))
          && last.codePointBefore(last.length()) == END) {
        throw new IllegalArgumentException("A field's quotes are not closed.");
      }
      for (int i = 0; fields != null && i < fields.length; i++) {
        String field = TextFile.requireValid(fields[i]);
        if (field != null && field.indexOf('\n') >= 0) {
          nextLine += field.chars().filter(next -> next == '\n').count();
        }
      }
      return fields;
    }

    @Override
    public String location() {
      return "line " + line;
    }

    @Override
    public double progress() throws IOException {
      return file.progress();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }

  /** Writes a CSV file. */
  static final class Output implements RowFileWriter {
    private final CsvWriter writer;
    private final StructField[] columns;
    private final List<Function<Object, String>> formatters;

    Output(Path path, StructType schema, char delimiter, boolean hasHeader) throws IOException {
      CsvWriterSettings settings = new CsvWriterSettings();
      settings.getFormat().setDelimiter(delimiter);
      settings.getFormat().setLineSeparator("\n");
      settings.setNormalizeLineEndingsWithinQuotes(false);
      settings.setQuoteEscapingEnabled(true);
      settings.setQuotationTriggers('\r');
      settings.setSkipEmptyLines(false);
      settings.trimValues(false);
      settings.setEmptyValue("\"\"");
      settings.setMaxColumns(COLUMNS_MAX);
      columns = schema.fields();
      formatters = Stream.of(columns).map(field -> TextValues.formatter(field.dataType())).toList();
      writer = new CsvWriter(Files.newBufferedWriter(path), settings);
      if (hasHeader) {
        writer.writeRow(schema.fieldNames());
      }
    }

    @Override
    public void write(InternalRow row) {
      String[] fields = new String[columns.length];
      for (int i = 0; i < fields.length; i++) {
        fields[i] =
            row.isNullAt(i) ? null : formatters.get(i).apply(row.get(i, columns[i].dataType()));
      }
      writer.writeRow(fields);
    }

    @Override
    public void close() {
      writer.close();
    }
  }
}

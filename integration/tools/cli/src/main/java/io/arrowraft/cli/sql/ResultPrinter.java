package io.arrowraft.cli.sql;

import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.types.pojo.Field;

/** Prints one result, row by row. */
@FunctionalInterface
interface ResultPrinter {
  /** The values of {@code --format}, which are in lower case as users type them. */
  enum Format {
    table,
    csv,
    json
  }

  void print(List<FieldVector> vectors, int row);

  /** Prints what remains after the last row. */
  default void finish() {}

  /** Starts to print a result. */
  static ResultPrinter of(Format format, List<Field> columns, PrintWriter out) {
    return switch (format) {
      case table -> new TablePrinter(columns, out);
      case json -> (vectors, row) -> out.println(ArrowText.object(vectors, row));
      case csv -> {
        out.println(csv(columns.stream().map(Field::getName)));
        yield (vectors, row) ->
            out.println(csv(vectors.stream().map(vector -> ArrowText.text(vector, row))));
      }
    };
  }

  /** Returns a printer that puts each column on its own line. */
  static ResultPrinter vertical(List<Field> columns, PrintWriter out) {
    List<String> names = columns.stream().map(each -> TerminalText.escape(each.getName())).toList();
    int width = names.stream().mapToInt(TerminalText::width).max().orElse(0);
    return new ResultPrinter() {
      private long count;

      @Override
      public void print(List<FieldVector> vectors, int row) {
        out.println("*".repeat(27) + " " + ++count + ". row " + "*".repeat(27));
        for (int i = 0; i < names.size(); i++) {
          out.println(
              TerminalText.pad(names.get(i), width, true)
                  + ": "
                  + TerminalText.escape(ArrowText.text(vectors.get(i), row)));
        }
      }
    };
  }

  /** Formats a line as in RFC 4180. NULL is an empty field, and an empty string is quoted. */
  private static String csv(Stream<String> values) {
    return values
        .map(
            value -> {
              if (value == null) {
                return "";
              }
              boolean plain =
                  !value.isEmpty() && value.chars().noneMatch(c -> ",\"\r\n".indexOf(c) >= 0);
              return plain ? value : '"' + value.replace("\"", "\"\"") + '"';
            })
        .collect(Collectors.joining(","));
  }
}

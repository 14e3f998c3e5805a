package io.arrowraft.cli.sql;

import io.arrowraft.cli.sql.ResultPrinter.Format;
import io.arrowraft.cli.sql.StatementSplitter.Statement;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Field;

/** Runs statements and prints their results. */
final class StatementRunner {
  private final SqlConnection connection;
  private final Format format;
  private final PrintWriter out;
  private volatile boolean cancelled;
  private long printedRows;
  private ShellDialect dialect = ShellDialect.MYSQL;

  /** The number of rows that a statement returned, or else changed. */
  record Outcome(boolean isQuery, long rows) {}

  private StatementRunner(SqlConnection connection, Format format, PrintWriter out) {
    this.connection = connection;
    this.format = format;
    this.out = out;
  }

  /** Switches a new session, which Flight SQL opens in Spark's dialect, to MySQL's. */
  static StatementRunner start(SqlConnection connection, Format format, PrintWriter out) {
    connection.execute("SET " + ShellDialect.VARIABLE + " = 'mysql'");
    return new StatementRunner(connection, format, out);
  }

  /** Returns the dialect in which the server reads the next statement. */
  ShellDialect dialect() {
    return dialect;
  }

  /**
   * Runs a statement.
   *
   * @throws SqlFailure if it fails, possibly after some of its rows were printed
   * @throws UncheckedIOException if the output is closed or its disk is full
   */
  Outcome run(Statement statement) {
    cancelled = false;
    SqlConnection.Result result = connection.execute(statement.sql());
    if (!result.hasRows()) {
      if (statement.sql().toLowerCase(Locale.ROOT).contains(ShellDialect.VARIABLE)) {
        dialect = connection.dialect();
      }
      return new Outcome(false, result.affectedRows());
    }
    List<Field> columns = result.schema().getFields();
    ResultPrinter printer =
        statement.vertical()
            ? ResultPrinter.vertical(columns, out)
            : ResultPrinter.of(format, columns, out);
    printedRows = 0;
    try {
      result.read(batch -> print(batch, printer));
      printer.finish();
    } finally {
      out.flush();
    }
    checkOutput();
    return new Outcome(true, printedRows);
  }

  private void print(VectorSchemaRoot batch, ResultPrinter printer) {
    List<FieldVector> vectors = batch.getFieldVectors();
    for (int row = 0; row < batch.getRowCount(); row++) {
      if (cancelled) {
        throw new SqlFailure("The statement was cancelled.", false, null);
      }
      printer.print(vectors, row);
      printedRows++;
    }
    checkOutput();
  }

  private void checkOutput() {
    if (out.checkError()) {
      throw new UncheckedIOException(
          "Cannot write the result: the output is closed, or its disk is full.", new IOException());
    }
  }

  /** Stops the running statement and its output. Any thread may call it. */
  void cancel() {
    cancelled = true;
    connection.cancel();
  }
}

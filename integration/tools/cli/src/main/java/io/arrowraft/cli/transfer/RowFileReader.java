package io.arrowraft.cli.transfer;

import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.StructType;

/** Reads the rows of a file once. */
interface RowFileReader extends Closeable {
  /**
   * Determines the columns of the file. It may consume the rows, so {@link #start} needs a new
   * reader.
   *
   * @param table the columns of the existing table, whose types a text format adopts
   */
  StructType schema(Optional<StructType> table) throws IOException;

  /** Prepares to read rows with the result of {@link #schema}. */
  void start(StructType schema) throws IOException;

  /** Returns the next row, which is valid until the next call, or null after the last one. */
  InternalRow next() throws IOException;

  /** Returns where the latest row starts, such as "line 7". */
  String location();

  /** Returns how much of the file has been read, from 0 to 1. */
  double progress() throws IOException;
}

package io.arrowraft.cli.transfer;

import java.io.Closeable;
import java.io.IOException;
import org.apache.spark.sql.catalyst.InternalRow;

/** Writes rows to a file, which is complete once the writer is closed. */
interface RowFileWriter extends Closeable {
  void write(InternalRow row) throws IOException;
}

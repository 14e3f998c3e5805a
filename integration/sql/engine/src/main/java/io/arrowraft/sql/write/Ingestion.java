package io.arrowraft.sql.write;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.table.TableName;
import java.util.List;
import org.apache.spark.sql.types.StructType;

/** Bulk ingestion: writes a stream of rows to a table atomically. */
public final class Ingestion {
  /** What happens depending on whether the table exists. */
  public enum Mode {
    /** Creates the table, and fails if it exists. */
    CREATE,
    /** Adds to the table, and fails if it does not exist. */
    APPEND,
    CREATE_OR_APPEND,
    /** Creates the table, or replaces its schema and its rows. */
    REPLACE
  }

  private Ingestion() {}

  /**
   * Returns the command, whose result is an {@code UpdateResult}. It commits the session's open
   * transaction first, commits its own rows, and must not be retried.
   *
   * @param table resolved regardless of case
   * @param primaryKey the key of a table that the command creates; may be empty
   * @param schema its columns are matched with those of an existing table by name
   * @param rows the caller closes the stream
   */
  public static SqlCommand command(
      TableName table, Mode mode, List<String> primaryKey, StructType schema, RowStream rows) {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }
}

package io.arrowraft.sql.spi;

import io.arrowraft.catalog.stage.StageWriter;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;

/** Atomically writes more rows than fit in memory, outside the session's transaction. */
public interface BulkWriter {
  /** The heap for one buffer that is being filled, one in flight, and their encoded copies. */
  long MEMORY_BYTES = 24L << 20;

  /** The behavior of {@link #create} if the table already exists. */
  enum IfExists {
    FAIL,
    REPLACE
  }

  /**
   * The rows of one write. They are consumed once, by either {@link #stage} or {@link #forEach}.
   */
  interface Input {
    /** Writes all rows to the stage of an import, and returns the ids of the staged runs. */
    List<Long> stage(StageWriter writer);

    /** Validates each row and passes it on, with its values in the order of the table's columns. */
    void forEach(Consumer<Object[]> sink);

    /** Returns the number of rows that have been consumed. */
    long count();

    /** Throws if the statement was cancelled. Called before the rows become visible. */
    void checkCancelled();
  }

  /**
   * Creates a table together with its rows.
   *
   * @param input returns the rows for the new table's schema
   * @return the number of rows, or empty if the name is taken
   */
  OptionalLong create(TableDefinition table, IfExists ifExists, Function<TableSchema, Input> input);

  /** Adds rows to an existing table. */
  void append(TableSchema table, Input input);
}

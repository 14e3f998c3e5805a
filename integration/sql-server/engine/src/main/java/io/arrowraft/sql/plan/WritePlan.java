package io.arrowraft.sql.plan;

import io.arrowraft.sql.expression.assign.ColumnConversion;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Optional;

/** The plan of DML: queries that compute the values to write, and where those values go. */
public sealed interface WritePlan extends PlannedStatement {
  /** Returns the tables that the statement names as its targets. */
  default List<TableSchema> writtenTables() {
    return this instanceof Insert insert
        ? List.of(insert.table())
        : ((Change) this).targets().stream().map(Target::table).toList();
  }

  /** The action for an inserted row whose primary key or unique key exists. */
  enum OnDuplicate {
    FAIL,
    IGNORE,
    REPLACE,
    UPDATE
  }

  /**
   * Gives a table's column a value from a row of a query.
   *
   * @param column the position in the table
   * @param ordinal the position in the query's result, or {@link #DEFAULT}
   * @param conversion null if the value already has the column's type
   */
  record ColumnInput(int column, int ordinal, ColumnConversion conversion) {
    public static final int DEFAULT = -1;

    public ColumnInput(int column, int ordinal) {
      this(column, ordinal, null);
    }
  }

  /** A query, and the columns that each of its rows provides. */
  record Values(QueryPlan query, List<ColumnInput> inputs) {}

  /**
   * An {@code INSERT} or {@code REPLACE}.
   *
   * @param fromQuery whether the only source is a query instead of a list of rows
   * @param streaming whether rows may be written while the sources are still being read
   * @param ignore whether the statement has {@code IGNORE}
   * @param upsert present for {@link OnDuplicate#UPDATE}
   */
  record Insert(
      TableSchema table,
      List<Values> sources,
      boolean fromQuery,
      boolean streaming,
      OnDuplicate onDuplicate,
      boolean ignore,
      Optional<Upsert> upsert)
      implements WritePlan {}

  /**
   * {@code ON DUPLICATE KEY UPDATE}: a query of one row, which runs for each duplicate.
   *
   * @param firstSlot the slot of the first argument, which follows the statement's parameters
   */
  record Upsert(Values values, int firstSlot, List<UpsertArgument> arguments) {}

  /** A parameter of an {@link Upsert}: the value at a position of one of three rows. */
  record UpsertArgument(Origin origin, int position) {
    /** The rows that an upsert can read. */
    public enum Origin {
      EXISTING,
      PROPOSED,
      /** The row of the query from which the proposed row was built. */
      SOURCE
    }
  }

  /**
   * An {@code UPDATE} or {@code DELETE}.
   *
   * @param source a locking read of the rows to change
   */
  record Change(QueryPlan source, List<Target> targets, boolean ignore) implements WritePlan {}

  /**
   * A table that a {@link Change} modifies.
   *
   * @param firstKeyOrdinal where the primary key or row id starts in a row of the source. It is
   *     NULL if an outer join found no row
   * @param inputs the assignments; empty to delete the row
   */
  record Target(TableSchema table, int firstKeyOrdinal, List<ColumnInput> inputs) {}
}

package io.arrowraft.client.internal.mapping;

import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.table.TableSchema;
import java.util.Optional;
import java.util.function.Supplier;

/** Converts between an application's row class and the rows of one schema version. */
public interface RowMapping<T> {
  /**
   * Returns the mapping for a record class or for {@link Row}.
   *
   * @throws InvalidRequestException {@link ErrorCode#RECORD_MISMATCH} with all mismatches
   */
  @SuppressWarnings("unchecked") // T is Row in that branch.
  static <T> RowMapping<T> of(Class<T> rowClass, TableSchema schema) {
    return rowClass == Row.class
        ? (RowMapping<T>) new Identity(schema)
        : new RecordRows<>(rowClass, schema);
  }

  TableSchema schema();

  T read(Row row);

  /** Returns the columns to insert, without those that the table should fill in. */
  Row forInsert(T value);

  /** Returns the primary key and the columns to change. */
  Row forUpdate(T value);

  /**
   * Completes the nested values of {@code changes} with the fields that the row class omits.
   *
   * @param stored locks and reads the row to be replaced; called only if fields are omitted
   */
  Row keepingOmittedFields(Row changes, Supplier<Optional<Row>> stored);

  /** The mapping of generic rows. */
  record Identity(TableSchema schema) implements RowMapping<Row> {
    @Override
    public Row read(Row row) {
      return row;
    }

    @Override
    public Row forInsert(Row value) {
      return value;
    }

    @Override
    public Row forUpdate(Row value) {
      return value;
    }

    @Override
    public Row keepingOmittedFields(Row changes, Supplier<Optional<Row>> stored) {
      return changes;
    }
  }
}

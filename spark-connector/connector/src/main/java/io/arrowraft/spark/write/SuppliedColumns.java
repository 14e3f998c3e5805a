package io.arrowraft.spark.write;

import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.TableSchema;
import java.io.Serializable;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.types.StructType;

/**
 * The columns of a partial upsert. The others keep their values in existing rows.
 *
 * @param positions ascending positions in the table, which include those of the primary key
 * @param width number of columns in the table
 */
public record SuppliedColumns(List<Integer> positions, int width) implements Serializable {
  private static final long serialVersionUID = 1L;

  /**
   * Returns the columns that an upsert of these rows supplies, or empty if it replaces whole rows.
   * Generated columns do not count as omitted, because their stored values are never needed.
   */
  public static Optional<SuppliedColumns> of(TableSchema table, StructType rows) {
    Set<Column> supplied = new HashSet<>(table.primaryKeyColumns());
    Arrays.stream(rows.fieldNames()).forEach(name -> table.column(name).ifPresent(supplied::add));
    List<Integer> positions =
        supplied.stream().map(column -> table.indexOf(column.id())).sorted().toList();
    boolean isWhole =
        table.columns().stream()
            .allMatch(
                column ->
                    supplied.contains(column)
                        || column
                            .generator()
                            .filter(ColumnGenerator.Computed.class::isInstance)
                            .isPresent());
    return isWhole
        ? Optional.empty()
        : Optional.of(new SuppliedColumns(positions, table.columns().size()));
  }

  /** Returns the values in table order. They may be in that order already, or only the supplied. */
  Object[] widen(Object[] values) {
    if (values.length == width) {
      return values;
    }
    Object[] row = new Object[width];
    for (int i = 0; i < values.length; i++) {
      row[positions.get(i)] = values[i];
    }
    return row;
  }
}

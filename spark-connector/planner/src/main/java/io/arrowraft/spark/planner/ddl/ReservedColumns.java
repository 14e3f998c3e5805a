package io.arrowraft.spark.planner.ddl;

import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Locale;

/**
 * Names of the columns that Spark adds to the plans of {@code UPDATE}, {@code DELETE}, {@code
 * MERGE} and {@code CHANGES}. Spark looks these columns up by name, so a table column with such a
 * name would receive or supply Spark's internal values.
 */
public final class ReservedColumns {
  private static final List<String> NAMES =
      List.of("__row_operation", "__row_id", "__row_from_source", "__row_from_target");
  private static final List<String> PREFIXES = List.of("__original_row_id_", "__spark_cdc_");

  private ReservedColumns() {}

  /**
   * Rejects a table that has a column with a reserved name. Such a table can be created through the
   * Java API.
   */
  public static void requireNone(TableSchema table) {
    table.columns().forEach(column -> requireAllowed(table.tableName(), column.name()));
  }

  static void requireAllowed(TableName table, String column) {
    // Convert to upper case and then to lower case, to match how Spark compares names
    // (equalsIgnoreCase).
    String name = column.toUpperCase(Locale.ROOT).toLowerCase(Locale.ROOT);
    if (NAMES.contains(name) || PREFIXES.stream().anyMatch(name::startsWith)) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "Table %s: the column name %s is reserved by Spark. Rename the column."
              .formatted(table, column));
    }
  }
}

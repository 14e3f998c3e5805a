package io.arrowraft.sql.result;

import io.arrowraft.table.TableSchema;
import java.util.Optional;
import org.apache.spark.sql.types.DataType;

/**
 * A column of a result.
 *
 * @param name the label that the client sees
 * @param source the table column that it returns unchanged, if any
 * @param unsigned whether it is a computed {@code BIGINT UNSIGNED}, whose type is a decimal
 * @param fractionDigits the least number of fractional digits with which a computed time or decimal
 *     is shown
 * @param wide whether it is a decimal whose values have their own scale, and can exceed the type
 */
public record ResultColumn(
    String name,
    DataType type,
    boolean nullable,
    Optional<Source> source,
    boolean unsigned,
    int fractionDigits,
    boolean wide) {
  public ResultColumn(String name, DataType type, boolean nullable, Optional<Source> source) {
    this(name, type, nullable, source, false, 0, false);
  }

  /** A column of a table. */
  public record Source(TableSchema table, String column) {}

  /** Returns a nullable, computed column. */
  public static ResultColumn of(String name, DataType type) {
    return new ResultColumn(name, type, true, Optional.empty());
  }

  /** Returns a computed column whose type in MySQL is {@code DECIMAL(65, scale)}. */
  public static ResultColumn ofWideDecimal(String name, DataType type, int scale) {
    return new ResultColumn(name, type, true, Optional.empty(), false, scale, true);
  }
}

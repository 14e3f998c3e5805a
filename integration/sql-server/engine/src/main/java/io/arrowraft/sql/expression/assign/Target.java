package io.arrowraft.sql.expression.assign;

import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.table.collation.Collation;
import io.arrowraft.table.evaluation.RowRules;
import java.util.Optional;
import org.apache.spark.sql.types.DataType;

/**
 * The column of a conversion. Its messages start with MySQL's words, which applications match.
 *
 * @param type the type of the stored values
 */
record Target(String name, DeclaredType declared, DataType type, Optional<Collation> collation) {
  boolean is(String typeName) {
    return declared.name().equals(typeName);
  }

  String incorrect(String kind, Object value) {
    return "Incorrect %s value: %s for column '%s'"
        .formatted(kind, RowRules.abbreviated(value), name);
  }

  String truncated() {
    return "Data truncated for column '%s'".formatted(name);
  }

  String tooLong() {
    return "Data too long for column '%s' of type %s".formatted(name, declared.sql());
  }

  void reportOutOfRange(Adjustments adjustments) {
    adjustments.invalid(
        SqlError.OUT_OF_RANGE,
        SqlError.OUT_OF_RANGE,
        "Out of range value for column '%s' of type %s".formatted(name, declared.sql()));
  }
}

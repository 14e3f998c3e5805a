package io.arrowraft.function.assign;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.value.CanonicalValues;
import io.arrowraft.table.DataType;
import io.arrowraft.table.MySqlTypeLimits;
import io.arrowraft.table.collation.Collation;
import java.util.Optional;

/**
 * The column of a conversion. Its messages start with MySQL's words, which applications match.
 *
 * @param type the type of the stored values
 */
record Target(String name, MySqlTypeLimits declared, DataType type, Optional<Collation> collation) {
  boolean is(String typeName) {
    return declared.name().equals(typeName);
  }

  String incorrect(String kind, Object value) {
    return "Incorrect %s value: %s for column '%s'"
        .formatted(kind, CanonicalValues.abbreviated(value), name);
  }

  String truncated() {
    return "Data truncated for column '%s'".formatted(name);
  }

  String tooLong() {
    return "Data too long for column '%s' of type %s".formatted(name, declared.sql());
  }

  void reportOutOfRange(Adjustments adjustments) {
    adjustments.invalid(
        EvaluationError.OUT_OF_RANGE,
        EvaluationError.OUT_OF_RANGE,
        "Out of range value for column '%s' of type %s".formatted(name, declared.sql()));
  }
}

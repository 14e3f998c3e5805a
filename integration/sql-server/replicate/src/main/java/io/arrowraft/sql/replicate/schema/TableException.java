package io.arrowraft.sql.replicate.schema;

import io.arrowraft.table.Column;
import java.util.Optional;

/** A problem that affects only one table. The message is a clause without a final period. */
public final class TableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String unsignedColumn;

  public TableException(String format, Object... arguments) {
    super(format.formatted(arguments));
    this.unsignedColumn = null;
  }

  TableException(Column unsigned, long bits) {
    super(
        "column %s has the value %s, which exceeds a signed BIGINT"
            .formatted(unsigned.name(), Long.toUnsignedString(bits)));
    this.unsignedColumn = unsigned.name();
  }

  /** Returns the column that could hold the offending value if it were a {@code DECIMAL(20,0)}. */
  public Optional<String> unsignedColumn() {
    return Optional.ofNullable(unsignedColumn);
  }
}

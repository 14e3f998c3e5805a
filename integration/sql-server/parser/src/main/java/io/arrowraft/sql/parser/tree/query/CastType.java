package io.arrowraft.sql.parser.tree.query;

import java.util.Optional;
import java.util.OptionalLong;

/** The target of a {@link CastExpression}. Sizes and character sets are not validated. */
public sealed interface CastType {
  /** The target of the operator {@code BINARY}. */
  CastType BINARY = new Binary(OptionalLong.empty());

  /** {@code CHAR(length) CHARACTER SET name}, or {@code NCHAR(length)}. */
  record Char(OptionalLong length, Optional<String> characterSet) implements CastType {}

  /** {@code BINARY(length)}, or {@code CHAR} with the character set {@code binary}. */
  record Binary(OptionalLong length) implements CastType {}

  /** {@code DECIMAL(precision, scale)}, by default {@code DECIMAL(10, 0)}. */
  record Decimal(long precision, long scale) implements CastType {}

  /** {@code DATETIME(fractionDigits)}, by default {@code DATETIME(0)}. */
  record Datetime(long fractionDigits) implements CastType {}

  /** {@code TIME(fractionDigits)}, by default {@code TIME(0)}. */
  record Time(long fractionDigits) implements CastType {}

  /** A type without parameters. MySQL itself does not accept those from {@link #INT} on. */
  enum Plain implements CastType {
    SIGNED,
    UNSIGNED,
    JSON,
    DATE,
    DOUBLE,
    FLOAT,
    INT,
    BIGINT,
    STRING,
    TIMESTAMP
  }
}

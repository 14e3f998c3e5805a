package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.query.CastType;
import java.util.Optional;
import java.util.OptionalLong;

/** Parses the target of {@code CAST} and {@code CONVERT}. */
final class CastTypeParser {
  private static final int DEFAULT_DECIMAL_PRECISION = 10;

  private final TokenCursor in;

  CastTypeParser(TokenCursor in) {
    this.in = in;
  }

  CastType type() {
    Token name = in.next();
    return switch (name.keyword()) {
      case "CHAR", "CHARACTER", "NCHAR" -> charType();
      case "BINARY" -> new CastType.Binary(size());
      case "DECIMAL", "DEC" -> decimalType();
      case "DATETIME" -> new CastType.Datetime(size().orElse(0));
      case "TIME" -> new CastType.Time(size().orElse(0));
      case "SIGNED", "UNSIGNED" -> {
        in.acceptAny("INTEGER", "INT");
        yield CastType.Plain.valueOf(name.keyword());
      }
      case "DOUBLE", "REAL" -> {
        in.accept("PRECISION");
        yield CastType.Plain.DOUBLE;
      }
      case "INT", "INTEGER" -> CastType.Plain.INT;
      case "JSON", "DATE", "FLOAT", "BIGINT", "STRING", "TIMESTAMP" ->
          CastType.Plain.valueOf(name.keyword());
      default -> throw in.errorAt(name, "expected a type, such as CHAR or SIGNED");
    };
  }

  /** Parses the character set after {@code USING}, and returns the type of its strings. */
  CastType characterSet() {
    return characterSet(OptionalLong.empty());
  }

  private CastType characterSet(OptionalLong length) {
    String name = in.identifierOrString();
    return name.equalsIgnoreCase("binary")
        ? new CastType.Binary(length)
        : new CastType.Char(length, Optional.of(name));
  }

  private CastType charType() {
    OptionalLong length = size();
    return in.accept("CHARSET") || in.accept("CHARACTER", "SET")
        ? characterSet(length)
        : new CastType.Char(length, Optional.empty());
  }

  private CastType decimalType() {
    if (!in.accept("(")) {
      return new CastType.Decimal(DEFAULT_DECIMAL_PRECISION, 0);
    }
    long precision = in.integer();
    long scale = in.accept(",") ? in.integer() : 0;
    in.expect(")");
    return new CastType.Decimal(precision, scale);
  }

  private OptionalLong size() {
    if (!in.accept("(")) {
      return OptionalLong.empty();
    }
    long size = in.integer();
    in.expect(")");
    return OptionalLong.of(size);
  }
}

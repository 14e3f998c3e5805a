package io.arrowraft.spark.planner.types;

import io.arrowraft.spark.planner.options.NativeTypes;
import io.arrowraft.table.DataType;
import io.arrowraft.table.MySqlType;
import io.arrowraft.table.Variant;
import io.arrowraft.table.variant.VariantPrinter;
import io.arrowraft.table.variant.VariantReader;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;

/**
 * A conversion between the stored values of a MySQL type and the values that Spark's JDBC source
 * returns for it. Values have their canonical Java classes and are not null.
 */
public enum TypeConversion {
  /** {@code TINYINT(1)}: every number except 0 is true. */
  BOOLEAN(NativeTypes.Type.TINYINT),
  /** {@code JSON}: the text that MySQL prints. */
  JSON_TEXT(NativeTypes.Type.JSON),
  /** {@code DATETIME}: the instant at which the session's time zone has that local time. */
  SESSION_TIMESTAMP(NativeTypes.Type.DATETIME),
  /** {@code TIME}: that long after the start of 1970-01-01 in the session's time zone. */
  EPOCH_TIMESTAMP(NativeTypes.Type.TIME),
  /** {@code YEAR}: January 1 of that year. */
  START_OF_YEAR(NativeTypes.Type.YEAR);

  private static final LocalDateTime EPOCH = LocalDate.EPOCH.atStartOfDay();

  private final NativeTypes.Type nativeType;

  TypeConversion(NativeTypes.Type nativeType) {
    this.nativeType = nativeType;
  }

  /** Returns the conversion of a declared type, or empty if JDBC returns the stored type. */
  static Optional<TypeConversion> of(MySqlType type) {
    return Optional.ofNullable(
        switch (type.name()) {
          case "tinyint" ->
              type.arguments().equals(List.of("1")) && !type.unsigned() ? BOOLEAN : null;
          case "json" -> JSON_TEXT;
          case "datetime" -> SESSION_TIMESTAMP;
          case "time" -> EPOCH_TIMESTAMP;
          case "year" -> START_OF_YEAR;
          default -> null;
        });
  }

  /** Returns the word of the option that disables this conversion. */
  public NativeTypes.Type nativeType() {
    return nativeType;
  }

  /** Returns the type of the converted values. */
  public DataType resultType() {
    return switch (this) {
      case BOOLEAN -> DataType.BOOLEAN;
      case JSON_TEXT -> DataType.STRING;
      case SESSION_TIMESTAMP, EPOCH_TIMESTAMP -> DataType.TIMESTAMP;
      case START_OF_YEAR -> DataType.DATE;
    };
  }

  Object toSpark(Object stored, ZoneId zone) {
    return switch (this) {
      case BOOLEAN -> (Byte) stored != 0;
      case JSON_TEXT ->
          VariantPrinter.mysqlJson(
              VariantReader.of(((Variant) stored).metadata(), ((Variant) stored).value()));
      case SESSION_TIMESTAMP -> ((LocalDateTime) stored).atZone(zone).toInstant();
      case EPOCH_TIMESTAMP -> EPOCH.plus((Duration) stored).atZone(zone).toInstant();
      case START_OF_YEAR -> LocalDate.ofYearDay((Short) stored, 1);
    };
  }

  /** Reverses {@link #toSpark}. Throws a {@code ValueException} for invalid JSON. */
  Object toStored(Object value, ZoneId zone) {
    return switch (this) {
      case BOOLEAN -> (byte) ((Boolean) value ? 1 : 0);
      case JSON_TEXT -> Variant.parseJson((String) value);
      case SESSION_TIMESTAMP -> LocalDateTime.ofInstant((Instant) value, zone);
      case EPOCH_TIMESTAMP ->
          Duration.between(EPOCH, LocalDateTime.ofInstant((Instant) value, zone));
      case START_OF_YEAR -> yearOf((LocalDate) value);
    };
  }

  /** Returns a year that is too large as an {@code Integer}, which the table then rejects. */
  private static Object yearOf(LocalDate date) {
    int year = date.getYear();
    return year == (short) year ? (Object) (short) year : (Object) year;
  }
}

package io.arrowraft.cli.sql;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import org.apache.arrow.flight.sql.FlightSqlColumnMetadata;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.TimeNanoVector;
import org.apache.arrow.vector.TimeStampMicroTZVector;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.complex.MapVector;
import org.apache.arrow.vector.complex.StructVector;
import org.apache.arrow.vector.types.pojo.Field;

/** Formats the values of a result. Nested values are formatted as JSON. */
final class ArrowText {
  private ArrowText() {}

  static boolean isNumber(Field field) {
    return switch (field.getType().getTypeID()) {
      case Int, FloatingPoint, Decimal -> true;
      default -> false;
    };
  }

  /** Returns a value as plain text, or null for NULL. */
  static String text(FieldVector vector, int row) {
    if (vector.isNull(row)) {
      return null;
    }
    if (vector instanceof ListVector || vector instanceof StructVector) {
      return json(vector, row);
    }
    if (vector instanceof DateDayVector dates) {
      return LocalDate.ofEpochDay(dates.get(row)).toString();
    }
    if (vector instanceof TimeNanoVector times) {
      return DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.ofNanoOfDay(times.get(row)));
    }
    if (vector instanceof TimeStampMicroTZVector instants) {
      Instant instant = Instant.EPOCH.plus(instants.get(row), ChronoUnit.MICROS);
      return text(LocalDateTime.ofInstant(instant, ZoneId.of(instants.getTimeZone())));
    }
    Object value = vector.getObject(row);
    if (value instanceof LocalDateTime timestamp) {
      return text(timestamp);
    }
    if (value instanceof byte[] bytes) {
      return "0x" + HexFormat.of().withUpperCase().formatHex(bytes);
    }
    return value instanceof BigDecimal decimal ? decimal.toPlainString() : value.toString();
  }

  private static String text(LocalDateTime timestamp) {
    return timestamp.toLocalDate() + " " + DateTimeFormatter.ISO_LOCAL_TIME.format(timestamp);
  }

  static String json(FieldVector vector, int row) {
    if (vector.isNull(row)) {
      return "null";
    }
    if (vector instanceof ListVector list) {
      return collection(list, row);
    }
    if (vector instanceof StructVector struct) {
      return object(struct.getChildrenFromFields(), row);
    }
    String text = text(vector, row);
    Field field = vector.getField();
    boolean isJson =
        switch (field.getType().getTypeID()) {
          case Bool, Int, Decimal -> true;
          case FloatingPoint -> Double.isFinite(Double.parseDouble(text));
          default ->
              "VARIANT".equals(new FlightSqlColumnMetadata(field.getMetadata()).getTypeName());
        };
    return isJson ? text : quote(text);
  }

  /** Returns a JSON object with one member for each vector. */
  static String object(List<FieldVector> members, int row) {
    StringJoiner object = new StringJoiner(",", "{", "}");
    members.forEach(member -> object.add(quote(member.getName()) + ":" + json(member, row)));
    return object.toString();
  }

  private static String collection(ListVector list, int row) {
    boolean isMap = list instanceof MapVector;
    List<FieldVector> entry = list.getDataVector().getChildrenFromFields();
    StringJoiner joined = isMap ? new StringJoiner(",", "{", "}") : new StringJoiner(",", "[", "]");
    for (int i = list.getElementStartIndex(row); i < list.getElementEndIndex(row); i++) {
      joined.add(
          isMap
              ? quote(text(entry.get(0), i)) + ":" + json(entry.get(1), i)
              : json(list.getDataVector(), i));
    }
    return joined.toString();
  }

  private static String quote(String text) {
    return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
  }
}

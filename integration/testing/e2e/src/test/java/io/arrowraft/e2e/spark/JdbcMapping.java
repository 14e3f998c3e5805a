package io.arrowraft.e2e.spark;

import io.arrowraft.table.Variant;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;

/**
 * Reference model of how the samples of a {@link MySqlTestColumn} appear in Spark. It shares no
 * code with the connector. Spark's values are represented by their SQL literals.
 */
final class JdbcMapping {
  static final String NULL = "NULL";

  private static final ZoneId ZONE = ZoneId.of("America/New_York");
  private static final LocalDateTime ZERO = LocalDateTime.of(0, 1, 1, 0, 0);
  private static final List<Object> ZERO_DATES =
      List.of(ZERO, ZERO.toLocalDate(), ZERO.toInstant(ZoneOffset.UTC));

  private JdbcMapping() {}

  /** Sets the time zone and the Java classes that this model assumes. */
  static void configure(SparkSession session) {
    session.conf().set("spark.sql.session.timeZone", ZONE.getId());
    session.conf().set("spark.sql.datetime.java8API.enabled", true);
  }

  /** Returns the literal of the value that Spark reads for a stored one. */
  static String read(Object stored) {
    if (stored == null || ZERO_DATES.contains(stored)) {
      return NULL;
    } else if (stored instanceof Byte flag) {
      return literal(flag != 0);
    } else if (stored instanceof Short year) {
      return read(LocalDate.of(year, 1, 1));
    } else if (stored instanceof Duration time) {
      return read(LocalDate.EPOCH.atStartOfDay().plus(time));
    } else if (stored instanceof LocalDateTime time) {
      return literal(time.atZone(ZONE).toInstant());
    } else if (stored instanceof Variant json) {
      return literal(json.toJson().replaceAll("[:,]", "$0 "));
    }
    return literal(stored);
  }

  /** Returns what is stored when Spark assigns the literal that {@link #read} returns. */
  static Object written(Object stored) {
    if (read(stored).equals(NULL)) {
      return null;
    } else if (stored instanceof Byte flag) {
      return (byte) (flag == 0 ? 0 : 1);
    }
    return stored instanceof LocalDateTime time ? time.atZone(ZONE).toLocalDateTime() : stored;
  }

  static List<String> literals(Row row) {
    return IntStream.range(0, row.size()).mapToObj(row::get).map(JdbcMapping::literal).toList();
  }

  private static String literal(Object value) {
    if (value instanceof String string) {
      return "'" + string + "'";
    } else if (value instanceof Instant time) {
      return "TIMESTAMP'" + time + "'";
    } else if (value instanceof LocalDate date) {
      return "DATE'" + date + "'";
    }
    return value == null ? NULL : value.toString();
  }
}

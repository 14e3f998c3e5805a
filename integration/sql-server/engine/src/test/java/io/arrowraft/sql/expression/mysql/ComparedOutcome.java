package io.arrowraft.sql.expression.mysql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DayTimeIntervalType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.unsafe.types.UTF8String;
import org.apache.spark.unsafe.types.VariantVal;
import scala.Option;

/**
 * The outcome of a statement on our engine or on MySQL, in a form that can be compared.
 *
 * @param rows of a query; or one row with the number of rows that any other statement matched
 * @param error MySQL's error number, or 0
 */
public record ComparedOutcome(List<List<Object>> rows, int error, String message) {
  /** MySQL shows a quotient with at least this many fractional digits. */
  private static final int ROUNDED_SCALE = 4;

  private static final ObjectMapper JSON = new ObjectMapper();

  /** A date or time, without trailing zeros in its fraction. */
  public record Temporal(String text) {
    public Temporal {
      text = text.contains(".") ? text.replaceFirst("\\.?0*$", "") : text;
    }

    public static Temporal currentTime() {
      return new Temporal(Instant.now().toString().replace('T', ' ').replace("Z", ""));
    }

    /** Returns whether this came from {@code NOW()}, which differs between the two servers. */
    public boolean isCurrentTime() {
      return text.matches("\\d{4}-\\S+ .*")
          && !text.contains("-00")
          && Duration.between(Instant.parse(text.replace(' ', 'T') + "Z"), Instant.now())
                  .abs()
                  .toMinutes()
              < 10;
    }
  }

  public boolean failed() {
    return error != 0;
  }

  public static ComparedOutcome of(SqlSession session, String sql) {
    try {
      StatementResult result = session.execute(sql);
      if (!(result instanceof QueryResult query)) {
        return ofCount(((UpdateResult) result).matchedRows());
      }
      List<List<Object>> rows = new ArrayList<>();
      try (RowStream stream = query.rows()) {
        for (InternalRow row = stream.next(); row != null; row = stream.next()) {
          List<Object> values = new ArrayList<>();
          for (ResultColumn column : query.columns()) {
            int i = values.size();
            values.add(row.isNullAt(i) ? null : value(row.get(i, column.type()), column.type()));
          }
          rows.add(values);
        }
      }
      return new ComparedOutcome(rows, 0, "");
    } catch (SqlException failure) {
      return new ComparedOutcome(List.of(), failure.error().number(), failure.getMessage());
    }
  }

  public static ComparedOutcome ofRows(List<List<Object>> rows) {
    return new ComparedOutcome(rows, 0, "");
  }

  public static ComparedOutcome ofCount(long rows) {
    return new ComparedOutcome(List.of(List.of(BigDecimal.valueOf(rows))), 0, "");
  }

  private static Object value(Object value, DataType type) {
    if (value instanceof Boolean flag) {
      return flag ? BigDecimal.ONE : BigDecimal.ZERO;
    } else if (value instanceof byte[] bytes) {
      return new String(bytes, ISO_8859_1);
    } else if (value instanceof UTF8String text) {
      return new String(text.getBytes(), ISO_8859_1);
    } else if (value instanceof VariantVal variant) {
      return json(variant.toString());
    } else if (type instanceof DayTimeIntervalType) {
      Duration time = Duration.of(Math.abs((Long) value), ChronoUnit.MICROS);
      return new Temporal(
          ((Long) value < 0 ? "-" : "")
              + "%02d:%02d:%02d.%09d"
                  .formatted(
                      time.toHours(), time.toMinutesPart(), time.toSecondsPart(), time.getNano()));
    }
    String text =
        new Cast(new Literal(value, type), DataTypes.StringType, Option.apply("UTC"))
            .eval(null)
            .toString();
    boolean finite = !text.equals("NaN") && !text.endsWith("Infinity");
    return type instanceof NumericType && finite ? new BigDecimal(text) : new Temporal(text);
  }

  private static JsonNode json(String text) {
    try {
      return JSON.readTree(text);
    } catch (JsonProcessingException invalid) {
      return MissingNode.getInstance();
    }
  }

  public static ComparedOutcome of(Connection connection, String sql) {
    try (Statement statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      if (!statement.execute(sql)) {
        return ofCount(statement.getUpdateCount());
      }
      List<List<Object>> rows = new ArrayList<>();
      for (ResultSet result = statement.getResultSet(); result.next(); ) {
        List<Object> values = new ArrayList<>();
        for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
          byte[] bytes = result.getBytes(i);
          int type = result.getMetaData().getColumnType(i);
          values.add(bytes == null ? null : value(new String(bytes, ISO_8859_1), type));
        }
        rows.add(values);
      }
      return new ComparedOutcome(rows, 0, "");
    } catch (SQLException failure) {
      return new ComparedOutcome(
          List.of(),
          failure.getErrorCode() == 0 ? -1 : failure.getErrorCode(),
          failure.getMessage());
    }
  }

  private static Object value(String text, int type) {
    return switch (type) {
      case Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BIGINT -> new BigDecimal(text);
      case Types.DECIMAL, Types.REAL, Types.DOUBLE -> new BigDecimal(text);
      case Types.BIT -> new BigDecimal(new BigInteger(1, text.getBytes(ISO_8859_1)));
      case Types.DATE, Types.TIME, Types.TIMESTAMP -> new Temporal(text);
      default -> text;
    };
  }

  /** Returns whether this outcome of our engine equals MySQL's. */
  public boolean agreesWith(ComparedOutcome reference, boolean ordered) {
    if (error != reference.error || rows.size() != reference.rows.size()) {
      return false;
    }
    List<List<Object>> remaining = new ArrayList<>(reference.rows);
    for (List<Object> row : rows) {
      OptionalInt match =
          IntStream.range(0, ordered ? 1 : remaining.size())
              .filter(i -> sameRow(row, remaining.get(i)))
              .findFirst();
      if (match.isEmpty()) {
        return false;
      }
      remaining.remove(match.getAsInt());
    }
    return true;
  }

  private static boolean sameRow(List<Object> ours, List<Object> theirs) {
    return ours.size() == theirs.size()
        && IntStream.range(0, ours.size()).allMatch(i -> same(ours.get(i), theirs.get(i)));
  }

  private static boolean same(Object ours, Object theirs) {
    if (ours instanceof BigDecimal number && theirs instanceof BigDecimal expected) {
      // MySQL can show fewer digits. The last digit of a double depends on the library.
      return number.compareTo(expected) == 0
          || (expected.scale() >= ROUNDED_SCALE
              && number
                      .setScale(Math.min(expected.scale(), 13), RoundingMode.HALF_UP)
                      .compareTo(
                          expected.setScale(Math.min(expected.scale(), 13), RoundingMode.HALF_UP))
                  == 0);
    } else if (ours instanceof JsonNode document && theirs instanceof String text) {
      // The driver returns JSON as a string.
      return document.equals(json(new String(text.getBytes(ISO_8859_1), UTF_8)));
    }
    return Objects.equals(ours, theirs)
        || (ours instanceof Temporal first
            && theirs instanceof Temporal second
            && first.isCurrentTime()
            && second.isCurrentTime());
  }

  @Override
  public String toString() {
    String text = failed() ? "error " + error + ": " + message : rows.toString();
    return text.length() > 400 ? text.substring(0, 400) + "..." : text;
  }
}

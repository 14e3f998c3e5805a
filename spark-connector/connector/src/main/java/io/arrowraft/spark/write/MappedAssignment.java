package io.arrowraft.spark.write;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.table.Column;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.StructsToJson;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.ObjectType;

/**
 * Writes a value that already has a column's stored type to a column that Spark sees in a converted
 * type. Spark's cast would change it:
 *
 * <ul>
 *   <li>The VARIANT {@code "1"} would become a number, and JSON's {@code null} would become NULL.
 *   <li>A TIMESTAMP_NTZ in the hour that daylight saving time skips would move forward.
 * </ul>
 */
public final class MappedAssignment {
  private MappedAssignment() {}

  /**
   * Replaces such a cast with one that is exact or fails. Returns any other conversion unchanged.
   */
  public static Expression of(Column column, Expression conversion) {
    if (!(conversion instanceof Cast cast)
        || !cast.child().dataType().equals(SparkTypes.toSpark(column.type()))) {
      return conversion;
    }
    Expression value = cast.child();
    String zone = SQLConf.get().sessionLocalTimeZone();
    if (value.dataType().equals(DataTypes.VariantType)
        && cast.dataType().equals(DataTypes.StringType)) {
      return ((StructsToJson) new StructsToJson(value).withTimeZone(zone)).replacement();
    }
    if (value.dataType().equals(DataTypes.TimestampNTZType)
        && cast.dataType().equals(DataTypes.TimestampType)) {
      List<Expression> arguments =
          List.of(value, new Literal(DateTimeUtils.getZoneId(zone), new ObjectType(ZoneId.class)));
      return Trees.staticCall(
          MappedAssignment.class, "exactInstant", DataTypes.TimestampType, arguments);
    }
    return conversion;
  }

  /** Converts a local time to an instant, both in microseconds. Called by generated code. */
  public static long exactInstant(long localMicros, ZoneId zone) {
    LocalDateTime local = DateTimeUtils.microsToLocalDateTime(localMicros);
    if (zone.getRules().getValidOffsets(local).isEmpty()) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "Cannot write %s to a DATETIME column, because the session's time zone %s skips that time. Set option '%s' to 'datetime'."
              .formatted(local, zone, ConnectorOption.NATIVE_TYPES));
    }
    return DateTimeUtils.instantToMicros(local.atZone(zone).toInstant());
  }
}

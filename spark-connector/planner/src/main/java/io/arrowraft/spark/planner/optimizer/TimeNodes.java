package io.arrowraft.spark.planner.optimizer;

import static io.arrowraft.spark.planner.optimizer.CatalystExpressions.zone;
import static io.arrowraft.spark.planner.pushdown.TimeCalls.constantString;
import static io.arrowraft.spark.planner.pushdown.TimeCalls.local;
import static io.arrowraft.spark.planner.pushdown.TimeCalls.requireOrdinary;
import static io.arrowraft.spark.planner.pushdown.TimeCalls.zoneArgument;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.function.Text;
import io.arrowraft.function.time.DateUnit;
import io.arrowraft.function.time.SparkDatePattern;
import io.arrowraft.spark.planner.pushdown.LibraryCalls;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.pushdown.TikvExpressions;
import io.arrowraft.spark.planner.pushdown.TimeCalls;
import io.arrowraft.spark.planner.version.SparkInternals;
import io.arrowraft.table.DataType;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.AddMonths;
import org.apache.spark.sql.catalyst.expressions.ConvertTimezone;
import org.apache.spark.sql.catalyst.expressions.DateAddYMInterval;
import org.apache.spark.sql.catalyst.expressions.DateFormatClass;
import org.apache.spark.sql.catalyst.expressions.DateSub;
import org.apache.spark.sql.catalyst.expressions.DayName;
import org.apache.spark.sql.catalyst.expressions.DayOfWeek;
import org.apache.spark.sql.catalyst.expressions.FromUTCTimestamp;
import org.apache.spark.sql.catalyst.expressions.FromUnixTime;
import org.apache.spark.sql.catalyst.expressions.Hour;
import org.apache.spark.sql.catalyst.expressions.LastDay;
import org.apache.spark.sql.catalyst.expressions.MicrosToTimestamp;
import org.apache.spark.sql.catalyst.expressions.Minute;
import org.apache.spark.sql.catalyst.expressions.MonthName;
import org.apache.spark.sql.catalyst.expressions.PreciseTimestampConversion;
import org.apache.spark.sql.catalyst.expressions.Second;
import org.apache.spark.sql.catalyst.expressions.TimeZoneAwareExpression;
import org.apache.spark.sql.catalyst.expressions.TimestampAdd;
import org.apache.spark.sql.catalyst.expressions.TimestampAddInterval;
import org.apache.spark.sql.catalyst.expressions.TimestampAddYMInterval;
import org.apache.spark.sql.catalyst.expressions.TimestampDiff;
import org.apache.spark.sql.catalyst.expressions.ToUnixTimestamp;
import org.apache.spark.sql.catalyst.expressions.TruncTimestamp;
import org.apache.spark.sql.catalyst.expressions.UnixMicros;
import org.apache.spark.sql.catalyst.expressions.UnixMillis;
import org.apache.spark.sql.catalyst.expressions.UnixSeconds;
import org.apache.spark.sql.catalyst.expressions.UnixTime;
import org.apache.spark.sql.catalyst.expressions.UnixTimestamp;
import org.apache.spark.sql.catalyst.expressions.WeekDay;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.internal.LegacyBehaviorPolicy;
import org.apache.spark.sql.internal.SQLConf;

/** The translations of Spark's functions of dates and times. */
final class TimeNodes {
  private static final Optional<ZoneId> UTC = Optional.of(ZoneOffset.UTC);

  private TimeNodes() {}

  static void addTo(NodeTranslations nodes) {
    addFields(nodes);
    addArithmetic(nodes);
    addFormats(nodes);
    addConversions(nodes);
  }

  private static void addFields(NodeTranslations nodes) {
    nodes.add(DayOfWeek.class, "dayofweek");
    nodes.add(WeekDay.class, "weekday");
    nodes.add(
        Hour.class,
        (node, translator) -> timeField("hour", translator.translate(node.child()), node));
    nodes.add(
        Minute.class,
        (node, translator) -> timeField("minute", translator.translate(node.child()), node));
    nodes.add(
        Second.class,
        (node, translator) -> timeField("second", translator.translate(node.child()), node));
  }

  private static Expression timeField(
      String function, Expression time, TimeZoneAwareExpression node) {
    return LibraryCalls.of(function, local(time, zone(node)));
  }

  private static void addArithmetic(NodeTranslations nodes) {
    nodes.add(DateSub.class, "spark.date_sub");
    nodes.add(LastDay.class, "last_day");
    nodes.add(AddMonths.class, "add_months");
    nodes.add(DateAddYMInterval.class, "add_months");
    nodes.add(
        TimestampAddYMInterval.class,
        (node, translator) -> addition("add_months", translator.arguments(node), node));
    nodes.add(
        TimestampAddInterval.class,
        (node, translator) -> addition("add_micros", translator.arguments(node), node));
    nodes.add(TimestampAdd.class, TimeNodes::addUnits);
    nodes.add(TimestampDiff.class, TimeNodes::unitsBetween);
    nodes.add(TruncTimestamp.class, TimeNodes::truncate);
  }

  /** Calls a function that has a further argument, the time zone, if it adds to a TIMESTAMP. */
  private static Expression addition(
      String function, List<Expression> operands, TimeZoneAwareExpression node) {
    List<Expression> arguments = new ArrayList<>(operands);
    if (operands.stream().anyMatch(operand -> operand.type().equals(DataType.TIMESTAMP))) {
      arguments.add(zoneArgument(zone(node)));
    }
    return LibraryCalls.of(function, arguments);
  }

  private static Expression addUnits(TimestampAdd node, CatalystExpressions translator) {
    return addition(
        "spark.timestampadd",
        List.of(
            unit(node.unit()),
            translator.translate(node.quantity()),
            translator.translate(node.timestamp())),
        node);
  }

  private static Expression unitsBetween(TimestampDiff node, CatalystExpressions translator) {
    Expression start = local(translator.translate(node.startTimestamp()), zone(node));
    Expression end = local(translator.translate(node.endTimestamp()), zone(node));
    return LibraryCalls.of(
        "spark.timestampdiff", unit(node.unit()), requireOrdinary(start), requireOrdinary(end));
  }

  private static Expression unit(String name) {
    return Expression.Literal.of(
        DateUnit.named(name)
            .orElseThrow(() -> new NotPushableException("stores do not support the unit " + name))
            .name());
  }

  private static Expression truncate(TruncTimestamp node, CatalystExpressions translator) {
    return LibraryCalls.of(
        SparkInternals.DATE_TRUNC_KEEPS_OFFSET ? "spark.date_trunc_at_offset" : "spark.date_trunc",
        translator.translate(node.format()),
        requireOrdinary(translator.translate(node.timestamp())),
        zoneArgument(zone(node)));
  }

  private static void addFormats(NodeTranslations nodes) {
    nodes.add(
        DayName.class,
        (node, translator) ->
            format(translator.translate(node.child()), Expression.Literal.of("EEE")));
    nodes.add(
        MonthName.class,
        (node, translator) ->
            format(translator.translate(node.child()), Expression.Literal.of("MMM")));
    nodes.add(
        DateFormatClass.class,
        (node, translator) ->
            format(
                local(translator.translate(node.left()), zone(node)),
                translator.translate(node.right())));
    nodes.add(
        FromUnixTime.class,
        (node, translator) ->
            LibraryCalls.of(
                "spark.from_unixtime",
                translator.translate(node.sec()),
                requireSupported(translator.translate(node.format())),
                zoneArgument(zone(node))));
  }

  private static Expression format(Expression time, Expression pattern) {
    return TimeCalls.coarsened(
        LibraryCalls.of("spark.date_format", time, requireSupported(pattern)));
  }

  private static Expression requireSupported(Expression pattern) {
    NotPushableException.unless(
        !SQLConf.get().legacyTimeParserPolicy().equals(LegacyBehaviorPolicy.LEGACY()),
        "stores do not format dates in the legacy calendar");
    NotPushableException.unless(
        constantString(pattern).map(Text::of).flatMap(SparkDatePattern::parse).isPresent(),
        "the date pattern is not a constant with only the supported fields");
    return pattern;
  }

  private static void addConversions(NodeTranslations nodes) {
    nodes.add(UnixSeconds.class, "spark.unix_seconds");
    nodes.add(UnixMillis.class, "spark.unix_millis");
    nodes.add(UnixMicros.class, "spark.unix_micros");
    nodes.add(MicrosToTimestamp.class, "spark.timestamp_micros");
    nodes.add(UnixTimestamp.class, TimeNodes::unixTimestamp);
    nodes.add(ToUnixTimestamp.class, TimeNodes::unixTimestamp);
    nodes.add(PreciseTimestampConversion.class, TimeNodes::windowConversion);
    nodes.add(ConvertTimezone.class, TimeNodes::convertZone);
    nodes.add(FromUTCTimestamp.class, TimeNodes::fromUtc);
  }

  /** The format applies only to a string, which the function does not accept. */
  private static Expression unixTimestamp(UnixTime node, CatalystExpressions translator) {
    NotPushableException.unless(
        constantString(translator.translate(node.right())).isPresent(),
        "the date pattern is not a constant");
    Expression time = translator.translate(node.left());
    return LibraryCalls.of(
        "spark.unix_timestamp",
        time.type().equals(DataType.DATE)
            ? TimeCalls.cast(time, DataType.TIMESTAMP, zone(node))
            : time);
  }

  /** Spark rewrites {@code window(t, '1 hour')} as arithmetic on the microseconds of {@code t}. */
  private static Expression windowConversion(
      PreciseTimestampConversion node, CatalystExpressions translator) {
    return translator.call(
        TikvExpressions.type(node.toType()).isInteger()
            ? "spark.unix_micros"
            : "spark.timestamp_micros",
        node);
  }

  private static Expression convertZone(ConvertTimezone node, CatalystExpressions translator) {
    Optional<ZoneId> source = namedZone(translator.translate(node.sourceTz()));
    Optional<ZoneId> target = namedZone(translator.translate(node.targetTz()));
    return local(
        TimeCalls.cast(translator.translate(node.sourceTs()), DataType.TIMESTAMP, source), target);
  }

  private static Expression fromUtc(FromUTCTimestamp node, CatalystExpressions translator) {
    Optional<ZoneId> target = namedZone(translator.translate(node.right()));
    return TimeCalls.cast(
        local(translator.translate(node.left()), target), DataType.TIMESTAMP, UTC);
  }

  private static Optional<ZoneId> namedZone(Expression name) {
    try {
      return constantString(name).map(DateTimeUtils::getZoneId);
    } catch (DateTimeException unknown) {
      return Optional.empty();
    }
  }
}

package io.arrowraft.sql.encoding;

import java.time.ZoneId;
import java.util.Map;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.json.StructsToJsonEvaluator;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.unsafe.types.UTF8String;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/** Formats the values of the types that Spark has and MySQL lacks, as JSON or as strings. */
public final class SparkValueText {
  private SparkValueText() {}

  /** Returns the function that formats a Catalyst array, map or struct. It is not thread-safe. */
  public static Function<Object, UTF8String> nestedJson(DataType type, ZoneId zone) {
    // By default, Spark omits NULL fields and the microseconds of timestamps.
    Map<String, String> options =
        Map.of(
            "ignoreNullFields", "false",
            "timestampFormat", "yyyy-MM-dd'T'HH:mm:ss.SSSSSSXXX",
            "timestampNTZFormat", "yyyy-MM-dd'T'HH:mm:ss.SSSSSS");
    StructsToJsonEvaluator json =
        new StructsToJsonEvaluator(
            scala.collection.immutable.Map.from(CollectionConverters.asScala(options)),
            type,
            Option.apply(zone.getId()));
    return value -> (UTF8String) json.evaluate(value);
  }

  /** Returns the function that formats the Catalyst values of a type that MySQL lacks. */
  public static Function<Object, UTF8String> castToString(DataType type, ZoneId zone) {
    Option<String> zoneId = Option.apply(zone.getId());
    return value ->
        (UTF8String) new Cast(new Literal(value, type), DataTypes.StringType, zoneId).eval(null);
  }
}

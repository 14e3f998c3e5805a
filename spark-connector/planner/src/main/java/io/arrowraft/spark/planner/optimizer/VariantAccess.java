package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.coprocessor.plan.Expression.PathReference;
import io.arrowraft.coprocessor.plan.VariantTargets;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.pushdown.VariantColumns;
import io.arrowraft.spark.planner.types.SparkTypes;
import java.time.ZoneId;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.EvalMode;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.variant.VariantGet;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.VariantType;
import scala.Option;

/**
 * A call of {@code variant_get} or {@code try_variant_get} with a constant path, or a cast of a
 * variant, which is the same for the path {@code $}.
 *
 * @param strict whether a failed cast is an error instead of NULL
 */
record VariantAccess(
    Expression variant, String path, DataType type, boolean strict, String timeZone) {

  /** Returns empty for other expressions, and if the session has disabled variant pushdown. */
  static Optional<VariantAccess> of(Expression node) {
    VariantAccess access = null;
    if (node instanceof VariantGet get
        && get.path() instanceof Literal path
        && path.value() != null
        && get.timeZoneId().isDefined()) {
      access =
          new VariantAccess(
              get.child(),
              path.value().toString(),
              get.dataType(),
              get.failOnError(),
              get.timeZoneId().get());
    } else if (node instanceof Cast cast
        && cast.child().dataType() instanceof VariantType
        && cast.timeZoneId().isDefined()) {
      access =
          new VariantAccess(
              cast.child(),
              "$",
              cast.dataType(),
              !cast.evalMode().equals(EvalMode.TRY()),
              cast.timeZoneId().get());
    }
    return Optional.ofNullable(access).filter(found -> isEnabled());
  }

  static boolean isEnabled() {
    return (Boolean) SQLConf.get().getConf(SQLConf.PUSH_VARIANT_INTO_SCAN());
  }

  /**
   * Returns the stored VARIANT at the path.
   *
   * @throws NotPushableException if the variant is not stored
   */
  PathReference source(CatalystExpressions expressions) {
    return VariantColumns.child(expressions.translate(variant), path);
  }

  /** Returns the values that the stores cast, or empty if only Spark can cast to the type. */
  Optional<PathReference> cast(PathReference source) {
    ZoneId zone = DateTimeUtils.getZoneId(timeZone);
    return SparkTypes.scalarFromSpark(type)
        .filter(to -> VariantTargets.isComplete(to) || VariantTargets.isPartial(to))
        .filter(to -> !usesLegacyCasts())
        .map(to -> VariantColumns.cast(source, to, zone));
  }

  private static boolean usesLegacyCasts() {
    SQLConf conf = SQLConf.get();
    return conf.allowNegativeScaleOfDecimalEnabled()
        || conf.getConfString(SQLConf.LEGACY_TIME_PARSER_POLICY().key()).equalsIgnoreCase("LEGACY");
  }

  /** Returns Spark's cast of a variant that is already the value at the path. */
  Expression castInSpark(Expression value) {
    return new VariantGet(
        value, Literal.create("$", DataTypes.StringType), type, strict, Option.apply(timeZone));
  }
}

package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.ColumnPath;
import io.arrowraft.coprocessor.plan.ColumnPath.MySqlJsonValue;
import io.arrowraft.coprocessor.plan.ColumnPath.SparkJsonValue;
import io.arrowraft.coprocessor.plan.ColumnPath.VariantRemainder;
import io.arrowraft.coprocessor.plan.ColumnPath.VariantValue;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Expression.Call;
import io.arrowraft.coprocessor.plan.Expression.PathReference;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.coprocessor.plan.VariantTargets;
import io.arrowraft.table.DataType;
import io.arrowraft.table.variant.FloatingDigits;
import io.arrowraft.table.variant.VariantException;
import io.arrowraft.table.variant.VariantPath;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;

/**
 * Maps accesses to VARIANT values to column paths.
 *
 * <p>A cast is read as two columns, neither of which can fail: the values that the stores cast, and
 * the <em>remainder</em> of values that they do not. For {@code v:n::int}:
 *
 * <pre>
 * v                value   remainder
 * {"n": 7}         7       NULL
 * {"n": "8"}       8       NULL
 * {"n": "many"}    NULL    "many"
 * {}               NULL    NULL
 * </pre>
 */
public final class VariantColumns {
  private VariantColumns() {}

  /**
   * Returns a reference to the VARIANT at a path within another.
   *
   * @throws NotPushableException if the variant is not stored, or the path is invalid
   */
  public static PathReference child(Expression variant, String path) {
    if (variant instanceof PathReference parent
        && parent.type().equals(DataType.VARIANT)
        && (!parent.path().entersVariant() || parent.path().extraction() instanceof VariantValue)) {
      String before =
          parent.path().extraction() instanceof VariantValue value ? value.path().toString() : "$";
      try {
        VariantPath whole =
            VariantPath.parse(before + VariantPath.parse(path).toString().substring(1));
        return with(parent, new VariantValue(whole, ZoneOffset.UTC), DataType.VARIANT);
      } catch (VariantException invalid) {
        throw new NotPushableException(String.valueOf(invalid.getMessage()));
      }
    }
    throw new NotPushableException("the variant is not a stored value");
  }

  /**
   * Returns the values that the stores cast to a type.
   *
   * @param variant a result of {@link #child}
   */
  public static PathReference cast(PathReference variant, DataType to, ZoneId zone) {
    // Other casts ignore the time zone and the digits, so that all sessions share their column
    // chunks.
    boolean zoned = to.equals(DataType.STRING) || to.equals(DataType.TIMESTAMP);
    boolean printed = to.equals(DataType.STRING) || to instanceof DataType.Decimal;
    FloatingDigits digits = printed ? FloatingDigits.RUNTIME : FloatingDigits.SHORTEST;
    VariantPath path = ((VariantValue) variant.path().extraction()).path();
    return with(
        variant, new VariantValue(path, zoned ? zone.normalized() : ZoneOffset.UTC, digits), to);
  }

  /**
   * Returns the remainder of a {@link #cast}.
   *
   * @param type VARIANT for the values, or BOOLEAN for their presence
   */
  public static PathReference remainder(PathReference cast, DataType type) {
    return with(
        cast, new VariantRemainder((VariantValue) cast.path().extraction(), cast.type()), type);
  }

  /** Returns whether the result of a {@link #cast} differs from Spark's in its remainder. */
  public static boolean needsRemainder(PathReference cast, boolean strict) {
    return VariantTargets.isPartial(cast.type())
        || (strict && !cast.type().equals(DataType.STRING));
  }

  /** Returns an expression that has the values of a {@link #cast}, and fails for its remainder. */
  public static Expression strict(PathReference cast) {
    return Expression.call(
        ScalarFunction.STRICT_CAST, cast.type(), cast, remainder(cast, DataType.BOOLEAN));
  }

  /** Returns whether an expression fails for the remainder of any cast. */
  public static boolean isStrict(Expression expression) {
    return remainders(expression).findAny().isPresent();
  }

  /** Returns whether an expression fails only for values that Spark cannot cast either. */
  public static boolean failsLikeSpark(Expression expression) {
    return remainders(expression)
        .map(rest -> ((VariantRemainder) rest.path().extraction()).target())
        .allMatch(VariantTargets::isComplete);
  }

  /**
   * Returns a condition that cannot fail. It is the given one for rows that are in no remainder,
   * and true for the others.
   */
  public static Expression relaxed(Expression condition) {
    List<Expression> alternatives =
        Stream.concat(
                Stream.of(lenient(condition)),
                remainders(condition)
                    .distinct()
                    .map(rest -> Expression.predicate(ScalarFunction.IS_NOT_NULL, rest)))
            .toList();
    return alternatives.size() == 1
        ? condition
        : new Call(ScalarFunction.OR, alternatives, DataType.BOOLEAN);
  }

  /** Returns the expression with NULL in place of the errors of its casts. */
  static Expression lenient(Expression expression) {
    if (!(expression instanceof Call call)) {
      return expression;
    }
    return call.function() == ScalarFunction.STRICT_CAST
        ? call.arguments().get(0)
        : new Call(
            call.function(),
            call.arguments().stream().map(VariantColumns::lenient).toList(),
            call.type());
  }

  private static Stream<PathReference> remainders(Expression expression) {
    if (!(expression instanceof Call call)) {
      return Stream.empty();
    }
    return call.function() == ScalarFunction.STRICT_CAST
        ? Stream.of((PathReference) call.arguments().get(1))
        : call.arguments().stream().flatMap(VariantColumns::remainders);
  }

  /** Returns a reference to the same stored variant, with another extraction. */
  public static PathReference with(
      PathReference parent, ColumnPath.Extraction extraction, DataType type) {
    String name = parent.name();
    String stored =
        name.substring(
            0, name.length() - suffix(parent.path().extraction(), parent.type()).length());
    return new PathReference(
        parent.index(),
        parent.path().extracting(extraction),
        type,
        stored + suffix(extraction, type));
  }

  /**
   * Describes an extraction for EXPLAIN, as a suffix of the variant's name: {@code :$.n::INTEGER}.
   * Empty if it does not lead into a variant.
   */
  static String suffix(ColumnPath.Extraction extraction, DataType type) {
    if (extraction instanceof VariantRemainder rest) {
      return suffix(rest.value(), rest.target()) + " remainder";
    } else if (extraction instanceof MySqlJsonValue || extraction instanceof SparkJsonValue) {
      return extraction.toString();
    }
    return extraction instanceof VariantValue value
        ? ":" + value.path() + (type.isScalar() ? "::" + type.sql() : "")
        : "";
  }
}

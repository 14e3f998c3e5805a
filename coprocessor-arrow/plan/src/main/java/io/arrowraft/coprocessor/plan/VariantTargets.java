package io.arrowraft.coprocessor.plan;

import io.arrowraft.coprocessor.plan.ColumnPath.Extraction;
import io.arrowraft.coprocessor.plan.ColumnPath.MySqlJsonValue;
import io.arrowraft.coprocessor.plan.ColumnPath.SparkJsonValue;
import io.arrowraft.coprocessor.plan.ColumnPath.VariantRemainder;
import io.arrowraft.coprocessor.plan.ColumnPath.VariantValue;
import io.arrowraft.coprocessor.plan.PlanException.Code;
import io.arrowraft.coprocessor.plan.proto.MySqlJsonStep;
import io.arrowraft.coprocessor.plan.proto.SparkJsonStep;
import io.arrowraft.coprocessor.plan.proto.VariantStep;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.Text;
import io.arrowraft.function.json.JsonPath;
import io.arrowraft.function.json.SparkJsonPath;
import io.arrowraft.table.DataType;
import io.arrowraft.table.variant.FloatingDigits;
import io.arrowraft.table.variant.VariantException;
import io.arrowraft.table.variant.VariantPath;
import java.time.DateTimeException;
import java.time.ZoneId;

/** The types to which stores cast the values of a VARIANT, and the encoding of such extractions. */
public final class VariantTargets {
  private VariantTargets() {}

  /**
   * Returns whether stores cast every value to the type that Spark can cast to it. A {@link
   * VariantRemainder} then holds exactly the values for which Spark's cast fails.
   */
  public static boolean isComplete(DataType target) {
    return target.isNumeric() || target.equals(DataType.BOOLEAN) || target.equals(DataType.STRING);
  }

  /**
   * Returns whether stores cast only values of the type itself and strings in the usual ISO 8601
   * form. The client must cast the {@link VariantRemainder}.
   */
  public static boolean isPartial(DataType target) {
    return target.equals(DataType.DATE)
        || target.equals(DataType.TIMESTAMP)
        || target.equals(DataType.TIMESTAMP_NTZ);
  }

  /** Rejects a variant column whose type the store cannot produce. */
  static void check(ScanColumn column) {
    if (!column.path().entersVariant()) {
      return;
    }
    DataType type = column.type();
    if (!produces(column.path().extraction(), type) || column.unsigned()) {
      throw new PlanException(
          Code.INVALID,
          "Cannot read column id %d%s as %s"
              .formatted(column.columnId(), column.path(), type.sql()));
    }
  }

  private static boolean produces(Extraction extraction, DataType type) {
    if (extraction instanceof VariantRemainder rest) {
      return isTarget(rest.target())
          && (type.equals(DataType.VARIANT) || type.equals(DataType.BOOLEAN));
    } else if (extraction instanceof MySqlJsonValue value) {
      return type.equals(value.type());
    }
    return (extraction instanceof ColumnPath.JsonText || extraction instanceof SparkJsonValue)
        ? type.equals(DataType.STRING)
        : isTarget(type) || type.equals(DataType.VARIANT);
  }

  private static boolean isTarget(DataType type) {
    return isComplete(type) || isPartial(type);
  }

  static VariantStep encode(Extraction extraction) {
    if (extraction instanceof VariantRemainder rest) {
      return encode(rest.value()).toBuilder()
          .setRemainderOf(ExpressionCodec.encodeType(rest.target()))
          .build();
    }
    VariantValue value = (VariantValue) extraction;
    return VariantStep.newBuilder()
        .setPath(value.path().toString())
        .setTimeZone(value.zone().getId())
        .setDigitsBeforeJava19(value.digits() == FloatingDigits.BEFORE_JAVA_19)
        .build();
  }

  static Extraction decode(VariantStep step) {
    VariantValue value;
    try {
      value =
          new VariantValue(
              VariantPath.parse(step.getPath()),
              ZoneId.of(step.getTimeZone()),
              digits(step.getDigitsBeforeJava19()));
    } catch (VariantException | DateTimeException e) {
      throw new PlanException(Code.INVALID, e.getMessage(), e);
    }
    return step.hasRemainderOf()
        ? new VariantRemainder(value, ExpressionCodec.decodeType(step.getRemainderOf()))
        : value;
  }

  static MySqlJsonStep encodeJson(MySqlJsonValue value) {
    return MySqlJsonStep.newBuilder()
        .setPath(value.path().toString())
        .setForm(value.form().name())
        .build();
  }

  static SparkJsonStep encodeJson(SparkJsonValue value) {
    return SparkJsonStep.newBuilder()
        .setPath(value.path().text())
        .setDigitsBeforeJava19(value.digits() == FloatingDigits.BEFORE_JAVA_19)
        .build();
  }

  static Extraction decodeJson(MySqlJsonStep step) {
    try {
      return new MySqlJsonValue(
          JsonPath.of(Text.of(step.getPath())), MySqlJsonValue.Form.valueOf(step.getForm()));
    } catch (EvaluationException | IllegalArgumentException e) {
      throw new PlanException(Code.INVALID, e.getMessage(), e);
    }
  }

  static Extraction decodeJson(SparkJsonStep step) {
    try {
      return new SparkJsonValue(
          SparkJsonPath.of(Text.of(step.getPath())), digits(step.getDigitsBeforeJava19()));
    } catch (EvaluationException e) {
      throw new PlanException(Code.INVALID, e.getMessage(), e);
    }
  }

  private static FloatingDigits digits(boolean beforeJava19) {
    return beforeJava19 ? FloatingDigits.BEFORE_JAVA_19 : FloatingDigits.SHORTEST;
  }
}

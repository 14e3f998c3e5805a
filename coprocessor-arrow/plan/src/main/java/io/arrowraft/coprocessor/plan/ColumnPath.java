package io.arrowraft.coprocessor.plan;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.json.JsonPath;
import io.arrowraft.function.json.SparkJsonPath;
import io.arrowraft.table.DataType;
import io.arrowraft.table.variant.FloatingDigits;
import io.arrowraft.table.variant.VariantPath;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The part of a stored column that a scan reads. For {@code address STRUCT<city STRING, geo
 * STRUCT<lat DOUBLE>>}, the path to {@code address.geo.lat} lists the ids of {@code geo} and {@code
 * lat}. The result is NULL if any struct on the path is NULL or was written before it had the next
 * field.
 *
 * @param fieldIds the struct fields to descend into, outermost first; empty for the column itself
 * @param extraction what the scan computes from the value at the end of the path
 */
public record ColumnPath(List<Integer> fieldIds, Extraction extraction) {
  /** The path that reads a column's entire value. */
  public static final ColumnPath WHOLE = new ColumnPath(List.of(), new Value());

  /** The final step of a path. It is applied only to values that are not NULL. */
  public sealed interface Extraction {}

  /** Returns the stored value. */
  public record Value() implements Extraction {}

  /**
   * Returns the BOOLEAN value TRUE, so that the result is NULL exactly if the stored value is. It
   * tests a large value for NULL, and distinguishes a NULL struct from a struct of NULLs, without
   * reading the value's contents.
   */
  public record Presence() implements Extraction {}

  /**
   * Returns the value at a path within a VARIANT, cast to the scan column's type as Spark's {@code
   * try_variant_get} does. The result is NULL if the value is missing, if it is a variant null, or
   * if the store does not cast it: see {@link VariantTargets}. A column of type VARIANT receives
   * the value unchanged, even if it is a variant null.
   *
   * @param zone the time zone in which timestamps are formatted and parsed
   * @param digits the digits with which floating-point numbers become strings and decimals
   */
  public record VariantValue(VariantPath path, ZoneId zone, FloatingDigits digits)
      implements Extraction {
    public VariantValue(VariantPath path, ZoneId zone) {
      this(path, zone, FloatingDigits.SHORTEST);
    }
  }

  /**
   * Returns the values that {@code value} does not cast to {@code target}, and NULL for the other
   * rows. The scan column is a VARIANT with those values, or a BOOLEAN that is TRUE for them.
   */
  public record VariantRemainder(VariantValue value, DataType target) implements Extraction {}

  /**
   * Returns a whole VARIANT as a STRING, in the form in which MySQL prints a JSON column. The
   * result is NULL exactly if the stored value is.
   */
  public record JsonText() implements Extraction {}

  /** Returns the value at a path without wildcards within a VARIANT, by MySQL's rules. */
  public record MySqlJsonValue(JsonPath path, Form form) implements Extraction {
    /** The function that reads the value. Plans contain the names of the constants. */
    public enum Form {
      /** {@code doc->path}, a VARIANT. */
      EXTRACTED,
      /** {@code doc->>path}, a STRING. */
      UNQUOTED,
      /** {@code JSON_VALUE(doc, path)}, a STRING that is NULL for JSON's null. */
      VALUE
    }

    /** Throws {@link EvaluationException} if the path has a wildcard or is too long. */
    public MySqlJsonValue {
      if (path.requireSingle().toString().length() > VariantPath.LENGTH_MAX) {
        throw EvaluationError.INVALID_JSON_PATH.exception(
            "The JSON path of a column can have at most %d characters.", VariantPath.LENGTH_MAX);
      }
    }

    public DataType type() {
      return form == Form.EXTRACTED ? DataType.VARIANT : DataType.STRING;
    }

    @Override
    public String toString() {
      return (form == Form.EXTRACTED ? "->'" : "->>'")
          + path
          + (form == Form.VALUE ? "' unless null" : "'");
    }
  }

  /**
   * Returns the STRING that Spark's {@code get_json_object} finds in the {@link JsonText}.
   *
   * @param digits the digits with which Spark prints floating-point numbers
   */
  public record SparkJsonValue(SparkJsonPath path, FloatingDigits digits) implements Extraction {
    @Override
    public String toString() {
      return ":" + path;
    }
  }

  public ColumnPath {
    if (fieldIds.size() > DataType.DEPTH_MAX) {
      throw new PlanException(
          PlanException.Code.TOO_LARGE,
          "A column path has %d fields, but at most %d are allowed"
              .formatted(fieldIds.size(), DataType.DEPTH_MAX));
    }
    fieldIds = List.copyOf(fieldIds);
    if (fieldIds.stream().anyMatch(id -> id < 1)) {
      throw new PlanException(
          PlanException.Code.INVALID,
          "Field ids must be positive, but a column path has " + fieldIds);
    }
    Objects.requireNonNull(extraction, "extraction");
  }

  /** Returns the path to a field of the struct at this path. */
  public ColumnPath field(int fieldId) {
    List<Integer> longer = new ArrayList<>(fieldIds);
    longer.add(fieldId);
    return new ColumnPath(longer, extraction);
  }

  /** Returns a copy with another final step. */
  public ColumnPath extracting(Extraction other) {
    return new ColumnPath(fieldIds, other);
  }

  /** Returns whether the path leads into a VARIANT. */
  public boolean entersVariant() {
    return !(extraction instanceof Value || extraction instanceof Presence);
  }

  public boolean isWhole() {
    return equals(WHOLE);
  }

  /**
   * Formats the path as a suffix of its column, such as {@code .2.1}, {@code .2?} or {@code
   * .2:$.a}.
   */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    fieldIds.forEach(id -> text.append('.').append(id));
    if (extraction instanceof VariantValue value) {
      text.append(':').append(value.path());
    } else if (extraction instanceof VariantRemainder rest) {
      text.append(':').append(rest.value().path()).append(" not ").append(rest.target().sql());
    } else if (extraction instanceof JsonText) {
      text.append(" as JSON");
    } else if (entersVariant()) {
      text.append(extraction);
    }
    return text.append(extraction instanceof Presence ? "?" : "").toString();
  }
}

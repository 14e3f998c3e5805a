package io.arrowraft.function.json;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Text;
import io.arrowraft.table.Variant;
import io.arrowraft.table.variant.VariantException;
import io.arrowraft.table.variant.VariantParser;
import io.arrowraft.table.variant.VariantReader;
import io.arrowraft.table.variant.VariantWriter;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The functions that create JSON values. */
public final class JsonConstructors {
  /** The heap bytes that the parser needs for a name or an element. */
  private static final long BYTES_PER_PART = 32;

  private JsonConstructors() {}

  /** Parses a JSON document. If a name occurs twice in an object, its last value counts. */
  @Scalar(value = "mysql.json_parse", sql = Scalar.IMPLICIT, canFail = true)
  public static Variant parse(CallContext context, Text text) {
    return tryParse(context, text)
        .orElseThrow(
            () ->
                EvaluationError.INVALID_JSON.exception(
                    "'%s' is not valid JSON. Strings need double quotes, and numbers must fit a DOUBLE.",
                    text.excerpt()));
  }

  /** Returns whether a string is a JSON document. */
  @Scalar("mysql.json_valid")
  public static boolean isValid(CallContext context, Text text) {
    return tryParse(context, text).isPresent();
  }

  private static Optional<Variant> tryParse(CallContext context, Text text) {
    long parts =
        IntStream.range(0, text.length())
            .filter(i -> text.at(i) == ',' || text.at(i) == ':')
            .count();
    context.reserve(BYTES_PER_PART * parts);
    try {
      return Optional.of(VariantParser.parseAsMySql(text.toString(), Variant::wrap));
    } catch (VariantException invalid) {
      return Optional.empty();
    }
  }

  /** Converts a BOOLEAN to a JSON value. */
  @Scalar(value = "mysql.to_json", sql = Scalar.IMPLICIT)
  public static Variant ofBoolean(boolean value) {
    return write(out -> out.bool(value));
  }

  /** Converts an integer to a JSON number. */
  @Scalar(value = "mysql.to_json", sql = Scalar.IMPLICIT)
  public static Variant ofInteger(long value) {
    return write(out -> out.integer(value));
  }

  /** Converts a DOUBLE to a JSON number. */
  @Scalar(value = "mysql.to_json", sql = Scalar.IMPLICIT)
  public static Variant ofDouble(double value) {
    return write(out -> out.floating(value));
  }

  /** Converts a decimal to a JSON number. */
  @Scalar(value = "mysql.to_json", sql = Scalar.IMPLICIT)
  public static Variant ofDecimal(BigDecimal value) {
    return write(out -> appendExact(value, out));
  }

  /** Converts a string to a JSON string. */
  @Scalar(value = "mysql.to_json", sql = Scalar.IMPLICIT)
  public static Variant ofString(String value) {
    return write(out -> out.string(value));
  }

  /** A BIGINT UNSIGNED has a decimal type, but is an integer in JSON. */
  static void appendExact(BigDecimal value, VariantWriter out) {
    if (value.scale() == 0 && value.unscaledValue().bitLength() < Long.SIZE) {
      out.integer(value.longValue());
    } else {
      out.decimal(value);
    }
  }

  /** Creates a JSON array. */
  @Scalar(value = "mysql.json_array", canFail = true)
  public static Variant array(List<@Nullable Variant> values) {
    JsonContainer array = JsonContainer.array();
    for (Variant value : values) {
      array.add(orJsonNull(value).reader(), 0);
    }
    return array.build();
  }

  /** Creates a JSON object from pairs of a name and a value. */
  @Scalar(value = "mysql.json_object", canFail = true)
  public static Variant object(CallContext context, List<@Nullable Variant> namesAndValues) {
    JsonContainer object = JsonContainer.object();
    for (int i = 0; i + 1 < namesAndValues.size(); i += 2) {
      Variant name = namesAndValues.get(i);
      if (name == null) {
        throw EvaluationError.INVALID_JSON.exception("The name of a JSON member may not be NULL.");
      }
      object.put(
          JsonPrinting.unquote(context, name).toString(),
          orJsonNull(namesAndValues.get(i + 1)).reader(),
          0);
    }
    return object.build();
  }

  static Variant orJsonNull(@Nullable Variant value) {
    return value == null ? Variant.NULL : value;
  }

  /** Returns the one value that an action appends. */
  static Variant write(Consumer<VariantWriter> action) {
    VariantWriter out = new VariantWriter();
    try {
      action.accept(out);
    } catch (VariantException tooDeep) {
      throw tooDeep();
    }
    return Variant.wrap(out.metadata(), out.value());
  }

  static EvaluationException tooDeep() {
    return EvaluationError.INVALID_JSON.exception(
        "A JSON document can have at most %d levels of objects and arrays.",
        VariantReader.DEPTH_MAX);
  }
}

package io.arrowraft.e2e.spark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.variant.VariantExtractor;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.ColumnPath;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.VariantTargets;
import io.arrowraft.function.Text;
import io.arrowraft.function.json.SparkJson;
import io.arrowraft.function.json.SparkJsonPath;
import io.arrowraft.function.stored.CompiledExpression;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.NestedValues;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowOperator;
import io.arrowraft.table.Variant;
import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.error.ValueException;
import io.arrowraft.table.variant.FloatingDigits;
import io.arrowraft.table.variant.VariantPath;
import io.arrowraft.table.variant.VariantPrinter;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.GetJsonObject;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.variant.VariantCastArgs;
import org.apache.spark.sql.catalyst.expressions.variant.VariantGet;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.types.variant.VariantBuilder;
import org.apache.spark.unsafe.types.UTF8String;
import org.apache.spark.unsafe.types.VariantVal;
import org.junit.jupiter.api.Test;
import scala.Option;

/**
 * Compares the parsing, printing and extraction of variants with Spark's own code. The system
 * properties {@code variants.seed} and {@code variants.count} change the generated values.
 */
class VariantDifferentialTest {
  private static final long SEED = Long.getLong("variants.seed", 1);
  private static final int COUNT = Integer.getInteger("variants.count", 400);
  private static final int SHOWN_DIFFERENCES = 25;
  private static final String ERROR = "an error";

  private static final List<String> ZONES = List.of("UTC", "America/Los_Angeles", "+05:30");
  private static final List<String> TARGETS =
      List.of(
          ("BOOLEAN TINYINT SMALLINT INTEGER BIGINT FLOAT DOUBLE DECIMAL(5,2) DECIMAL(3,3)"
                  + " DECIMAL(18,0) DECIMAL(38,10) DECIMAL(38,38) STRING DATE TIMESTAMP"
                  + " TIMESTAMP_NTZ VARIANT")
              .split(" "));

  private record Target(DataType type, org.apache.spark.sql.types.DataType spark) {}

  private final List<Target> targets =
      TARGETS.stream()
          .map(
              sql ->
                  new Target(DataType.parse(sql), org.apache.spark.sql.types.DataType.fromDDL(sql)))
          .toList();
  private final RandomVariants random = new RandomVariants(SEED);
  private final List<String> differences = new ArrayList<>();
  private int castTimes;

  @Test
  void jsonIsParsedToTheSameBytesAndPrintedTheSame() throws IOException {
    List<String> documents = RandomVariants.notableScalars();
    Stream.generate(() -> random.json(3)).limit(COUNT).forEach(documents::add);
    for (String json : documents) {
      var expected = VariantBuilder.parseJson(json, false);
      Variant actual = Variant.parseJson(json);
      String description = "seed " + SEED + ": " + json;
      assertThat(actual.value()).as(description).isEqualTo(expected.getValue());
      assertThat(actual.metadata()).as(description).isEqualTo(expected.getMetadata());
      assertThat(actual.toJson()).as(description).isEqualTo(expected.toJson(ZoneId.of("UTC")));
    }
  }

  @Test
  void extractionsEqualVariantGet() {
    for (String json : RandomVariants.notableScalars()) {
      ZONES.forEach(zone -> compare(Variant.parseJson(json), "$", zone));
    }
    for (int i = 0; i < COUNT; i++) {
      String zone = ZONES.get(i % ZONES.size());
      var typed = random.typed();
      compare(Variant.of(typed.getMetadata(), typed.getValue()), "$", zone);
      compare(Variant.parseJson(random.json(0)), "$", zone);
      compare(Variant.parseJson(random.json(2)), random.path(), zone);
    }
    assertThat(differences.stream().limit(SHOWN_DIFFERENCES)).as("seed " + SEED).isEmpty();
    assertThat(castTimes).as("dates and timestamps that the store cast").isGreaterThan(50);
  }

  @Test
  void getJsonObjectEqualsSparksOnStringsAndOnJsonColumns() {
    for (String scalar : RandomVariants.notableScalars()) {
      for (String path : List.of("$", "$.a", "$.a[0]", "$.b[0]", "$['b']")) {
        compareJsonObject("{\"a\": %s, \"b\": [%s]}".formatted(scalar, scalar), path);
      }
    }
    compareJsonObject("{\"a\": 1, \"%s\": 2}".formatted("n".repeat(60_000)), "$.a");
    for (int i = 0; i < COUNT; i++) {
      String path =
          Stream.generate(random::path)
              .filter(each -> !each.contains("\"") && !each.contains("''"))
              .findFirst()
              .orElseThrow();
      compareJsonObject(random.json(2), path);
    }
    assertThat(differences.stream().limit(SHOWN_DIFFERENCES)).as("seed " + SEED).isEmpty();
  }

  private void compareJsonObject(String json, String path) {
    var value =
        new ColumnPath.SparkJsonValue(SparkJsonPath.of(Text.of(path)), FloatingDigits.RUNTIME);
    Variant stored = Variant.parseJson(json);
    expectJsonObject(
        VariantPrinter.mysqlJson(stored.reader()), path, inStore(stored, value, DataType.STRING));
    for (String text : List.of(json, random.irregular(json), random.irregular(json))) {
      byte[] found = SparkJson.extract(Text.of(text).toString(), value.path(), value.digits());
      expectJsonObject(text, path, found == null ? null : describe(found));
    }
  }

  private void expectJsonObject(String json, String path, Object actual) {
    Object found =
        new GetJsonObject(
                Literal.create(json, DataTypes.StringType),
                Literal.create(path, DataTypes.StringType))
            .eval(null);
    String expected = found instanceof UTF8String text ? describe(text.getBytes()) : null;
    if (!Objects.equals(actual, expected)) {
      differences.add(
          "%s of %.200s: %.200s instead of %.200s".formatted(path, json, actual, expected));
    }
  }

  @Test
  void valueBeyondLimitOfItsCastIsNotReportedAsCorrupt() {
    Variant number = Variant.parseJson("\"" + "1".repeat(10_001) + "\"");
    var value = new ColumnPath.VariantValue(VariantPath.parse("$"), ZoneId.of("UTC"));

    assertThatThrownBy(() -> inStore(number, value, DataType.parse("DECIMAL(10,2)")))
        .hasMessageContaining("digits")
        .isNotInstanceOf(CorruptRowException.class);
  }

  @Test
  void corruptBytesAreReportedOrGiveAValue() {
    Variant variant = Variant.parseJson("{\"a\": [1.5, \"x\", {\"b\": 1e3}], \"c\": 70000}");
    byte[] intact = NestedValues.encode(DataType.VARIANT, variant);
    int reported = 0;
    for (String path : List.of("$", "$.a[0]", "$.a[2].b")) {
      var value = new ColumnPath.VariantValue(VariantPath.parse(path), ZoneId.of("UTC"));
      for (int i = 0; i < 256 * intact.length; i += 3) {
        byte[] stored = intact.clone();
        stored[i / 256] = (byte) i;
        try {
          inStore(stored, value, targets.get(i % targets.size()).type());
        } catch (CorruptRowException e) {
          reported++;
        }
      }
    }
    assertThat(reported).isGreaterThan(1000);
  }

  private void compare(Variant variant, String path, String zone) {
    var value =
        new ColumnPath.VariantValue(
            VariantPath.parse(path), ZoneId.of(zone), FloatingDigits.RUNTIME);
    Object found = inSpark(variant, path, targets.get(targets.size() - 1), zone);
    boolean present = found != null && !found.equals(bytes(Variant.NULL));
    for (Target target : targets) {
      Object expected = inSpark(variant, path, target, zone);
      Object actual = inStore(variant, value, target.type());
      boolean same;
      if (actual instanceof Variant part) {
        same = Objects.equals(inSpark(part, "$", target, zone), expected);
      } else if (target.type().isScalar()) {
        var rest = new ColumnPath.VariantRemainder(value, target.type());
        Object remainder = inStore(variant, rest, DataType.VARIANT);
        boolean partial = VariantTargets.isPartial(target.type());
        castTimes += partial && actual != null ? 1 : 0;
        same =
            (remainder != null) == (present && actual == null)
                && (remainder != null) == (inStore(variant, rest, DataType.BOOLEAN) != null)
                && Objects.equals(
                    partial && remainder != null
                        ? inSpark((Variant) remainder, "$", target, zone)
                        : actual,
                    expected);
      } else {
        same = expected == null;
      }
      if (VariantTargets.isComplete(target.type()) || target.type().equals(DataType.DATE)) {
        compareStored(variant, value, target.type(), present, expected);
      }
      if (!same) {
        differences.add(
            "%s of %.200s as %s in %s: %.200s instead of %.200s"
                .formatted(path, variant, target.type(), zone, actual, expected));
      }
    }
  }

  /** Compares {@code variant_get} in a stored expression with Spark's {@code try_variant_get}. */
  private void compareStored(
      Variant variant,
      ColumnPath.VariantValue value,
      DataType type,
      boolean present,
      Object spark) {
    Object expected = spark;
    // Stored expressions use the shortest digits, even if Spark's Java version does not.
    Object shortest =
        inStore(variant, new ColumnPath.VariantValue(value.path(), value.zone()), type);
    if (!Objects.equals(shortest, inStore(variant, value, type))) {
      expected = shortest;
    } else if (expected instanceof String text && !text.equals(describedAsUtf8(text))) {
      expected = null;
    }
    Object actual = inStoredExpression(variant, value, type);
    if (!Objects.equals(actual, expected == null && present ? ERROR : expected)) {
      differences.add(
          "stored %s of %.200s as %s: %.200s instead of %.200s"
              .formatted(value, variant, type, actual, expected));
    }
  }

  /** Returns a result of {@link #describe} with its malformed bytes replaced. */
  private static String describedAsUtf8(String described) {
    int end = described.lastIndexOf(" = ");
    return end < 0 ? described : describe(described.substring(0, end).getBytes(UTF_8));
  }

  private static Object inStoredExpression(
      Variant variant, ColumnPath.VariantValue value, DataType type) {
    List<Column> columns = List.of(Column.of(1, "v", DataType.VARIANT, true));
    RowExpression call =
        RowExpression.function(
                "spark.variant_get",
                type,
                RowExpression.column("v"),
                value.path().toString(),
                RowExpression.call(RowOperator.TIME_ZONE))
            .inTimeZone(value.zone());
    Object result;
    try {
      result =
          CompiledExpression.of(new ExpressionBinder(columns).bind(call, type), columns)
              .evaluate(new Object[] {variant}, null);
    } catch (ValueException failure) {
      return ERROR;
    }
    if (result instanceof BigDecimal decimal) {
      return decimal.unscaledValue().toString();
    }
    if (result instanceof String text) {
      return describe(text.getBytes(UTF_8));
    }
    return comparable(result instanceof LocalDate date ? date.toEpochDay() : result);
  }

  private static String bytes(Variant variant) {
    return HexFormat.of().formatHex(NestedValues.encode(DataType.VARIANT, variant));
  }

  /** Returns the result of {@code try_variant_get} in the form of {@link #inStore}. */
  private static Object inSpark(Variant variant, String path, Target target, String zone) {
    Object value =
        VariantGet.variantGet(
            new VariantVal(variant.value(), variant.metadata()),
            VariantGet.getParsedPath(path, "try_variant_get"),
            target.spark(),
            new VariantCastArgs(false, Option.apply(zone), ZoneId.of(zone)));
    if (value instanceof VariantVal part) {
      return bytes(Variant.of(part.getMetadata(), part.getValue()));
    }
    if (value instanceof UTF8String text) {
      return describe(text.getBytes());
    }
    if (value instanceof Decimal decimal) {
      return decimal.toJavaBigDecimal().unscaledValue().toString();
    }
    return comparable(value);
  }

  private static Object comparable(Object value) {
    if (value instanceof Float || value instanceof Double) {
      return ((Number) value).doubleValue();
    }
    return value instanceof Boolean flag ? (flag ? "1" : "0") : Objects.toString(value, null);
  }

  private static String describe(byte[] text) {
    return new String(text, UTF_8) + " = " + HexFormat.of().formatHex(text);
  }

  private static Object inStore(Variant variant, ColumnPath.Extraction extraction, DataType type) {
    return inStore(NestedValues.encode(DataType.VARIANT, variant), extraction, type);
  }

  private static Object inStore(byte[] stored, ColumnPath.Extraction extraction, DataType type) {
    MemoryBudget memory = MemoryBudget.standalone(1 << 24);
    ScanColumn column =
        new ScanColumn(
            1,
            type,
            ColumnSource.VALUE,
            Optional.empty(),
            false,
            ColumnPath.WHOLE.extracting(extraction));
    Vector vector = Vector.of(type, memory);
    vector.reset(1);
    new VariantExtractor(column, memory)
        .extract(
            ByteBuffer.wrap(stored).order(ByteOrder.LITTLE_ENDIAN),
            new int[] {0},
            new int[] {stored.length},
            1,
            vector);
    if (vector.isNull(0)) {
      return null;
    }
    if (vector instanceof BytesVector text) {
      byte[] bytes = new byte[text.lengths[0]];
      text.data.get(text.starts[0], bytes);
      return type.isScalar() ? describe(bytes) : NestedValues.decode(type, bytes);
    }
    return vector instanceof DoubleVector doubles
        ? (Object) doubles.values[0]
        : ((LongVector) vector).bigAt(0).toString();
  }
}

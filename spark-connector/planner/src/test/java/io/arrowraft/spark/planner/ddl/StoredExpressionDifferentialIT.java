package io.arrowraft.spark.planner.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.function.stored.CompiledExpression;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.types.CatalystValues;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.spark.planner.types.SparkValues;
import io.arrowraft.spark.planner.version.SparkInternals;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.Struct;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.Variant;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.codec.TableSchemaCodec;
import io.arrowraft.table.error.ValueException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.SparkArithmeticException;
import org.apache.spark.SparkDateTimeException;
import org.apache.spark.SparkNumberFormatException;
import org.apache.spark.SparkRuntimeException;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAlias;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.AttributeReference;
import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.Ceil;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Floor;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.GreaterThanOrEqual;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.IsNaN;
import org.apache.spark.sql.catalyst.expressions.LessThan;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.optimizer.ReplaceExpressions$;
import org.apache.spark.sql.catalyst.parser.CatalystSqlParser;
import org.apache.spark.sql.catalyst.plans.logical.LocalRelation$;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.util.ResolveDefaultColumns;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import scala.Option;

/**
 * Compares stored expressions with Spark's interpreter, on generated SQL and rows. Each expression
 * is also stored, displayed and parsed again in a session with another time zone. The system
 * properties {@code expressions.seed} and {@code expressions.count} vary the test.
 */
class StoredExpressionDifferentialIT {
  private static final long SEED = Long.getLong("expressions.seed", 1);
  private static final int COUNT = Integer.getInteger("expressions.count", 100);
  private static final int ROWS = 60;
  private static final String ERROR = "an error";
  private static final List<String> ZONES =
      List.of("UTC", "Europe/Berlin", "America/Sao_Paulo", "Asia/Kathmandu");

  /**
   * The productions of each symbol, which templates write as {@code #} and a letter. Negated
   * decimals have at most 34 digits, beyond which Spark rounds them.
   */
  private static final Map<Character, List<String>> GRAMMAR =
      Map.of(
          'B',
              split(
                  "#N = #N; #N <> #N; #N < #N; #N >= #N; #N <=> #N; #S <= #S; #S > #S; "
                      + "#S = #S; #D < #T; #T >= #T; #B AND #B; #B OR #B; NOT #B; "
                      + "#N IN (#N, 1, NULL); #S NOT IN ('a', #S); #N BETWEEN #N AND 100; "
                      + "#S IS NULL; #N IS NOT NULL; #B IS TRUE; #S LIKE '%a%'; #S LIKE '_b%c'; "
                      + "#S ILIKE 'A%'; #S LIKE '%\\\\%_'; #S LIKE 'a%a'; "
                      + "#S RLIKE '^[a-c]+\\\\d*$'; startswith(#S, #S); endswith(#S, #S); "
                      + "contains(#S, #S); CAST(#N AS BOOLEAN); #D > '2020-03-01'; bin < bin2; "
                      + "pair IS NULL; boolean(#S); variant_get(doc, '$.a', 'boolean')"),
          'I',
              split(
                  "length(#S); length(bin); year(#D); month(#T); day(#D); quarter(#D); "
                      + "dayofweek(#D); dayofyear(#D); weekofyear(#D); position(#S IN #S); "
                      + "hour(#T); minute(#T); second(#T); datediff(#D, #D); instr(#S, #S); "
                      + "CAST(#N AS INT); int(#S); CAST(#B AS INT); #I + #I; -#I; #I % 7; "
                      + "size(tags); variant_get(doc, '$.a', 'int'); extract(YEAR FROM #T)"),
          'N',
              split(
                  "#I; #N + #N; #N - #N; #N * #N; #N / #N; #N % #N; #I DIV #I; big DIV #I; "
                      + "-price; -tiny; -big; -real; abs(price); abs(#I); abs(big); abs(wide); "
                      + "round(#N); round(#N, 1); round(#N, -1); floor(#N); ceil(#N); sqrt(#N); "
                      + "power(#N, 2); coalesce(#N, #N); nullif(#N, #N); greatest(#N, #N); "
                      + "least(#N, #N, 3); CASE WHEN #B THEN #N WHEN #B THEN #N END; "
                      + "if(#B, #N, #N); CAST(#N AS TINYINT); CAST(#N AS BIGINT); "
                      + "CAST(#N AS FLOAT); double(#N); double(#S); float(#S); "
                      + "doc:a::decimal(5,1); doc:a[0]::double; CAST(#N AS DECIMAL(9,3)); "
                      + "CAST(#S AS DECIMAL(5,1)); unix_timestamp(CAST(#T AS TIMESTAMP))"),
          'S',
              split(
                  "#S || #S; concat(#S, '-', #I); concat_ws(#S, #S, #S); lower(#S); "
                      + "upper(#S); trim(#S); ltrim(#S); substring_index(#S, #S, #I % 4); md5(#S); "
                      + "sha2(bin, 256); sha2(#S, 512); rtrim(#S); substring(#S, #I); "
                      + "substring(#S, #I, #I); left(#S, 2); right(#S, 2); replace(#S, #S, #S); "
                      + "lpad(#S, #I % 9, #S); rpad(#S, 5); nvl(#S, #S); string(#I); "
                      + "doc:a::string; CAST(price AS STRING); CAST(#B AS STRING); "
                      + "CAST(#D AS STRING); CAST(#T AS STRING); "
                      + "date_format(#T, 'yyyy-MM-dd HH:mm')"),
          'D',
              split(
                  "CAST(#T AS DATE); to_date(#T); date(#S); doc:a::date; #D + #I % 1000; "
                      + "date_sub(#D, 30); #D + INTERVAL 3 DAYS; #D - INTERVAL 1 MONTH; "
                      + "add_months(#T, 13)"),
          'T',
              split(
                  "CAST(#D AS TIMESTAMP); CAST(#T AS TIMESTAMP); CAST(#T AS TIMESTAMP_NTZ); "
                      + "#T + INTERVAL 1 DAY; #T - INTERVAL 90 MINUTES; #T + INTERVAL 1 YEAR; "
                      + "#D + INTERVAL 36 HOURS; date_trunc('MONTH', #T); date_trunc('week', #T); "
                      + "date_trunc('DAY', #T); date_trunc('HOUR', #T)"));

  private static final Map<Character, List<String>> LEAVES =
      Map.of(
          'B', split("flag; flag; true"),
          'I', split("num; num; pair.n; 2; -3"),
          'N', split("tiny; num; big; real; wide; price; price; huge; fine; 0; 7; 2.50; 1.5D; 3L"),
          'S', split("text; text; other; pair.s; 'a'; ''; 'it\\'s'"),
          'D', split("born; born; DATE '2020-02-29'"),
          'T', split("seen; seen; wall; TIMESTAMP '2021-03-28 02:30:00'"));

  private static final List<Object> TEXTS =
      List.of(
          "",
          " ",
          "a",
          "aba",
          "aaa",
          " abc ",
          "Abc",
          "abc12",
          "50%x",
          "a\nb",
          "12",
          " -7 ",
          "1.5",
          "1e2",
          "Yes",
          "-inf",
          "99999999999",
          "2020-02-29",
          "2021-2-3 x",
          "2021-02-30",
          "stra\u00dfe",
          "\u0130\u03a3",
          "\uffff",
          "a\ud83d\ude00b");

  private static final TableSchema TABLE =
      TableSchema.builder(1, TableName.parse("shop.values"))
          .column("flag", DataType.BOOLEAN)
          .column("tiny", DataType.TINYINT)
          .column("num", DataType.INTEGER)
          .column("big", DataType.BIGINT)
          .column("real", DataType.FLOAT)
          .column("wide", DataType.DOUBLE)
          .column("price", DataType.decimal(10, 2))
          .column("huge", DataType.decimal(38, 0))
          .column("fine", DataType.decimal(38, 30))
          .column("text", DataType.STRING)
          .column("other", DataType.STRING)
          .column("bin", DataType.BINARY)
          .column("bin2", DataType.BINARY)
          .column("born", DataType.DATE)
          .column("seen", DataType.TIMESTAMP)
          .column("wall", DataType.TIMESTAMP_NTZ)
          .column(
              "pair",
              DataType.struct(
                  DataType.field("n", DataType.INTEGER), DataType.field("s", DataType.STRING)))
          .column("doc", DataType.VARIANT)
          .column("tags", DataType.array(DataType.INTEGER))
          .build();

  private static final StructType SPARK_ROW = SparkTypes.schema(TABLE);

  private final Random random = new Random(SEED);

  private static List<String> split(String list) {
    return List.of(list.split("; "));
  }

  @Test
  void returnsSameValuesAndErrorsAsSpark() {
    List<Object[]> rows =
        Stream.generate(
                () -> TABLE.columns().stream().map(column -> value(column.type())).toArray())
            .limit(ROWS)
            .toList();
    List<String> expressions = new ArrayList<>();
    for (char symbol : "BINSDT".toCharArray()) {
      Objects.requireNonNull(GRAMMAR.get(symbol))
          .forEach(template -> expressions.add(expanded(template, 0)));
    }
    for (int i = 0; i < COUNT; i++) {
      expressions.add(expanded("#" + "BNNNSDT".charAt(random.nextInt(7)), 3));
    }
    List<String> differences = new ArrayList<>();
    for (String sql : expressions) {
      String zone = pick(ZONES);
      try {
        difference(sql, zone, rows)
            .ifPresent(found -> differences.add(sql + " in " + zone + ": " + found));
      } catch (Exception failure) {
        differences.add(sql + " in " + zone + ": " + failure);
      }
    }
    differences.forEach(System.out::println);
    assertThat(differences).as("seed %d", SEED).isEmpty();
  }

  /** Spark uses ICU, whose Unicode version is later than that of most Java runtimes. */
  @Test
  void convertsCaseOfAllCharactersAsSparkDoes() {
    List<Object[]> rows = new ArrayList<>();
    for (int first = 0; first < 0x20000; first += 0x800) {
      StringBuilder text = new StringBuilder();
      for (int point = first; point < first + 0x800 && first != 0xD800; point++) {
        // A sigma is final if a cased letter precedes it, apart from ignorable characters.
        text.append("_\u03a3 a_\u03a3 a\u03a3_ ".replace("_", Character.toString(point)));
      }
      Object[] row = new Object[TABLE.columns().size()];
      row[SPARK_ROW.fieldIndex("text")] = text.toString();
      rows.add(row);
    }

    assertThat(List.of("lower(text)", "upper(text)"))
        .noneMatch(sql -> difference(sql, "UTC", rows).isPresent());
  }

  @Test
  void declaredTextFollowsRenamedColumnsAndFields() {
    RowExpression stored =
        inZone(
            "UTC",
            () -> stored("concat('\ud83d\ude00 text', lower(TEXT), (pair.s))", DataType.STRING));
    TableSchema renamed =
        SchemaStep.edited(
            TABLE,
            List.of(
                new SchemaEdit.RenameColumn("text", "a b"),
                new SchemaEdit.EditField(List.of("pair"), new SchemaEdit.RenameColumn("s", "t"))));

    assertThat(ExpressionTranslator.sql(stored, renamed))
        .isEqualTo("concat('\ud83d\ude00 text', lower(`a b`), (pair.t))");
  }

  private Optional<String> difference(String sql, String zone, List<Object[]> rows) {
    Expression spark = inZone(zone, () -> analyzed(sql));
    DataType type = SparkTypes.fromSpark(spark.dataType()).orElseThrow();
    RowExpression stored;
    try {
      stored = inZone(zone, () -> stored(sql, type));
    } catch (SparkArithmeticException
        | SparkDateTimeException
        | SparkNumberFormatException
        | SparkRuntimeException invalidConstant) {
      // Spark evaluates constant subexpressions when the expression is declared.
      return Optional.empty();
    }
    String shown = inZone("Asia/Tokyo", () -> ExpressionTranslator.sql(stored, TABLE));
    Map<String, RowExpression> forms =
        new TreeMap<>(
            Map.of(
                "as written",
                stored,
                "as " + shown,
                inZone("Asia/Tokyo", () -> stored(shown, type))));
    for (Map.Entry<String, RowExpression> form : forms.entrySet()) {
      CompiledExpression ours = CompiledExpression.of(form.getValue(), TABLE.columns());
      for (Object[] row : rows) {
        Object expected = inZone(zone, () -> sparkResult(spark, row));
        Object actual = result(ours, row);
        if (!Objects.deepEquals(expected, actual)) {
          return Optional.of(
              "%s returns %s, but Spark %s, for %s"
                  .formatted(form.getKey(), actual, expected, Arrays.deepToString(row)));
        }
      }
    }
    return Optional.empty();
  }

  private static RowExpression stored(String sql, DataType type) {
    RowExpression translated =
        new ExpressionTranslator("column result", sql, ColumnDefaults.columns(TABLE)).translate();
    Column result =
        Column.of(1, "result", type, true)
            .withGenerator(
                Optional.of(
                    new ColumnGenerator.Computed(
                        new ExpressionBinder(TABLE.columns()).bind(translated, type))));
    return TableSchemaCodec.fromProto(List.of(TableSchemaCodec.toProto(result)))
        .get(0)
        .generator()
        .flatMap(ColumnGenerator::formula)
        .orElseThrow();
  }

  private static @Nullable Object result(CompiledExpression ours, Object[] row) {
    try {
      return ours.evaluate(row, null);
    } catch (ValueException failure) {
      return ERROR;
    }
  }

  private static @Nullable Object sparkResult(Expression spark, Object[] row) {
    Object[] input = new Object[row.length];
    Arrays.setAll(
        input, i -> CatalystValues.converter(SPARK_ROW.fields()[i].dataType()).apply(row[i]));
    try {
      Object[] output = {spark.eval(new GenericInternalRow(input))};
      return SparkValues.value(new GenericInternalRow(output), 0, spark.dataType(), "result");
    } catch (ArithmeticException
        | DateTimeException
        | NumberFormatException
        | SparkRuntimeException failure) {
      return ERROR;
    }
  }

  private static Expression analyzed(String text) {
    String sql = text.replaceAll("doc:(a[^:]*)", "variant_get(doc, '\\$.$1')");
    NamedExpression parsed =
        new UnresolvedAlias(new CatalystSqlParser().parseExpression(sql), Option.empty());
    LogicalPlan plan =
        ResolveDefaultColumns.DefaultColumnAnalyzer$.MODULE$.execute(
            new Project(Trees.seq(List.of(parsed)), LocalRelation$.MODULE$.apply(SPARK_ROW)));
    ResolveDefaultColumns.DefaultColumnAnalyzer$.MODULE$.checkAnalysis(plan);
    return ReplaceExpressions$.MODULE$
        .apply(plan)
        .expressions()
        .head()
        .transformUp(
            Trees.everywhere(
                part ->
                    part instanceof AttributeReference column
                        ? new BoundReference(
                            SPARK_ROW.fieldIndex(column.name()), column.dataType(), true)
                        : asInNewestSpark(part)));
  }

  /** Before 4.3, FLOOR and CEIL clamp a double instead of failing. */
  private static Expression asInNewestSpark(Expression part) {
    if (SparkInternals.FLOOR_CAN_OVERFLOW
        || !(part instanceof Floor || part instanceof Ceil)
        || !part.children().head().dataType().equals(DataTypes.DoubleType)) {
      return part;
    }
    Expression value = part.children().head();
    Expression overflows =
        new And(
            new Not(new IsNaN(value)),
            new Or(
                new LessThan(value, new Literal(-0x1p63, DataTypes.DoubleType)),
                new GreaterThanOrEqual(value, new Literal(0x1p63, DataTypes.DoubleType))));
    return new If(overflows, analyzed("9223372036854775807L + 1L"), part);
  }

  private static <T> T inZone(String zone, Supplier<T> action) {
    SQLConf conf = new SQLConf();
    conf.setConfString("spark.sql.session.timeZone", zone);
    conf.setConfString("spark.sql.ansi.enabled", "true");
    conf.setConfString("spark.sql.alwaysInlineCommonExpr", "true");
    return SQLConf.withExistingConf(conf, action::get);
  }

  private String expanded(String template, int depth) {
    return Pattern.compile("#(.)")
        .matcher(template)
        .replaceAll(
            match -> {
              char symbol = match.group(1).charAt(0);
              boolean leaf = depth == 0 || (depth < 3 && random.nextInt(3) == 0);
              return Matcher.quoteReplacement(
                  "("
                      + (leaf
                          ? pick(Objects.requireNonNull(LEAVES.get(symbol)))
                          : expanded(pick(Objects.requireNonNull(GRAMMAR.get(symbol))), depth - 1))
                      + ")");
            });
  }

  private @Nullable Object value(DataType type) {
    if (random.nextInt(8) == 0) {
      return null;
    }
    int small = random.nextInt(21) - 10;
    boolean extreme = random.nextInt(5) == 0;
    // Times around the daylight saving transitions of Berlin and Sao Paulo.
    Instant time =
        Instant.parse(
                pick(
                    List.of(
                        "2021-03-28T01:00:00Z",
                        "2021-10-31T01:00:00Z",
                        "2018-11-04T03:00:00Z",
                        "1969-12-31T23:59:59.5Z",
                        "2020-01-31T22:00:00.00012Z")))
            .plusSeconds(pick(List.of(0, 1800, -1800, -86_400, 5400, small * 40_000)));
    return switch (type.kind()) {
      case BOOLEAN -> random.nextBoolean();
      case TINYINT -> extreme ? pick(List.of(Byte.MIN_VALUE, Byte.MAX_VALUE)) : (byte) small;
      case INTEGER -> extreme ? pick(List.of(Integer.MIN_VALUE, Integer.MAX_VALUE)) : small;
      case BIGINT ->
          extreme ? pick(List.of(Long.MIN_VALUE, Long.MAX_VALUE, random.nextLong())) : (long) small;
      case FLOAT -> extreme ? pick(List.of(Float.NaN, -0.0f, Float.MAX_VALUE)) : small / 3f;
      case DOUBLE ->
          extreme
              ? pick(List.of(Double.NaN, -0.0, Double.NEGATIVE_INFINITY, 0x1p63))
              : small * 0.35;
      case DECIMAL -> {
        DataType.Decimal decimal = (DataType.Decimal) type;
        BigInteger digits =
            new BigInteger(extreme ? 130 : 1 + random.nextInt(decimal.precision() * 3), random)
                .mod(BigInteger.TEN.pow(decimal.precision()));
        yield new BigDecimal(small < 0 ? digits.negate() : digits, decimal.scale());
      }
      case BINARY -> new byte[] {(byte) small, 1};
      case DATE -> LocalDate.ofInstant(time, ZoneOffset.UTC);
      case TIMESTAMP -> time;
      case TIMESTAMP_NTZ -> LocalDateTime.ofInstant(time, ZoneOffset.ofHours(1));
      case STRUCT ->
          Struct.of(
              List.of("n", "s"), Arrays.asList(value(DataType.INTEGER), value(DataType.STRING)));
      case VARIANT ->
          Variant.parseJson(
              "{\"a\": "
                  + pick(
                      split(
                          "null; true; 1; 2.55; 1e30; 12345678901; \"7\"; \"2020-01-02\"; [1.5, {}]; {\"b\": \"c\"}"))
                  + "}");
      case ARRAY -> Collections.nCopies(Math.abs(small), 1);
      default -> pick(TEXTS);
    };
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}

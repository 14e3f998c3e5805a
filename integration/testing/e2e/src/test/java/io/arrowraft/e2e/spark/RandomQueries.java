package io.arrowraft.e2e.spark;

import io.arrowraft.e2e.spark.RandomTable.Family;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Generates random queries over a {@link RandomTable} whose results do not depend on row order. In
 * the templates below, {@code <INT>} stands for any expression of that type family and {@code
 * <int>} for one of its columns.
 */
final class RandomQueries {
  /** The operator that a query pushes down in addition to a filter. */
  enum Operator {
    SELECTION,
    AGGREGATION,
    TOP_N,
    LIMIT
  }

  /**
   * @param sql the query, with {@link #TABLE} in place of the table name
   */
  record Query(Operator operator, String sql) {}

  /** An expression template for a function or an operator. */
  record Form(Family family, String sql) {}

  static final String TABLE = "$table";

  private static final Pattern HOLE = Pattern.compile("<([A-Za-z]+)>");

  private static final Map<Family, String> LITERALS =
      Map.of(
          Family.BOOL, "true;false;CAST(NULL AS BOOLEAN)",
          Family.INT, "0;1;-1;2;7;-3;100;2147483647",
          Family.LONG, "0L;3L;-1L;9223372036854775807L",
          Family.MONEY, "0.5;-1.25;10.00",
          Family.WIDE, "0.000001;12345678901234567890.5",
          Family.DOUBLE, "0D;-0.0D;2D;0.5D;double('NaN')",
          Family.TEXT, "'';'a';'b_';' ';'😀';'ß';'Σ'",
          Family.BYTES, "X'';X'61';X'FF00'",
          Family.DATE, "DATE'1582-10-10';DATE'2024-03-10'",
          Family.TIME, "TIMESTAMP'2024-11-03 01:30:00';TIMESTAMP_NTZ'2024-03-10 02:30:00'");

  static final List<Form> FORMS =
      Stream.of(
              forms(
                  Family.BOOL,
                  """
                  <INT> < <INT>; <LONG> >= <INT>; <MONEY> > <WIDE>; <DOUBLE> <= <DOUBLE>; <TEXT> = <TEXT>
                  <TEXT> < <TEXT>; <DATE> > <DATE>; <TIME> < <TIME>; <BYTES> != <BYTES>; <DOUBLE> <=> <DOUBLE>
                  <BOOL> AND <BOOL>; <BOOL> OR <BOOL>; NOT <BOOL>; <WIDE> IS NULL; <TEXT> IS NOT NULL
                  <INT> IN (1, 7, NULL); <TEXT> NOT IN ('a', 'ß'); <INT> BETWEEN 3 AND 50; id % 5 = 1; s.t IS NULL
                  <TEXT> LIKE '%a_%'; <TEXT> LIKE '_%ß%e'; <TEXT> NOT LIKE '%!%%!_c%' ESCAPE '!'
                  startswith(<TEXT>, 'a'); endswith(<TEXT>, ' '); contains(<TEXT>, '😀')
                  <TEXT> RLIKE '(?i)^[a-c]+.|[^a] ?$'
                  """),
              forms(
                  Family.INT,
                  """
                  <INT> + <INT>; <INT> * <INT>; <INT> % 7; <INT> % <INT>; - <INT>; abs(<INT> % 100); ~ <INT>
                  <INT> & <INT>; <INT> | 8; coalesce(<INT>, <INT>); greatest(<INT>, <INT>); length(<TEXT>)
                  bit_length(<TEXT>); year(<DATE>); quarter(<DATE>); month(<DATE>); day(<DATE>)
                  dayofweek(<DATE>); weekday(<DATE>); dayofyear(<DATE>); weekofyear(<DATE>)
                  extract(YEAROFWEEK FROM <DATE>); datediff(<DATE>, <DATE>); hour(<TIME>); minute(<TIME>)
                  second(<TIME>); CAST(<MONEY> AS INT); CAST(<LONG> AS SMALLINT); if(<BOOL>, <INT>, <INT>)
                  instr(<TEXT>, <TEXT>); locate(<TEXT>, <TEXT>, <int>); octet_length(<TEXT>)
                  """),
              forms(
                  Family.LONG,
                  """
                  <LONG> - <LONG>; CAST(<INT> AS BIGINT) * <INT>; <LONG> ^ <LONG>; floor(<DOUBLE>)
                  ceil(<DOUBLE>); crc32(<TEXT>); CAST(<WIDE> AS BIGINT); width_bucket(<DOUBLE>, -5, 5, 9)
                  <LONG> div nullif(<INT> & 6, 0); CAST(atan(nanvl(<DOUBLE>, 0D)) * 99 AS BIGINT)
                  CAST(<BOOL> AS BIGINT); round(<LONG> % 1000, -2)
                  unix_timestamp(<TIME>); timestampdiff(HOUR, <TIME>, <TIME>); timestampdiff(MONTH, <TIME>, <TIME>)
                  """),
              forms(
                  Family.MONEY,
                  """
                  <money> + <money>; <money> * <money>; <money> - 1; round(<money>, 1); - <MONEY>
                  CASE WHEN <BOOL> THEN <money> WHEN <BOOL> THEN 0 END; CAST(<int> AS DECIMAL(12, 2))
                  """),
              forms(
                  Family.WIDE,
                  """
                  <WIDE> + <MONEY>; <WIDE> * <MONEY>; <MONEY> / 7; <WIDE> / <MONEY>; <WIDE> % 1000.5; - <MONEY>
                  abs(<MONEY>); floor(<WIDE>); ceil(<MONEY>); round(<WIDE>, 3); least(<WIDE>, <MONEY>)
                  CAST(<WIDE> AS DECIMAL(20, 2)); round(<money>, -1); floor(<MONEY> / 25)
                  """),
              forms(
                  Family.DOUBLE,
                  """
                  <DOUBLE> + <DOUBLE>; <DOUBLE> * <DOUBLE>; <DOUBLE> / 3; <INT> / <INT>; <DOUBLE> % 2; abs(<DOUBLE>)
                  sqrt(<DOUBLE>); exp(<DOUBLE>); ln(<DOUBLE>); log2(<DOUBLE>); log10(<DOUBLE>)
                  log(<DOUBLE>, <DOUBLE>); power(<DOUBLE>, <DOUBLE>); asin(<DOUBLE>); acos(<DOUBLE>); atan(<DOUBLE>)
                  atan2(<DOUBLE>, <DOUBLE>); atanh(<DOUBLE>); degrees(<DOUBLE>); radians(<DOUBLE>); sign(<DOUBLE>)
                  CAST(<WIDE> AS DOUBLE); CAST(<LONG> AS FLOAT)
                  """),
              forms(
                  Family.TEXT,
                  """
                  upper(<TEXT>); lower(<TEXT>); trim(<TEXT>); ltrim(<TEXT>); rtrim(<TEXT>); <TEXT> || <TEXT>
                  trim(BOTH <TEXT> FROM <TEXT>); substring(<TEXT>, <INT>); substring(<TEXT>, <INT>, <INT>)
                  lpad(<TEXT>, 5, <TEXT>); rpad(<TEXT>, 3, '😀-'); overlay(<TEXT>, <TEXT>, 2, 3)
                  translate(<TEXT>, 'aß😀', 'é😀'); md5(<BYTES>); sha1(<TEXT>); sha2(<TEXT>, 224)
                  CAST(<LONG> AS STRING); CAST(<money> AS STRING); nullif(<TEXT>, 'a')
                  get_json_object(<TEXT>, '$'); get_json_object(<TEXT>, '$.a')
                  date_format(<TIME>, 'yyyy-MM'); date_format(<TIME>, 'EEE d MMM HH:00'); from_unixtime(<INT>)
                  replace(<TEXT>, <TEXT>, '-'); concat_ws(<TEXT>, <TEXT>, <TEXT>); reverse(<TEXT>); hex(<BYTES>)
                  substring_index(<TEXT>, <TEXT>, -1); split_part(<TEXT>, <TEXT>, 2)
                  regexp_extract(<TEXT>, 'a(.*?)[ e]'); regexp_replace(<TEXT>, '[^a-z]+', '-')
                  """),
              forms(Family.BYTES, "CAST(<TEXT> AS BINARY); coalesce(<BYTES>, <BYTES>)"),
              forms(
                  Family.DATE,
                  """
                  date_add(<DATE>, <INT> % 400); trunc(<DATE>, 'week'); trunc(<DATE>, 'QUARTER')
                  CAST(<TIME> AS DATE); add_months(<DATE>, <INT> % 40); last_day(<DATE>); date_sub(<DATE>, 3)
                  """),
              forms(
                  Family.TIME,
                  """
                  CAST(<date> AS TIMESTAMP); CAST(<date> AS TIMESTAMP_NTZ); CAST(<TIME> AS TIMESTAMP)
                  CAST(<TIME> AS TIMESTAMP_NTZ); date_trunc('hour', <TIME>); date_trunc('month', <TIME>)
                  <TIME> + INTERVAL 25 HOURS; <TIME> - INTERVAL 1 MONTH; timestampadd(DAY, <INT> % 400, <TIME>)
                  """))
          .flatMap(List::stream)
          .toList();

  /**
   * Aggregate templates. They sum only values that cannot overflow, because intermediate overflow
   * depends on row order.
   */
  static final List<String> AGGREGATES =
      split(
          """
          count(*); count(<WIDE>); count(<TEXT>, <int>); sum(<int>); sum(<LONG> % 1000); sum(<MONEY>); avg(<int>)
          avg(<money>); min(<TEXT>); max(<WIDE>); min(<TIME>); max(<DATE>); max(<DOUBLE>) + 0D; bit_and(<INT>)
          bit_or(<LONG>); bit_xor(<LONG>); bool_or(<BOOL>); count_if(<BOOL>); count(DISTINCT <TEXT>)
          sum(DISTINCT <int>); count(DISTINCT id); sum(<money>) FILTER (WHERE <BOOL>)
          count(*) FILTER (WHERE <BOOL>); avg(<money>) FILTER (WHERE <BOOL>); approx_count_distinct(<WIDE>)
          approx_count_distinct(<DOUBLE>, 0.02); approx_count_distinct(<TEXT>) FILTER (WHERE <BOOL>)
          count(DISTINCT 1); sum(DISTINCT 2); avg(2); min('a'); max_by(<text>, id); sum(CAST(<int> AS DOUBLE))
          min_by(<money>, id) FILTER (WHERE <BOOL>); count(DISTINCT <TEXT>) + count(DISTINCT <int>)
          """);

  /** A condition on a column {@code @}, and a predicate that may fail unless it holds. */
  record Guarded(Family family, String guard, String predicate) {}

  private static final List<Guarded> GUARDED =
      List.of(
          new Guarded(Family.TEXT, "@ = ''", "CAST(@ || '5' AS INT) > 1"),
          new Guarded(Family.INT, "@ <> 0", "100 / @ > 1"),
          new Guarded(Family.INT, "@ > 0", "if(id >= 0, @, 1 % 0) > 1"),
          new Guarded(Family.LONG, "@ BETWEEN -99 AND 99", "CAST(@ AS TINYINT) < 50"),
          new Guarded(Family.LONG, "@ BETWEEN -99 AND 99", "@ * 1000 + 1 > 0"),
          new Guarded(Family.INT, "@ BETWEEN -99 AND 99", "abs(@) > 1"),
          new Guarded(Family.MONEY, "@ <> 0", "7.5 % @ > 1"),
          new Guarded(Family.INT, "@ IN (1, -1)", "element_at(array(5, 6), @) > 5"),
          new Guarded(Family.TEXT, "@ = ''", "CAST(CAST(@ || '5' AS VARIANT) AS INT) > 1"));

  /**
   * Equivalent forms of a guard: one that Spark does not offer, a subquery, one that Spark pushes
   * down, one that only the optimizer rule pushes down, and one that the connector declines.
   */
  private static final List<String> GUARD_FORMS =
      split(
          """
          CAST($guard AS STRING) RLIKE '^t++'; $guard = (SELECT max(id) > 0 FROM range(2)); $guard
          lpad(if($guard, 'y', 'n'), 2, 'x') LIKE '_y'; sin(greatest(if($guard, 1, 0), ~id)) > 0
          """);

  /** Queries in which {@code $test} is evaluated only where {@code $guard} is true. */
  static final List<String> GUARDED_QUERIES =
      split(
          """
          SELECT id FROM $table WHERE $guard AND $test
          SELECT id FROM $table TABLESAMPLE (100 PERCENT) WHERE $guard AND id > 9 AND $test
          SELECT count(*), max(id) FROM $table WHERE id % 3 > 0 AND $guard AND $test AND id < 700
          SELECT id FROM $table WHERE $guard AND $test ORDER BY id DESC LIMIT 5
          SELECT id FROM $table WHERE $guard ORDER BY $test, id LIMIT 5
          SELECT id FROM $table WHERE $guard IS NOT TRUE OR $test
          SELECT id FROM $table WHERE CASE WHEN $guard THEN $test ELSE id < 9 END
          SELECT $test, count(*) FROM $table WHERE $guard GROUP BY 1
          SELECT count_if($test) FILTER (WHERE $guard) FROM $table
          SELECT count_if(if($guard, $test, false)), count_if($guard <=> true AND $test) FROM $table
          SELECT count_if(coalesce(nullif($guard <=> true, true), $test)) FROM $table
          SELECT id FROM $table WHERE $guard GROUP BY id HAVING count_if($test) > 0
          SELECT id FROM $table JOIN (SELECT id + 2 AS k FROM $table) ON id = k AND $guard AND $test
          """);

  private static final List<String> KEYS =
      split("<BOOL>; <INT>; <LONG>; <MONEY>; <WIDE>; <TEXT>; <DATE>; <TIME>");

  private final RandomTable table;
  private final RandomGenerator random;

  RandomQueries(RandomTable table, RandomGenerator random) {
    this.table = table;
    this.random = random;
  }

  private static List<Form> forms(Family family, String text) {
    return split(text).stream().map(sql -> new Form(family, sql)).toList();
  }

  private static List<String> split(String text) {
    return Stream.of(text.strip().split("[;\n]")).map(String::strip).toList();
  }

  /** Returns a query whose result depends on every bit of the template's values. */
  Query of(Form form) {
    String value = filled(form.sql(), 0, /* literals= */ false);
    return new Query(
        Operator.AGGREGATION,
        form.family() == Family.DOUBLE
            ? "SELECT approx_count_distinct(v, 0.01), count(v), min(v) + 0D, max(v) + 0D FROM (SELECT %s AS v FROM %s)"
                .formatted(value, TABLE)
            : "SELECT %s, count(*), sum(id) FROM %s GROUP BY 1".formatted(value, TABLE));
  }

  Query ofAggregate(String aggregate) {
    return new Query(
        Operator.AGGREGATION,
        "SELECT id % 3, " + filled(aggregate, 0, false) + " FROM " + TABLE + " GROUP BY 1");
  }

  /**
   * Fills in the {@code $guard} and {@code $test} of a statement. Consecutive numbers cover all
   * combinations of a predicate and a form of its guard.
   */
  String guarded(String statement, int number) {
    Guarded pair = GUARDED.get(number % GUARDED.size());
    String guard =
        GUARD_FORMS.get(number % GUARD_FORMS.size()).replace("$guard", "(" + pair.guard() + ")");
    return statement
        .replace("$guard", "(" + guard + ")")
        .replace("$test", "(" + pair.predicate() + ")")
        .replace("@", expression(pair.family(), 0));
  }

  Query next(Operator operator) {
    String rows =
        " FROM "
            + TABLE
            + (operator == Operator.SELECTION || random.nextBoolean() ? " WHERE <BOOL>" : "");
    String aggregates = pick(AGGREGATES) + ", " + pick(AGGREGATES);
    int limit = pick(List.of(1, 20, 5_000));
    String order = pick(KEYS.subList(1, KEYS.size())) + pick(List.of("", " DESC", " NULLS LAST"));
    String sql =
        switch (operator) {
          case SELECTION -> "SELECT id, <wide>, <double>, <text>, <time>, <bytes>" + rows;
          case AGGREGATION ->
              random.nextBoolean()
                  ? "SELECT " + aggregates + rows
                  : "SELECT "
                      + pick(KEYS)
                      + " AS k, "
                      + aggregates
                      + rows
                      + pick(List.of(" GROUP BY k", " GROUP BY ROLLUP (k)"));
          case TOP_N -> "SELECT id, <money>" + rows + " ORDER BY " + order + ", id LIMIT " + limit;
          case LIMIT -> "SELECT count(*) FROM (SELECT id" + rows + " LIMIT " + limit + ")";
        };
    return new Query(operator, filled(sql, 2, /* literals= */ false));
  }

  /**
   * Fills in a template's placeholders. The first is never a literal, so that Spark cannot
   * constant-fold the expression.
   */
  private String filled(String sql, int depth, boolean literals) {
    boolean[] hasColumn = {false};
    return HOLE.matcher(sql)
        .replaceAll(
            hole -> {
              Family family = Family.valueOf(hole.group(1).toUpperCase(Locale.ROOT));
              boolean isAny = family.name().equals(hole.group(1));
              boolean isLiteral = isAny && literals && hasColumn[0] && random.nextBoolean();
              hasColumn[0] = true;
              return Matcher.quoteReplacement(
                  isLiteral
                      ? pick(List.of(LITERALS.get(family).split(";")))
                      : expression(family, isAny ? depth : 0));
            });
  }

  private String expression(Family family, int depth) {
    if (depth == 0 || random.nextInt(4) == 0) {
      return pick(table.fields().stream().filter(field -> field.family() == family).toList())
          .name();
    }
    Form form = pick(FORMS.stream().filter(each -> each.family() == family).toList());
    return "(" + filled(form.sql(), depth - 1, /* literals= */ true) + ")";
  }

  private <T> T pick(List<T> some) {
    return RandomTable.pick(some, random);
  }
}

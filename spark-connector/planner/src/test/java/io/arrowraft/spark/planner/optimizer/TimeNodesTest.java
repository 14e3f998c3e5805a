package io.arrowraft.spark.planner.optimizer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.LibraryCallee;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.function.CallEnvironment;
import io.arrowraft.function.CallSignature;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.Text;
import io.arrowraft.function.time.DateUnit;
import io.arrowraft.function.value.ValueCall;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.FunctionCallTranslator;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.pushdown.PlanningSession;
import io.arrowraft.spark.planner.pushdown.TikvExpressions;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.AttributeReference;
import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.optimizer.ConstantFolding$;
import org.apache.spark.sql.catalyst.optimizer.ReplaceExpressions$;
import org.apache.spark.sql.catalyst.optimizer.SimplifyCasts$;
import org.apache.spark.sql.catalyst.parser.CatalystSqlParser;
import org.apache.spark.sql.catalyst.plans.logical.LocalRelation$;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.util.ResolveDefaultColumns;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.StructType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the translations of Spark's date functions with Catalyst, on generated rows. */
class TimeNodesTest {
  private static final StructType ROW =
      StructType.fromDDL("t TIMESTAMP, u TIMESTAMP, l TIMESTAMP_NTZ, d DATE, n INT, big BIGINT");
  private static final int ROWS = 500;
  private static final long DAY_SECONDS = 86_400;
  private static final long FIRST_SECOND = LocalDate.of(0, 3, 1).toEpochDay() * DAY_SECONDS;
  private static final long LAST_SECOND = LocalDate.of(9999, 11, 1).toEpochDay() * DAY_SECONDS;

  private static final String CALLS =
      """
      year(t); quarter(l); month(d); day(date_add(d, n)); dayofyear(date_sub(d, n)); dayofweek(t); weekday(l)
      weekofyear(d); extract(YEAROFWEEK FROM d); hour(t); minute(l); second(t)
      datediff(t, l); last_day(date_add(d, n)); add_months(d, n); to_date(t); to_date(l); dayname(d); monthname(t)
      timestamp(d); timestamp(l); CAST(t AS TIMESTAMP_NTZ); CAST(d AS TIMESTAMP_NTZ); bigint(t)
      d + INTERVAL 13 MONTHS; t - INTERVAL 1 MONTH; l + INTERVAL 1 YEAR; d - INTERVAL 3 DAYS; d + INTERVAL 2 HOURS
      t + INTERVAL 1 DAY; t - INTERVAL 25 HOURS; l + INTERVAL 90 MINUTES; timestamp_micros(big) + INTERVAL 9000 YEARS
      unix_timestamp(t); unix_timestamp(l); to_unix_timestamp(d); unix_seconds(t); unix_millis(t); unix_micros(t)
      from_unixtime(big); from_unixtime(unix_seconds(t), 'yy Q M MMM MMMM d DDD E EEEE a H h hh m s')
      date_format(t, 'yyyy-MM'); date_format(l, 'yyyy年MM月dd HH:00'); date_format(d, 'dd.MM. HH:mm')
      date_format(t, "yyyyMMdd'T'HHmmss.SSS 'or' SSSSSS"); date_format(t - INTERVAL 9000 YEARS, 'yyyy yy')
      from_utc_timestamp(t, 'PST'); convert_timezone('CET', 'Asia/Kathmandu', l); date_trunc('mm', l); date_trunc('x', t)
      """;

  private static final String CALLS_WITH_UNIT =
      """
      date_trunc('%s', t); trunc(d, '%s'); timestampdiff(%s, t, u); timestampdiff(%s, l, d)
      timestampadd(%s, n, t); timestampadd(%s, big, l)
      """;

  private final Random random = new Random(70);

  /** The zones have gaps and overlaps at midnight, of half an hour, and of a whole day. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "UTC",
        "-03:30",
        "Europe/Berlin",
        "America/Havana",
        "America/Toronto",
        "Australia/Lord_Howe",
        "Pacific/Apia"
      })
  void translationsEqualCatalyst(String zone) {
    SQLConf settings = new SQLConf();
    settings.setConfString("spark.sql.session.timeZone", zone);
    List<Object[]> rows =
        Stream.generate(() -> row(ZoneId.of(zone).getRules())).limit(ROWS).toList();
    List<String> differences =
        SQLConf.withExistingConf(
            settings,
            () ->
                resolve(calls()).stream()
                    .flatMap(call -> firstDifference(call, rows).stream())
                    .toList());
    assertThat(differences).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "date_format(t, 'yyyy z')",
        "date_format(t, 'yyyy[-MM]')",
        "date_format(t, \"'o''clock'\")",
        "date_format(t, string(n))",
        "hour(timestamp_micros(big))",
        "timestamp(add_months(d, n))",
        "unix_timestamp(string(n))",
        "t + make_interval(1, 2)",
        "from_utc_timestamp(t, 'Mars')"
      })
  void rejectsCallsWhoseResultCouldDiffer(String call) {
    assertThatThrownBy(() -> translate(call)).isInstanceOf(NotPushableException.class);
  }

  @Test
  void onlyAdditionsOfUnboundedAmountsCanFail() {
    FunctionCallTranslator calls = new FunctionCallTranslator(PlanningSession.current());
    calls.requireInfallible(translate("timestampadd(MINUTE, n, t + INTERVAL 3 YEARS)"));
    Expression unbounded = translate("timestampadd(DAY, n, t)");
    assertThatThrownBy(() -> calls.requireInfallible(unbounded))
        .isInstanceOf(NotPushableException.class);
  }

  @Test
  void patternWithoutTimeFormatsTheDate() {
    Expression.Call format = (Expression.Call) translate("date_format(t, 'yyyy-MM')");
    assertThat(format.arguments().get(0)).isEqualTo(translate("date(t)"));
  }

  private static List<String> calls() {
    return Stream.concat(
            Stream.of(CALLS),
            Stream.of(DateUnit.values()).map(unit -> CALLS_WITH_UNIT.replace("%s", unit.name())))
        .flatMap(Pattern.compile("; |\n")::splitAsStream)
        .toList();
  }

  /** Most rows are minutes, hours or days away from a transition. */
  private Object[] row(ZoneRules zone) {
    ZoneOffsetTransition transition =
        zone.nextTransition(
            Instant.ofEpochSecond(random.nextLong(-2_500_000_000L, 3_000_000_000L)));
    long center =
        transition == null || random.nextInt(4) == 0
            ? random.nextLong(FIRST_SECOND, LAST_SECOND)
            : transition.toEpochSecond();
    long local = center + zone.getOffset(Instant.ofEpochSecond(center)).getTotalSeconds();
    return new Object[] {
      microsNear(center),
      microsNear(center),
      microsNear(local),
      (int) (local / DAY_SECONDS) + random.nextInt(-1, 2),
      random.nextInt() >> random.nextInt(32),
      random.nextLong() >> random.nextInt(64)
    };
  }

  private long microsNear(long second) {
    long days = List.of(0, 0, -1, 1, 30, -31).get(random.nextInt(6));
    long quarterHours = random.nextInt() >> random.nextInt(23, 32);
    return (second + days * DAY_SECONDS + quarterHours * 900) * 1_000_000
        + (random.nextBoolean() ? 0 : random.nextInt());
  }

  private static Optional<String> firstDifference(
      org.apache.spark.sql.catalyst.expressions.Expression call, List<Object[]> rows) {
    Function<Object[], Object> library = compile(translate(call));
    var catalyst =
        call.transformUp(
            Trees.everywhere(
                node ->
                    node instanceof AttributeReference column
                        ? new BoundReference(ROW.fieldIndex(column.name()), column.dataType(), true)
                        : node));
    for (Object[] row : rows) {
      String expected = outcome(() -> catalyst.eval(new GenericInternalRow(row)));
      String actual = outcome(() -> library.apply(row));
      if (!actual.equals(expected)) {
        return Optional.of(
            "%s of %s is %s instead of %s".formatted(call, Arrays.toString(row), actual, expected));
      }
    }
    return Optional.empty();
  }

  private static String outcome(Supplier<Object> evaluation) {
    try {
      return String.valueOf(evaluation.get());
    } catch (ArithmeticException | DateTimeException overflow) {
      return EvaluationError.DATETIME_OVERFLOW.name();
    } catch (EvaluationException failure) {
      return failure.error().name();
    }
  }

  private static List<org.apache.spark.sql.catalyst.expressions.Expression> resolve(
      List<String> calls) {
    List<NamedExpression> parsed =
        calls.stream()
            .<NamedExpression>map(
                sql -> Trees.alias(new CatalystSqlParser().parseExpression(sql), sql))
            .toList();
    LogicalPlan plan =
        ResolveDefaultColumns.DefaultColumnAnalyzer$.MODULE$.execute(
            new Project(Trees.seq(parsed), LocalRelation$.MODULE$.apply(ROW)));
    LogicalPlan folded =
        SimplifyCasts$.MODULE$.apply(
            ConstantFolding$.MODULE$.apply(ReplaceExpressions$.MODULE$.apply(plan)));
    return Trees.list(folded.expressions()).stream().map(alias -> alias.children().head()).toList();
  }

  private static Expression translate(String call) {
    return translate(resolve(List.of(call)).get(0));
  }

  private static Expression translate(org.apache.spark.sql.catalyst.expressions.Expression call) {
    return new CatalystExpressions(
            (column, asBytes) ->
                Expression.column(
                    ROW.fieldIndex(column.name()), TikvExpressions.type(column.dataType())),
            new FunctionCallTranslator(PlanningSession.current()))
        .translate(call);
  }

  private static Function<Object[], Object> compile(Expression expression) {
    if (expression instanceof Expression.ColumnReference column) {
      return row -> row[column.index()];
    } else if (expression instanceof Expression.Literal literal) {
      Object value = literal.value().orElseThrow();
      Object constant = value instanceof String text ? Text.of(text) : value;
      return row -> constant;
    }
    Expression.Call call = (Expression.Call) expression;
    List<Function<Object[], Object>> arguments =
        call.arguments().stream().map(TimeNodesTest::compile).toList();
    if (call.function() == ScalarFunction.CAST) {
      return arguments.get(0); // widens an integer
    }
    ValueCall function =
        ValueCall.of(
            ((LibraryCallee) call.function()).name(),
            CallSignature.of(
                call.arguments().stream().map(Expression::type).toList(), call.type()));
    return row ->
        function.evaluate(
            CallEnvironment.DETACHED,
            arguments.stream().map(argument -> argument.apply(row)).toArray());
  }
}

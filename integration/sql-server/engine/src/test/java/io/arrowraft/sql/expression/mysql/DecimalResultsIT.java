package io.arrowraft.sql.expression.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.expression.mysql.GeneratedDecimals.Case;
import io.arrowraft.sql.expression.mysql.GeneratedDecimals.Values;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.testkit.ReferenceServer;
import java.math.BigDecimal;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that generated decimal expressions have MySQL's value, or fail as out of range. */
class DecimalResultsIT {
  private final TestSession ours = SqlFixture.session();
  private final List<String> differences = new ArrayList<>();
  private int compared;
  private int rejected;

  @AfterEach
  void reportDifferences() {
    ours.close();
    System.out.printf("%d results compared, %d out of range%n", compared, rejected);
    differences.forEach(System.out::println);
    assertThat(differences).isEmpty();
    assertThat(rejected).isLessThanOrEqualTo(compared / 4);
  }

  @Test
  void resultsEqualThoseOfTheModel() {
    for (Values values : Values.values()) {
      GeneratedDecimals generator = new GeneratedDecimals(values.ordinal(), values);
      generator.createTable().forEach(ours::run);
      for (int i = 0; i < 60; i++) {
        Case next = i % 15 == 0 ? generator.nextWrite() : generator.nextQuery();
        check(next, next.expected(), values, i % 2 == 0 ? "local" : "coprocessor");
      }
    }
  }

  /** Runs {@code decimals.rounds} tables from {@code decimals.seed}. */
  @Tag("nightly")
  @Test
  void resultsEqualThoseOfMySqlOnAllRoutes() throws Exception {
    int first = Integer.getInteger("decimals.seed", 100);
    try (Connection mysql = ReferenceServer.mysql().connect(ours.namespace())) {
      for (int seed = first; seed < first + Integer.getInteger("decimals.rounds", 9); seed++) {
        Values values = Values.values()[seed % Values.values().length];
        GeneratedDecimals generator = new GeneratedDecimals(seed, values);
        for (String sql : generator.createTable()) {
          ours.run(sql);
          assertThat(ComparedOutcome.of(mysql, sql).message()).isEmpty();
        }
        for (int i = 0; i < 150; i++) {
          Case next = i % 15 == 0 ? generator.nextWrite() : generator.nextQuery();
          ComparedOutcome expected = run(next, sql -> ComparedOutcome.of(mysql, sql));
          String route = i % 25 == 1 ? "spark" : i % 2 == 0 ? "local" : "coprocessor";
          check(next, expected.failed() ? next.expected() : numbers(expected), values, route);
        }
      }
    }
  }

  private void check(Case test, List<BigDecimal> expected, Values values, String route) {
    ours.run("SET arrowraft_route = '" + route + "'");
    ComparedOutcome actual = run(test, sql -> ComparedOutcome.of(ours.session(), sql));
    compared++;
    if (values != Values.ORDINARY
        && actual
            .message()
            .matches("(?is).*(out of range|cannot be represented|more than 65 digits).*")) {
      rejected++;
    } else if (actual.failed() || !plain(numbers(actual)).equals(plain(expected))) {
      differences.add(
          "%s on the route %s%n  %s%n  ours: %s%n  expected: %s"
              .formatted(test, route, types(), actual, plain(expected)));
    }
  }

  private List<String> types() {
    return ours.rows(
        "SELECT column_name, column_type FROM information_schema.columns WHERE table_schema = database() AND table_name = 't'");
  }

  private static ComparedOutcome run(Case test, Function<String, ComparedOutcome> server) {
    for (String sql : test.setup()) {
      ComparedOutcome outcome = server.apply(sql);
      if (outcome.failed()) {
        return outcome;
      }
    }
    return server.apply(test.query());
  }

  private static List<BigDecimal> numbers(ComparedOutcome outcome) {
    return outcome.rows().stream().map(row -> (BigDecimal) row.get(0)).toList();
  }

  private static List<String> plain(List<BigDecimal> numbers) {
    return numbers.stream()
        .map(number -> number == null ? "NULL" : number.stripTrailingZeros().toPlainString())
        .toList();
  }
}

package io.arrowraft.sql.execute.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that generated queries return the same rows from tables with and without keys. */
class GeneratedPredicatesIT {
  private static final int QUERIES = Integer.getInteger("sql.predicates", 100);
  private static final long SEED = Long.getLong("sql.seed", 1);

  /**
   * A column.
   *
   * @param stored the values in the table
   * @param absent further operands, such as values that the type cannot represent
   */
  private record Domain(String name, String type, List<String> stored, List<String> absent) {
    Domain(String name, String type, String stored, String absent) {
      this(name, type, List.of(stored.split(";")), List.of(absent.split(";")));
    }
  }

  private static final List<Domain> DOMAINS =
      List.of(
          new Domain(
              "i",
              "INTEGER",
              "-2147483648;-1;0;1;2;2147483647",
              "1.5;-0.5;5000000000;'2';1e0;-1.5e0;1e30"),
          new Domain(
              "l",
              "BIGINT",
              "-9223372036854775807;0;9007199254740992;9007199254740993;9223372036854775807",
              "9007199254740992e0;99999999999999999999;-99999999999999999999;0.1"),
          new Domain(
              "u", "BIGINT UNSIGNED", "0;1;18446744073709551615", "-1;0.5;18446744073709551616"),
          new Domain(
              "d", "DECIMAL(5,2)", "-999.99;-0.01;0;1.5;999.99", "1;1.505;1000;-1000.001;1.5e0"),
          new Domain("f", "DOUBLE", "-1e300;-0e0;0e0;1.5e0;1e300", "1;CAST('NaN' AS DOUBLE)"),
          new Domain("s", "VARCHAR(4)", "'';'a';'a ';'a%';'ab';'abcd';'é';'😀'", "'abcde';'aa'"),
          new Domain("c", "CHAR(3)", "'';'a';'ab';'abc'", "'a ';'abcd';'a!'"),
          new Domain("x", "BINARY", "X'00';X'0000';X'61';X'FF';X'FFFF'", "X'FFFFFF';X'01'"),
          new Domain(
              "t",
              "TIMESTAMP_NTZ",
              "'1969-12-31 23:59:59.999999';'2024-01-01 00:00:00';'2024-01-01 00:00:01'",
              "'2024-01-01';DATE '2024-01-01'"),
          new Domain(
              "y",
              "DATE",
              "'1000-01-01';'2024-02-29';'9999-12-31'",
              "'2024-03-01';TIMESTAMP '2024-02-29 01:00:00'"),
          new Domain("b", "BOOLEAN", "TRUE;FALSE", "TRUE"));

  /** Pairs of columns that have a composite index. */
  private static final List<String> PAIRS =
      List.of("i,s", "l,b", "u,c", "d,y", "f,i", "s,d", "c,t", "x,l", "t,u", "y,f", "b,x");

  private static final List<String> KEYED = List.of("indexed", "composite", "clustered");

  private final Random random = new Random(SEED);

  @Test
  void keysNeverChangeAResult() {
    compare(QUERIES);
  }

  @Test
  @Tag("nightly")
  void keysNeverChangeAResultOfManyQueries() {
    compare(40 * QUERIES);
  }

  private void compare(int queries) {
    try (TestSession sql = LocalSessions.open()) {
      load(sql);
      List<String> failures = new ArrayList<>();
      int nonEmpty = 0;
      for (int i = 0; i < queries && failures.size() < 10; i++) {
        String query = query();
        List<String> expected = outcome(sql, query.replace("#", "plain"));
        nonEmpty += expected.isEmpty() || expected.get(0).startsWith("Error") ? 0 : 1;
        for (String table : KEYED) {
          List<String> actual = outcome(sql, query.replace("#", table));
          if (!actual.equals(expected)) {
            failures.add("%s%n%s%n%s".formatted(query.replace("#", table), actual, expected));
          }
        }
      }
      assertThat(failures).as("-Dsql.seed=%d", SEED).isEmpty();
      assertThat(nonEmpty).isGreaterThan(queries / 2);
    }
  }

  private static List<String> outcome(TestSession sql, String query) {
    try {
      return sql.rows(query);
    } catch (SqlException failure) {
      return List.of("Error " + failure.error());
    }
  }

  private void load(TestSession sql) {
    TableDefinition.Builder indexed = table(sql, "indexed").primaryKey("id");
    PAIRS.forEach(pair -> indexed.index(pair.replace(',', '_'), pair.split(",")));
    Stream.of(
            table(sql, "plain"),
            indexed,
            table(sql, "composite")
                .primaryKey("i", "s", "id")
                .uniqueIndex("d", "d", "id")
                .index("y", "y"),
            table(sql, "clustered").clusterBy("c", "t").uniqueIndex("id", "id").index("l", "l"))
        .forEach(table -> SqlFixture.database().catalog().createTable(table.build()));
    IntFunction<String> row =
        id ->
            DOMAINS.stream()
                .map(
                    each ->
                        !isRequired(each) && random.nextInt(6) == 0 ? "NULL" : pick(each.stored()))
                .collect(Collectors.joining(", ", id + ", ", ""));
    sql.run(LocalSessions.inserts("plain", 120, row));
    KEYED.forEach(table -> sql.run("INSERT INTO " + table + " SELECT * FROM plain"));
  }

  /** Uses the Java API, because MySQL's DDL maps CHAR and unsigned types to others. */
  private static TableDefinition.Builder table(TestSession sql, String name) {
    TableDefinition.Builder table =
        TableDefinition.named(sql.namespace() + "." + name).required("id", DataType.INTEGER);
    for (Domain each : DOMAINS) {
      if (isRequired(each)) {
        table.required(each.name(), DataType.parse(each.type()));
      } else {
        table.column(each.name(), DataType.parse(each.type()));
      }
    }
    return table;
  }

  private static boolean isRequired(Domain domain) {
    return domain.name().equals("i") || domain.name().equals("s");
  }

  private String query() {
    List<Domain> pair =
        Stream.of(pick(PAIRS).split(","))
            .map(
                name -> DOMAINS.stream().filter(d -> d.name().equals(name)).findAny().orElseThrow())
            .toList();
    Domain first = pair.get(0);
    Domain second = pair.get(1);
    String where =
        switch (random.nextInt(7)) {
          case 0 -> comparison(first);
          case 1 -> comparison(first) + " AND " + comparison(pick(DOMAINS));
          case 2 -> first.name() + " = " + operand(first) + " AND " + comparison(second);
          case 3 -> comparison(first) + " OR " + comparison(first) + " AND " + comparison(second);
          case 4 -> comparison(pick(DOMAINS)) + " OR " + comparison(pick(DOMAINS));
          case 5 ->
              "id IN (SELECT id FROM # WHERE %s) AND %s <=> %s"
                  .formatted(comparison(second), first.name(), operand(first));
          default ->
              pick(List.of("(%s, %s) %s (%s, %s)", "struct(%s, %s) %s struct(%s, %s)"))
                  .formatted(
                      first.name(), second.name(), operator(), operand(first), operand(second));
        };
    String direction = pick(List.of("", " DESC", " DESC", " NULLS LAST"));
    String order =
        pick(
            List.of(
                "id" + direction,
                second.name() + direction + ", id" + direction,
                first.name() + direction + ", " + second.name() + direction + ", id" + direction));
    return "SELECT id, %s FROM # WHERE %s ORDER BY %s%s"
        .formatted(
            first.name(),
            where,
            order,
            random.nextBoolean() ? " LIMIT " + (1 + random.nextInt(9)) : "");
  }

  private String comparison(Domain domain) {
    String name = domain.name();
    return switch (random.nextInt(domain.type().contains("CHAR") ? 9 : 7)) {
      case 0 -> name + pick(List.of(" IS NULL", " IS NOT NULL"));
      case 1 -> "%s IN (%s, %s)".formatted(name, operand(domain), operand(domain));
      case 2 -> "%s BETWEEN %s AND %s".formatted(name, operand(domain), operand(domain));
      case 3 -> operand(domain) + " " + operator() + " " + name;
      case 7, 8 ->
          name + " LIKE " + pick(List.of("'a%'", "'a_'", "'a\\\\%'", "'%b'", "'é%'", "'ab'"));
      default -> name + " " + operator() + " " + operand(domain);
    };
  }

  private String operator() {
    return pick(List.of("=", "=", "<", "<=", ">", ">=", "<>", "<=>"));
  }

  private String operand(Domain domain) {
    int kind = random.nextInt(20);
    return kind == 0 ? "NULL" : pick(kind < 7 ? domain.absent() : domain.stored());
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}

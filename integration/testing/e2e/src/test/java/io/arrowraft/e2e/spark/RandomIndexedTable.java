package io.arrowraft.e2e.spark;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.rows.LoadOptions;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.row.TableKeys;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A multi-region table with an indexed column of each type, and a generator of random queries for
 * it.
 */
final class RandomIndexedTable {
  private static final int ROWS = 300;

  /**
   * An indexed column and the values used with it.
   *
   * @param stored the values that occur in rows
   * @param queried the literals that occur in queries, separated by {@code |}
   */
  private record Domain(String name, DataType type, List<?> stored, String queried) {}

  private static final List<Domain> SPARK_DOMAINS =
      List.of(
          new Domain("bo", DataType.BOOLEAN, List.of(true, false), "true|false"),
          new Domain("ti", DataType.TINYINT, List.of(-128, -1, 0, 127), "-128Y|-1Y|1Y|127Y"),
          new Domain(
              "bi",
              DataType.BIGINT,
              List.of(Long.MIN_VALUE, -1, 255, 256, Long.MAX_VALUE),
              "-9223372036854775808|-1|255|256|9223372036854775807"),
          new Domain(
              "un",
              DataType.BIGINT_UNSIGNED,
              List.of(0, 255, new BigDecimal("18446744073709551615")),
              "-1|0|255|18446744073709551615|18446744073709551616"),
          new Domain(
              "fl",
              DataType.FLOAT,
              List.of(-0f, 0f, 0.1f, Float.NaN),
              "0F|-0.0F|0.1F|float('NaN')"),
          new Domain(
              "db",
              DataType.DOUBLE,
              List.of(Double.NEGATIVE_INFINITY, -0d, 0d, 1.5, Double.NaN),
              "0D|-0.0D|1.5D|double('NaN')|double('-Inf')"),
          new Domain(
              "de",
              DataType.decimal(38, 2),
              List.of(new BigDecimal("-1e35"), new BigDecimal("-0.01"), 0, new BigDecimal("2.55")),
              "-0.01|0|2.55|-7"),
          new Domain(
              "st",
              DataType.STRING,
              List.of("", "a", "a ", "abcdefgh", "abcdefghi", "é", "😀"),
              "''|'a'|'abcdefgh'|'é'|'😀'"),
          new Domain(
              "bn",
              DataType.BINARY,
              List.of(new byte[0], new byte[1], new byte[] {-1}, new byte[] {-1, 0}),
              "X''|X'00'|X'FF'"),
          new Domain(
              "da",
              DataType.DATE,
              List.of(LocalDate.of(1, 1, 1), LocalDate.EPOCH, LocalDate.of(9999, 12, 31)),
              "DATE'0000-06-01'|DATE'1970-01-01'|DATE'9999-12-31'|DATE'+10000-01-01'"),
          new Domain(
              "ts",
              DataType.TIMESTAMP,
              List.of(
                  Instant.EPOCH.minusNanos(1_000), Instant.EPOCH, Instant.EPOCH.plusNanos(255_000)),
              "timestamp_micros(-1)|timestamp_micros(0)|timestamp_micros(255)"),
          new Domain(
              "nt",
              DataType.TIMESTAMP_NTZ,
              List.of(LocalDate.of(1500, 1, 1).atStartOfDay(), LocalDate.EPOCH.atStartOfDay()),
              "TIMESTAMP_NTZ'1500-01-01'|TIMESTAMP_NTZ'1970-01-01'"));

  private static final List<Domain> MYSQL_DOMAINS =
      MySqlTestColumn.INDEXABLE.stream().map(RandomIndexedTable::domainOf).toList();

  /**
   * A query and the index through which to run it.
   *
   * @param sql the query, with {@code %s} in place of the table name
   */
  record Query(String index, String sql) {}

  private final SplittableRandom random;
  private final boolean keyed;
  private final List<String> key;
  private final List<Domain> domains;

  /** Creates the table. It has MySQL's types if its key contains a {@link MySqlTestColumn}. */
  RandomIndexedTable(AsyncClient client, String name, long seed, String... primaryKey) {
    random = new SplittableRandom(seed);
    keyed = primaryKey.length > 0;
    key = List.of(primaryKey);
    domains =
        MYSQL_DOMAINS.stream().map(Domain::name).anyMatch(key::contains)
            ? MYSQL_DOMAINS
            : SPARK_DOMAINS;
    var definition =
        TableDefinition.named(name)
            .required("id", DataType.INTEGER)
            .required("k", DataType.STRING)
            .column("u", DataType.INTEGER);
    domains.forEach(domain -> definition.column(domain.name(), domain.type()));
    for (int i = 0; i < domains.size(); i++) {
      definition.index("plain" + i, domain(i).name(), domain(i + 1).name());
      definition.uniqueIndex("unique" + i, domain(i).name(), domain(i + 1).name(), "u");
    }
    if (keyed) {
      definition.primaryKey(primaryKey);
    }
    TableHandle table =
        client
            .tables()
            .handle(client.await(client.tables().createTable(MySqlTestColumn.declare(definition))));
    client.await(
        table
            .bulk()
            .load(
                IntStream.range(0, ROWS).mapToObj(i -> table.row(values(i))).iterator(),
                LoadOptions.defaults(),
                loaded -> {}));
    long id = table.schema().tableId();
    Set<Bytes> splits = new TreeSet<>();
    for (KeyRange range :
        List.of(
            TableKeys.tableRange(id),
            TableKeys.indexRange(id, 5),
            TableKeys.indexRange(id, domains.size() + 4))) {
      var pairs =
          client
              .await(client.await(client.snapshot()).scan(range.start(), range.end(), ROWS))
              .pairs();
      splits.add(pick(pairs).key());
      splits.add(pick(pairs).key());
    }
    client.await(client.split(KeySpace.TRANSACTIONAL, List.copyOf(splits)));
  }

  private static Domain domainOf(MySqlTestColumn column) {
    String literals =
        column.samples().stream().map(JdbcMapping::read).collect(Collectors.joining("|"));
    return new Domain(column.columnName(), column.storedType(), column.samples(), literals);
  }

  private Domain domain(int number) {
    return domains.get(number % domains.size());
  }

  private Object[] values(int row) {
    List<Object> values = new ArrayList<>(List.of(row - 20, "key " + "x".repeat(row % 7)));
    values.add(row % 5 == 0 ? null : row);
    for (Domain domain : domains) {
      boolean isNull = random.nextInt(5) == 0 && !key.contains(domain.name());
      values.add(isNull ? null : pick(domain.stored()));
    }
    return values.toArray();
  }

  /** Returns a random query. Successive numbers cycle through the column types. */
  Query query(int number) {
    Domain first = domain(number);
    Domain second = domain(number + 1);
    String where =
        condition(first)
            + pick(
                List.of(
                    "",
                    " AND " + condition(second),
                    " AND " + condition(pick(domains)),
                    " AND id > 255",
                    " OR " + condition(first),
                    " AND " + condition(second) + " OR " + condition(first)));
    String columns = first.name() + ", " + second.name() + (keyed ? ", id" : "");
    String sql =
        switch (random.nextInt(6)) {
          case 0 -> "SELECT * FROM %s WHERE " + where;
          case 1 -> "SELECT count(*), count(" + second.name() + "), sum(u) FROM %s WHERE " + where;
          case 2 ->
              "SELECT k, " + columns + " FROM %s WHERE " + where + " ORDER BY id DESC LIMIT 5";
          default -> "SELECT " + columns + (keyed ? "" : ", _row_id") + " FROM %s WHERE " + where;
        };
    return new Query(pick(List.of("plain", "unique")) + number % domains.size(), sql);
  }

  /**
   * Returns queries that can use the ranges, order or uniqueness of a key that starts with one of
   * MySQL's columns. All three differ between the stored values and those in Spark.
   */
  List<Query> keyQueries() {
    Domain first = domainOf(MySqlTestColumn.named(key.get(0)).orElseThrow());
    return Stream.of(
            "SELECT @, id FROM %s WHERE " + condition(first),
            "SELECT @, id FROM %s ORDER BY @, id LIMIT " + random.nextInt(1, ROWS),
            "SELECT @, count(*) FROM %s GROUP BY @",
            "SELECT min(@), max(@), count(@) FROM %s",
            "SELECT id, rank() OVER (PARTITION BY @ ORDER BY id) FROM %s")
        .map(sql -> new Query("none", sql.replace("@", first.name())))
        .toList();
  }

  private String condition(Domain domain) {
    List<String> literals = List.of(domain.queried().split("[|]", -1));
    if (domain.stored().get(0) instanceof String && random.nextInt(3) == 0) {
      return "startswith(" + domain.name() + ", " + pick(literals) + ")";
    }
    return domain.name()
        + switch (random.nextInt(8)) {
          case 0 -> " IS NULL";
          case 1 -> " IN (" + pick(literals) + ", " + pick(literals) + ")";
          default ->
              pick(List.of(" = ", " <=> ", " < ", " <= ", " > ", " >= ", " <> ")) + pick(literals);
        };
  }

  private <T> T pick(List<T> some) {
    return some.get(random.nextInt(some.size()));
  }
}

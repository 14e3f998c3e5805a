package io.arrowraft.sql.expression.mysql;

import static java.util.stream.Collectors.joining;

import io.arrowraft.sql.expression.mysql.ExpressionGrammar.Scope;
import io.arrowraft.sql.expression.mysql.ExpressionGrammar.Value;
import io.arrowraft.sql.expression.mysql.GeneratedMySqlQueries.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Generates three random tables with their rows, and then queries, writes and transactions. */
final class GeneratedWorkload {
  private static final int STEPS = 200;

  private static final Map<String, Long> SIGNED_MAX =
      Map.of(
          "TINYINT", 127L,
          "SMALLINT", 32_767L,
          "MEDIUMINT", 8_388_607L,
          "INT", 2_147_483_647L,
          "BIGINT", Long.MAX_VALUE);

  /**
   * A statement.
   *
   * @param check for a write, the query that reads its table; otherwise null
   */
  record Step(String sql, String check) {
    boolean isQuery() {
      return sql.startsWith("SELECT") || sql.startsWith("WITH");
    }
  }

  private final Random random;
  private final Random shapes = new Random();
  private final ExpressionGrammar expressions;
  private final List<Table> tables = new ArrayList<>();
  private final Map<Value, String> types = new HashMap<>();
  private final List<Step> steps = new ArrayList<>();
  private final boolean hasLargeTables;
  private final boolean hasExtremeValues;

  private GeneratedWorkload(long seed) throws IOException {
    // The first values of Random are similar for consecutive seeds.
    random = new Random(new SplittableRandom(seed).nextLong());
    shapes.setSeed(random.nextLong());
    expressions = new ExpressionGrammar(shapes, random);
    hasLargeTables = oneIn(5);
    hasExtremeValues = oneIn(4);
  }

  static List<Step> of(long seed) throws IOException {
    return new GeneratedWorkload(seed).generate();
  }

  private List<Step> generate() {
    add("DROP TABLE IF EXISTS t0, t1, t2");
    add("SET sql_mode = [DEFAULT|'ONLY_FULL_GROUP_BY']");
    List.of("t0", "t1", "t2").forEach(this::create);
    long shape = random.nextLong();
    boolean inTransaction = false;
    while (steps.size() < STEPS) {
      if (oneIn(15)) {
        write(any(tables));
      } else if (oneIn(inTransaction ? 20 : 60)) {
        add(inTransaction ? "[COMMIT|ROLLBACK]" : "BEGIN");
        inTransaction = !inTransaction;
      } else {
        // A repeated shape can use the cached plan, with other constants.
        shape = oneIn(5) ? shape : random.nextLong();
        shapes.setSeed(shape);
        steps.add(new Step(queries(tables).query(), null));
      }
      shapes.setSeed(random.nextLong());
    }
    return steps;
  }

  private GeneratedMySqlQueries queries(List<Table> readable) {
    return new GeneratedMySqlQueries(
        shapes, expressions, readable, 1 + shapes.nextInt(hasLargeTables ? 2 : 4));
  }

  private void add(String sql) {
    steps.add(new Step(expressions.expand(sql), null));
  }

  private void create(String name) {
    Table table =
        GeneratedMySqlQueries.table(
            name, expressions.expand("II" + "[I|D|D|F|S|S|S|E|T|M]".repeat(1 + random.nextInt(3))));
    tables.add(table);
    String primary = oneIn(4) ? "" : oneIn(2) ? "i0" : key(table, "");
    List<String> elements = new ArrayList<>();
    for (Value column : table.qualified(name)) {
      String own = column.sql().substring(name.length() + 1);
      String nullability = primary.contains(own) || oneIn(4) ? " NOT NULL" : "";
      types.put(column, expressions.expand("{type" + column.kind() + "}") + nullability);
      elements.add(own + " " + types.get(column));
    }
    if (!primary.isEmpty()) {
      elements.add("PRIMARY KEY (" + primary + ")");
    }
    if (oneIn(3)) {
      elements.add("UNIQUE (" + key(table, "") + ")");
    }
    while (elements.size() < 10 && oneIn(2)) {
      elements.add("KEY (" + key(table, "[||| DESC]") + ")");
    }
    add("CREATE TABLE " + name + " (" + String.join(", ", elements) + ")");
    if (!oneIn(20)) {
      int count = hasLargeTables ? 10 + random.nextInt(30) : 4 + random.nextInt(5);
      add(table, "INSERT IGNORE INTO " + name + " VALUES " + rows(table, count));
    }
    if (oneIn(6)) {
      add("ALTER TABLE " + name + " ADD KEY (" + key(table, "") + ")");
    }
  }

  private String key(Table table, String suffix) {
    return Stream.generate(() -> any(table.columns()).sql())
        .limit(1 + random.nextInt(3))
        .distinct()
        .map(column -> column + suffix)
        .collect(joining(", "));
  }

  private String rows(Table table, int count) {
    List<String> rows = new ArrayList<>();
    while (rows.size() < count) {
      rows.add(
          !rows.isEmpty() && oneIn(8)
              ? any(rows)
              : table.qualified(table.name()).stream()
                  .map(this::constant)
                  .collect(joining(", ", "(", ")")));
    }
    return String.join(", ", rows);
  }

  private String constant(Value column) {
    String type = types.get(column);
    if (!type.endsWith("NOT NULL") && oneIn(5)) {
      return "NULL";
    } else if (hasExtremeValues && column.kind().equals("I") && oneIn(6)) {
      long max = SIGNED_MAX.get(type.split(" ", 2)[0]);
      return ""
          + (!type.contains("UNSIGNED")
              ? (oneIn(2) ? max : -max)
              : max == Long.MAX_VALUE ? max : 2 * max + 1);
    }
    String constant = expressions.expand("{'" + column.kind() + "}");
    return type.contains("UNSIGNED") ? constant.replace("-", "") : constant;
  }

  private void write(Table table) {
    String name = table.name();
    List<Value> own = table.qualified(name);
    // MySQL rejects a subquery on the table that is changed.
    GeneratedMySqlQueries queries =
        queries(tables.stream().filter(each -> !each.equals(table)).toList());
    Value column = any(own);
    String assignment =
        column.sql()
            + " = "
            + storable(
                column.kind(),
                expressions.expand("{" + column.kind() + "}", new Scope(own, null), 2));
    // Whether a unique key is violated depends on the order of the rows.
    String order = " ORDER BY " + table.names() + (oneIn(3) ? " LIMIT 2" : "");
    String values = " INTO " + name + " VALUES " + rows(table, 1 + random.nextInt(2));
    List<Value> joined = new ArrayList<>();
    add(
        table,
        switch (random.nextInt(8)) {
          case 0 -> expressions.expand("[INSERT|INSERT IGNORE|REPLACE]") + values;
          case 1, 2 -> "INSERT" + values + " ON DUPLICATE KEY UPDATE " + assignment;
          case 3 -> {
            String source = queries.derived(table.kinds(), joined, List.of());
            String items =
                joined.stream()
                    .map(each -> storable(each.kind(), each.sql()))
                    .collect(joining(", "));
            yield "INSERT IGNORE INTO %s SELECT %s FROM %s ORDER BY %s LIMIT 2"
                .formatted(name, items, source, table.names());
          }
          case 4 ->
              "DELETE FROM %s WHERE %s%s"
                  .formatted(name, queries.condition(own, List.of()), oneIn(3) ? "" : order);
          case 5 ->
              "DELETE %s FROM %<s JOIN %s ON %s"
                  .formatted(name, queries.reference(joined), queries.condition(own, joined));
          default ->
              "UPDATE %s SET %s WHERE %s%s"
                  .formatted(name, assignment, queries.condition(own, List.of()), order);
        });
    if (steps.get(steps.size() - 1).sql().startsWith("DELETE")) {
      add(table, "INSERT IGNORE INTO " + name + " VALUES " + rows(table, 2));
    }
  }

  /** Avoids zero dates, which NULL can become, and a choice among strings that differ in case. */
  private static String storable(String kind, String value) {
    return switch (kind) {
      case "T", "M" -> "coalesce(" + value + ", DATE '2024-01-01')";
      case "S" -> "lower(" + value + ")";
      default -> value;
    };
  }

  private void add(Table table, String write) {
    steps.add(new Step(write, "SELECT * FROM " + table.name()));
  }

  private <T> T any(List<T> choices) {
    return ExpressionGrammar.any(choices, random);
  }

  private boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }
}

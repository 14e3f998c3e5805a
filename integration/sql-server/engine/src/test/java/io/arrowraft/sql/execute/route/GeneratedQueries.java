package io.arrowraft.sql.execute.route;

import static io.arrowraft.sql.execute.route.GeneratedTables.pick;

import io.arrowraft.sql.execute.route.GeneratedTables.Kind;
import io.arrowraft.sql.execute.route.GeneratedTables.Table;
import io.arrowraft.sql.execute.route.GeneratedTables.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Random queries whose result SQL defines completely, apart from the order of unsorted rows. */
final class GeneratedQueries {
  private static final List<String> JOINS =
      List.of(
          "JOIN",
          "JOIN",
          "LEFT JOIN",
          "RIGHT JOIN",
          "FULL JOIN",
          "LEFT SEMI JOIN",
          "LEFT ANTI JOIN");
  private static final List<String> SET_OPERATIONS =
      List.of("UNION", "UNION ALL", "INTERSECT", "INTERSECT ALL", "EXCEPT", "EXCEPT ALL");

  /** A query, whose columns are named {@code v0}, {@code v1} and so on. */
  record Query(String sql, List<Kind> kinds, boolean ordered) {}

  /** The content of a FROM clause. */
  private record Source(String sql, List<Value> columns) {}

  private final Random random;
  private final List<Table> tables;
  private int aliases;

  GeneratedQueries(Random random, List<Table> tables) {
    this.random = random;
    this.tables = tables;
  }

  Query next() {
    aliases = 0;
    if (random.nextInt(8) > 0) {
      return query(2);
    }
    Query shared = query(1);
    Query main = select(join(named("w", shared.kinds()), named("w", shared.kinds())));
    return new Query("WITH w AS (" + shared.sql() + ") " + main.sql(), main.kinds(), false);
  }

  private Query query(int depth) {
    Query query =
        switch (random.nextInt(8)) {
          case 0 -> setOperation(depth);
          case 1 -> window();
          default -> select(source(depth));
        };
    return random.nextInt(3) == 0 ? sorted(query) : query;
  }

  /** Sorts by all columns, so that rows that tie are equal. */
  private Query sorted(Query query) {
    String keys =
        IntStream.range(0, query.kinds().size())
            .mapToObj(
                i ->
                    "v"
                        + i
                        + pick(
                            random, List.of("", "", " DESC", " NULLS LAST", " DESC NULLS FIRST")))
            .collect(Collectors.joining(", "));
    String limit = pick(random, List.of("", " LIMIT 1", " LIMIT 7", " LIMIT 5 OFFSET 3"));
    return new Query(query.sql() + " ORDER BY " + keys + limit, query.kinds(), true);
  }

  private Query select(Source source) {
    GeneratedExpressions values = over(source);
    List<Value> columns = new ArrayList<>();
    if (random.nextBoolean()) {
      Stream.generate(() -> values.any(2)).limit(1 + random.nextInt(3)).forEach(columns::add);
      return select(random.nextInt(5) == 0 ? "DISTINCT " : "", columns, source, "");
    }
    Stream.generate(() -> pick(random, source.columns()))
        .limit(random.nextInt(3))
        .distinct()
        .forEach(columns::add);
    String keys = columns.stream().map(Value::sql).collect(Collectors.joining(", "));
    Stream.generate(values::aggregate).limit(1 + random.nextInt(3)).forEach(columns::add);
    String grouping =
        keys.isEmpty()
            ? ""
            : " GROUP BY "
                + keys
                + pick(random, List.of("", "", "", " HAVING count(*) > 1", " WITH ROLLUP"));
    return select("", columns, source, grouping);
  }

  private Query select(String quantifier, List<Value> columns, Source source, String rest) {
    String list =
        IntStream.range(0, columns.size())
            .mapToObj(i -> columns.get(i).sql() + " AS v" + i)
            .collect(Collectors.joining(", "));
    String where =
        switch (random.nextInt(6)) {
          case 0, 1 -> "";
          case 2 -> " WHERE " + subquery(source);
          default -> " WHERE " + over(source).condition();
        };
    return new Query(
        "SELECT " + quantifier + list + " FROM " + source.sql() + where + rest,
        columns.stream().map(Value::kind).toList(),
        false);
  }

  private String subquery(Source outer) {
    Source inner = table();
    Kind kind = over(outer).kind();
    String left = over(outer).column(kind);
    String right = over(inner).column(kind);
    String rows = " FROM " + inner.sql() + " WHERE " + over(inner).condition();
    String correlated = rows + " AND " + equality(outer, inner);
    String condition =
        switch (random.nextInt(6)) {
          case 0 -> "EXISTS (SELECT 1" + correlated + ")";
          case 1 -> left + " IN (SELECT " + right + rows + ")";
          case 2 -> left + " IN (SELECT " + right + correlated + ")";
          case 3 -> left + " <= (SELECT max(" + right + ")" + rows + ")";
          case 4 -> left + " > (SELECT min(" + right + ")" + correlated + ")";
          default -> "(SELECT count(*)" + correlated + ") < 2";
        };
    return pick(random, List.of("%s", "%s", "NOT (%s)", "(%s) OR %s"))
        .formatted(condition, over(outer).condition());
  }

  private Query setOperation(int depth) {
    Query left = select(source(depth - 1));
    Source source = table();
    List<Value> columns =
        left.kinds().stream().map(kind -> new Value(over(source).of(kind, 1), kind)).toList();
    return new Query(
        "(%s) %s (%s)"
            .formatted(
                left.sql(), pick(random, SET_OPERATIONS), select("", columns, source, "").sql()),
        left.kinds(),
        false);
  }

  private Query window() {
    Source source = table();
    GeneratedExpressions values = over(source);
    String id = source.columns().get(0).sql();
    Kind kind = values.kind();
    String function =
        pick(
            random,
            List.of(
                "LONG row_number() OVER (%s ORDER BY <T>, %s)",
                "LONG rank() OVER (%s ORDER BY <T> DESC)",
                "LONG dense_rank() OVER (%s ORDER BY <T>)",
                "LONG ntile(3) OVER (%s ORDER BY %s)",
                "LONG count(<T>) OVER (%s ORDER BY <INT> RANGE BETWEEN 2 PRECEDING AND 1 FOLLOWING)",
                "T lag(<T>, 2) OVER (%s ORDER BY %s)",
                "T last_value(<T>) OVER (%s ORDER BY %s DESC)",
                "T max(<T>) OVER (%s ORDER BY %s ROWS BETWEEN 1 FOLLOWING AND 3 FOLLOWING)",
                "INT sum(<INT>) OVER (%s ORDER BY <T>)",
                "DECIMAL avg(<DECIMAL>) OVER (%s)"));
    String partition = random.nextBoolean() ? "" : "PARTITION BY " + values.column(values.kind());
    String[] parts = function.formatted(partition, id).split(" ", 2);
    Value result =
        new Value(
            values.expand(parts[1], kind, -1),
            parts[0].equals("T") ? kind : Kind.valueOf(parts[0]));
    return select("", List.of(source.columns().get(0), result), source, "");
  }

  private Source source(int depth) {
    int choice = depth <= 0 ? 0 : random.nextInt(8);
    if (choice < 4) {
      return table();
    }
    if (choice < 7) {
      return join(source(depth - 1), random.nextInt(4) == 0 ? derived(0) : table());
    }
    return derived(depth - 1);
  }

  private Source derived(int depth) {
    Query inner = query(depth);
    return named("(" + inner.sql() + ")", inner.kinds());
  }

  private Source join(Source left, Source right) {
    String type = pick(random, JOINS);
    List<Value> both = Stream.concat(left.columns().stream(), right.columns().stream()).toList();
    String other = new GeneratedExpressions(random, both).condition();
    String on =
        pick(random, List.of("%s", "%s", "%s", "%s AND %s", "%s AND %s", "%s OR %s"))
            .formatted(equality(left, right), other);
    return new Source(
        "%s %s %s ON %s".formatted(left.sql(), type, right.sql(), on),
        type.contains("SEMI") || type.contains("ANTI") ? left.columns() : both);
  }

  private String equality(Source left, Source right) {
    Kind kind = over(left).kind();
    return over(left).column(kind)
        + (random.nextInt(8) == 0 ? " <=> " : " = ")
        + over(right).column(kind);
  }

  private Source table() {
    // The last table is empty, and would make most results empty.
    Table table =
        tables.get(random.nextInt(random.nextInt(4) == 0 ? tables.size() : tables.size() - 1));
    String alias = "a" + aliases++;
    return new Source(
        table.name() + " " + alias,
        table.columns().stream()
            .map(column -> new Value(alias + "." + column.sql(), column.kind()))
            .toList());
  }

  private Source named(String relation, List<Kind> kinds) {
    String alias = "a" + aliases++;
    return new Source(
        relation + " " + alias,
        IntStream.range(0, kinds.size())
            .mapToObj(i -> new Value(alias + ".v" + i, kinds.get(i)))
            .toList());
  }

  private GeneratedExpressions over(Source source) {
    return new GeneratedExpressions(random, source.columns());
  }
}

package io.arrowraft.sql.expression.mysql;

import static java.util.stream.Collectors.joining;

import io.arrowraft.sql.expression.mysql.ExpressionGrammar.Scope;
import io.arrowraft.sql.expression.mysql.ExpressionGrammar.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates the queries of one statement. Their results do not depend on the plan: a limit, and a
 * window function that counts rows, sorts by all columns.
 */
final class GeneratedMySqlQueries {
  /** A stored table or a {@code WITH} query. The name of a column starts with its kind. */
  record Table(String name, List<Value> columns) {
    String kinds() {
      return columns.stream().map(Value::kind).collect(joining());
    }

    String names() {
      return columns.stream().map(Value::sql).collect(joining(", "));
    }

    List<Value> qualified(String alias) {
      return columns.stream()
          .map(each -> new Value(alias + "." + each.sql(), each.kind()))
          .toList();
    }
  }

  private final Random random;
  private final ExpressionGrammar expressions;
  private final List<Table> tables;
  private int referencesLeft;
  private int names;

  /**
   * @param references the approximate limit on references to tables, which limits the running time
   */
  GeneratedMySqlQueries(
      Random random, ExpressionGrammar expressions, List<Table> tables, int references) {
    this.random = random;
    this.expressions = expressions;
    this.tables = new ArrayList<>(tables);
    this.referencesLeft = references;
  }

  /** Returns a whole query. */
  String query() {
    String with = referencesLeft > 1 && oneIn(8) ? with() : "";
    return with + query(oneIn(3) ? kinds() + kinds() + kinds() : kinds(), List.of(), true);
  }

  private String with() {
    boolean recursive = oneIn(4);
    Table table = table("w", recursive ? "I" + kinds() : kinds());
    String query =
        recursive
            ? expressions
                .expand(
                    "SELECT 1, v.* FROM (%s LIMIT 2) v UNION[| ALL] SELECT i0 + 1%s FROM w WHERE i0 < 3")
                .formatted(
                    sorted(table.kinds().substring(1), List.of(), false),
                    table.names().substring(2))
            : query(table.kinds(), List.of(), false);
    tables.addAll(List.of(table, table));
    return "WITH %sw (%s) AS (%s) ".formatted(recursive ? "RECURSIVE " : "", table.names(), query);
  }

  static Table table(String name, String kinds) {
    return new Table(
        name,
        IntStream.range(0, kinds.length())
            .mapToObj(
                i ->
                    new Value(
                        Character.toLowerCase(kinds.charAt(i)) + "" + i, "" + kinds.charAt(i)))
            .toList());
  }

  private String kinds() {
    return Stream.generate(() -> any(any(tables).columns()).kind())
        .limit(1 + random.nextInt(3))
        .collect(joining());
  }

  private String query(String kinds, List<Value> outer, boolean isResult) {
    if (referencesLeft > 1 && oneIn(7)) {
      // MySQL 8.4 returns wrong rows for EXCEPT and INTERSECT in a subquery that runs repeatedly.
      String operator = isResult ? "[UNION|UNION|EXCEPT|INTERSECT]" : "UNION";
      return block(kinds, outer, isResult, false)
          + expressions.expand(" " + operator + "[| ALL] ")
          + block(kinds, outer, isResult, false)
          + (oneIn(4) ? order(kinds) + limit() : "");
    }
    return oneIn(isResult ? 3 : 6)
        ? sorted(kinds, outer, isResult) + (isResult && oneIn(2) ? "" : limit())
        : block(kinds, outer, isResult, false);
  }

  /** Returns a query whose rows have a total order. */
  private String sorted(String kinds, List<Value> outer, boolean isResult) {
    return block(kinds, outer, isResult, false) + order(kinds);
  }

  private String order(String kinds) {
    return " ORDER BY " + keys(IntStream.rangeClosed(1, kinds.length()).mapToObj(i -> "" + i));
  }

  private String keys(Stream<String> all) {
    List<String> keys = new ArrayList<>(all.map(key -> key + (oneIn(3) ? " DESC" : "")).toList());
    Collections.shuffle(keys, random);
    return String.join(", ", keys);
  }

  private String limit() {
    return expressions.expand(" LIMIT [1|1|2|3|5|0|1, 2|2, 1]");
  }

  /** Returns a scope in which subqueries see only some of the values. */
  private Scope scope(List<Value> values, List<Value> exported) {
    return new Scope(
        values, referencesLeft <= 0 ? null : (kinds, scalar) -> subquery(kinds, scalar, exported));
  }

  private String subquery(String kinds, boolean scalar, List<Value> exported) {
    List<Value> outer = oneIn(5) ? List.of() : exported;
    if (referencesLeft <= 0) {
      return table("", kinds).columns().stream()
          .map(each -> value(each.kind(), new Scope(outer, null)))
          .collect(joining(", ", "SELECT ", ""));
    } else if (scalar) {
      return oneIn(3) ? sorted(kinds, outer, false) + " LIMIT 1" : block(kinds, outer, false, true);
    }
    // MySQL rejects a limit, and some windows, in the subquery of IN, ANY or ALL. They need a
    // derived table, for which MySQL 8.4 returns wrong rows if it refers to an outer query.
    String query = query(kinds, outer, false);
    if (!query.matches(".* (LIMIT [\\d, ]+|OVER .*)")) {
      return query;
    }
    return "SELECT * FROM (" + query(kinds, List.of(), false) + ") x" + names++;
  }

  private String block(String kinds, List<Value> outer, boolean isResult, boolean oneRow) {
    return new Block(outer, oneRow).sql(kinds, isResult);
  }

  /** One query block. */
  private final class Block {
    private final List<Value> own = new ArrayList<>();
    private final List<Value> aliases = new ArrayList<>();
    private final List<String> groups = new ArrayList<>();
    private final List<Value> outer;
    private final List<Value> keys;
    private final String rows;
    private final boolean oneRow;
    private final boolean grouped;
    private boolean hasWindow;

    Block(List<Value> outer, boolean oneRow) {
      this.outer = outer;
      this.oneRow = oneRow;
      String from = from(own, outer, false);
      rows =
          " FROM "
              + from
              + (oneIn(from.contains(" JOIN ") ? 2 : 4) ? "" : " WHERE " + condition(own, outer));
      grouped = oneRow || oneIn(4);
      int count = grouped && !oneRow ? random.nextInt(3) : 0;
      keys = Stream.generate(() -> any(own)).limit(count).distinct().toList();
      keys.forEach(key -> groups.add(key.sql()));
    }

    String sql(String kinds, boolean isResult) {
      StringJoiner items = new StringJoiner(", ", "", rows);
      for (int i = 0; i < kinds.length(); i++) {
        String kind = kinds.substring(i, i + 1);
        boolean isKey = !keys.isEmpty() && !hasWindow && oneIn(5);
        // An alias may have the name of a column, except in GROUP BY, where the column would hide
        // it.
        Value alias = new Value((isKey ? "g" : kind.toLowerCase(Locale.ROOT)) + names++, kind);
        String item = isKey ? value(kind, new Scope(own, null)) : item(kind, i == 0);
        if (isKey) {
          groups.add(oneIn(2) ? "" + (i + 1) : alias.sql());
        }
        if (!item.contains(" OVER ")) {
          aliases.add(alias);
        }
        // Any of the strings that differ only in case can represent them.
        items.add(
            (isResult && kind.equals("S") ? "lower(" + item + ")" : item) + " AS " + alias.sql());
      }
      // MySQL 8.4 loses rows if DISTINCT follows both groups and a window.
      boolean distinct = oneIn(8) && !(grouped && hasWindow);
      return (distinct ? "SELECT DISTINCT " : "SELECT ")
          + items
          + (groups.isEmpty() ? "" : " GROUP BY " + String.join(", ", groups))
          + having();
    }

    private String item(String kind, boolean isFirst) {
      // Rows that tie in the orders of two windows could be paired in several ways.
      if (!hasWindow
          && !kind.equals("E")
          && (!grouped || !keys.isEmpty())
          && groups.size() == keys.size()
          && oneIn(8)) {
        hasWindow = true;
        return window(kind, grouped ? keys : own);
      } else if (!grouped) {
        return value(kind, scope(concat(own, own, outer), concat(own, outer)));
      }
      List<Value> result = List.of(aggregate(kind, own));
      if (oneIn(2)) {
        return result.get(0).sql();
      }
      String value = value(kind, scope(concat(keys, result, result, outer), concat(keys, outer)));
      // Without keys, only an aggregate makes the block return one row.
      return isFirst && keys.isEmpty()
          ? "coalesce(" + result.get(0).sql() + ", " + value + ")"
          : value;
    }

    private String having() {
      if (!oneIn(grouped && !oneRow ? 3 : 15)) {
        return "";
      }
      List<Value> values =
          concat(keys, aliases, grouped ? List.of(aggregate("I", own)) : List.of());
      return " HAVING (" + expressions.expand("{B}", scope(values, keys), 2) + ")";
    }
  }

  private String value(String kind, Scope scope) {
    return expressions.expand("{" + kind + "}", scope, random.nextInt(3));
  }

  private Value aggregate(String kind, List<Value> own) {
    String operand = expressions.expand("{." + kind + "}", new Scope(own, null), 0);
    if (kind.equals("E")) {
      // In MySQL, the plan determines whether MIN compares the numbers or the strings of an ENUM.
      return new Value("min(concat(" + operand + "))", kind);
    }
    return new Value(
        kind.equals("S") && oneIn(3)
            ? "group_concat(%s%s ORDER BY %<s)".formatted(oneIn(3) ? "DISTINCT " : "", operand)
            : expressions.expand("{&" + kind + "}", new Scope(own, null), 2 + random.nextInt(2)),
        kind);
  }

  private String window(String kind, List<Value> values) {
    Scope scope = new Scope(values, null);
    String partition = oneIn(2) ? "" : "PARTITION BY " + any(values).sql() + " ";
    String order = "ORDER BY " + keys(Stream.of(any(values).sql()));
    String call;
    if (values.size() < 8 && oneIn(2)) {
      call = expressions.expand("{^" + kind + "}", scope, 1);
      order = "ORDER BY " + keys(values.stream().map(Value::sql)) + expressions.expand(" {frame}");
    } else {
      call =
          expressions.expand(
              kind.equals("I") ? "[rank()|dense_rank()|{+I}]" : "{+" + kind + "}", scope, 2);
      order = oneIn(3) ? "" : order;
    }
    String over = " OVER (" + partition + order + ")";
    return call.startsWith("round(") ? call.replace(", 4)", over + ", 4)") : call + over;
  }

  /** Returns a condition in parentheses. It often equates columns, as joins do. */
  String condition(List<Value> own, List<Value> other) {
    Scope scope = scope(concat(own, own, other), concat(own, other));
    if (other.isEmpty() || oneIn(3)) {
      return "(" + expressions.expand("{B}", scope, 1 + random.nextInt(3)) + ")";
    }
    Value column = any(own);
    return "("
        + column.sql()
        + expressions.expand(" [=|=|{op}] {." + column.kind() + "}", new Scope(other, null), 0)
        + expressions.expand("[||| AND {B}| AND {B}| OR {B}]", scope, 2)
        + ")";
  }

  private String from(List<Value> own, List<Value> outer, boolean isJoin) {
    StringBuilder from = new StringBuilder(reference(own));
    for (boolean needed = isJoin;
        needed || (referencesLeft > 0 && own.size() < 12 && oneIn(2));
        needed = false) {
      List<Value> right = new ArrayList<>();
      if (oneIn(8)) {
        from.insert(0, "(").append(", ").append(reference(right)).append(")");
      } else if (oneIn(20)) {
        from.append(oneIn(2) ? " JOIN" : " LEFT JOIN")
            .append(" LATERAL ")
            .append(derived(kinds(), right, own))
            .append(" ON TRUE");
      } else {
        from.append(expressions.expand(" [|LEFT |LEFT |RIGHT ]JOIN "))
            .append(
                referencesLeft > 1 && oneIn(4)
                    ? "(" + from(right, outer, true) + ")"
                    : reference(right))
            .append(" ON ")
            .append(condition(right, oneIn(4) ? concat(own, outer) : own));
      }
      own.addAll(right);
    }
    return from.toString();
  }

  /** Returns a table with an alias, and adds its columns to {@code own}. */
  String reference(List<Value> own) {
    if (referencesLeft > 1 && oneIn(6)) {
      return derived(kinds(), own, List.of());
    }
    referencesLeft--;
    Table table = any(tables);
    String alias = "x" + names++;
    own.addAll(table.qualified(alias));
    return table.name() + " " + alias;
  }

  String derived(String kinds, List<Value> own, List<Value> outer) {
    referencesLeft--;
    Table table = table("x" + names++, kinds);
    String query = query(table.kinds(), outer, false);
    own.addAll(table.qualified(table.name()));
    return "(%s) %s (%s)".formatted(query, table.name(), table.names());
  }

  @SafeVarargs
  private static List<Value> concat(List<Value>... parts) {
    List<Value> all = new ArrayList<>();
    for (List<Value> part : parts) {
      all.addAll(part);
    }
    return all;
  }

  private <T> T any(List<T> choices) {
    return ExpressionGrammar.any(choices, random);
  }

  private boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }
}

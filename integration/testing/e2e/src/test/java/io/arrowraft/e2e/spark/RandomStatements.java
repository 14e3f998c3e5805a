package io.arrowraft.e2e.spark;

import io.arrowraft.e2e.spark.ModelTable.Outcome;
import io.arrowraft.e2e.spark.RandomTerms.Scope;
import io.arrowraft.e2e.spark.RandomTerms.Term;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Generates statements that write to a table, each with its outcome in the reference model. */
final class RandomStatements {
  private static final List<String> TARGET = List.of("t");
  private static final List<String> SOURCE = List.of("s");
  private static final List<String> BOTH = List.of("t", "s");

  /**
   * A statement.
   *
   * @param queries the queries in the statement that can run on their own
   * @param repeatsRows whether the statement upserts identical rows, which must reach one task
   */
  record Statement(String sql, Outcome outcome, List<String> queries, boolean repeatsRows) {
    Statement(String sql, Outcome outcome) {
      this(sql, outcome, List.of(), false);
    }
  }

  /** A write of another client, which removes a row, adds one, or replaces one. */
  record ClientWrite(
      Optional<List<Integer>> removed, Optional<List<Integer>> added, ModelTable table) {}

  /** A query and its result. */
  private record Source(String sql, List<List<Integer>> rows) {}

  /**
   * A WHEN clause of a MERGE.
   *
   * @param newRow empty for DELETE
   */
  private record Clause(Optional<Term<Boolean>> condition, Optional<Term<List<Integer>>> newRow) {
    String sql(String when) {
      return " WHEN "
          + when
          + condition.map(term -> " AND " + term.sql()).orElse("")
          + " THEN "
          + newRow.map(Term::sql).orElse("DELETE");
    }
  }

  private final RandomGenerator random;
  private final RandomTerms terms;
  private final ModelTable table;
  private final Scope before;
  private final List<String> queries = new ArrayList<>();

  private RandomStatements(RandomGenerator random, ModelTable table) {
    this.random = random;
    this.terms = new RandomTerms(random);
    this.table = table;
    this.before = new Scope(table.rows(), Map.of());
  }

  /** Returns the next statement. Most statements that fail or change nothing are discarded. */
  static Statement next(RandomGenerator random, ModelTable table) {
    RandomStatements statements = new RandomStatements(random, table);
    int kind = table.rows().size() < 4 ? 0 : random.nextInt(12);
    while (true) {
      statements.queries.clear();
      Statement statement = statements.ofKind(kind);
      if (!statement.outcome().table().equals(table) || random.nextInt(20) == 0) {
        return new Statement(
            statement.sql(), statement.outcome(), statements.queries, statement.repeatsRows());
      }
    }
  }

  /** Returns a valid write of the Java client, which cannot remove rows without a primary key. */
  static ClientWrite nextOfClient(RandomGenerator random, ModelTable table) {
    RandomStatements statements = new RandomStatements(random, table);
    while (true) {
      List<List<Integer>> rows = new ArrayList<>(table.rows());
      Optional<List<Integer>> removed =
          table.key().isEmpty() || rows.isEmpty() || random.nextInt(3) == 0
              ? Optional.empty()
              : Optional.of(rows.remove(random.nextInt(rows.size())));
      Optional<List<Integer>> added =
          removed.isPresent() && random.nextBoolean()
              ? Optional.empty()
              : Optional.of(statements.values().rows().get(0));
      added.ifPresent(rows::add);
      Outcome outcome = table.with(rows);
      if (outcome.errors().isEmpty()) {
        return new ClientWrite(removed, added, outcome.table());
      }
    }
  }

  private Statement ofKind(int kind) {
    return switch (kind) {
      case 0 -> insert();
      case 1 ->
          table.key().isEmpty() ? insert() : random.nextBoolean() ? upsert() : partialUpsert();
      case 2 -> overwrite();
      case 3 -> random.nextBoolean() ? replaceWhere() : checkedReplaceWhere();
      case 4, 5 -> delete();
      case 6, 7, 8 -> update();
      default -> merge();
    };
  }

  private Source values() {
    List<Term<List<Integer>>> rows =
        Stream.generate(() -> row(List.of(terms.literal(), terms.literal(), terms.literal())))
            .limit(random.nextInt(1, 7))
            .toList();
    return new Source(
        rows.stream()
            .map(row -> "(" + row.sql() + ")")
            .collect(Collectors.joining(", ", "SELECT * FROM VALUES ", " AS r(id, u, v)")),
        rows.stream().map(row -> row.in(before)).toList());
  }

  private Source source() {
    if (random.nextBoolean() || table.rows().size() > 2 * RandomTerms.VALUES) {
      return values();
    }
    List<String> alias = List.of("a");
    List<Term<Integer>> columns =
        IntStream.range(0, 3)
            .mapToObj(
                i -> random.nextBoolean() ? RandomTerms.column("a", i) : terms.value(alias, true))
            .toList();
    Term<Boolean> filter = terms.condition(alias, true);
    String query =
        "SELECT %s AS id, %s AS u, %s AS v FROM $t a WHERE %s"
            .formatted(
                columns.get(0).sql(), columns.get(1).sql(), columns.get(2).sql(), filter.sql());
    queries.add(query);
    return new Source(
        query,
        table.rows().stream()
            .map(row -> before.with("a", row))
            .filter(filter::holds)
            .map(row(columns)::in)
            .toList());
  }

  private static Term<List<Integer>> row(List<Term<Integer>> values) {
    return new Term<>(
        values.stream().map(Term::sql).collect(Collectors.joining(", ")),
        scope -> values.stream().map(value -> value.in(scope)).toList());
  }

  private Outcome adding(Stream<List<Integer>> kept, Source source) {
    return table.with(Stream.concat(kept, source.rows().stream()).toList());
  }

  private Statement insert() {
    Source source = source();
    return new Statement("INSERT INTO $t " + source.sql(), adding(table.rows().stream(), source));
  }

  private Statement upsert() {
    Source source = source();
    Set<List<Integer>> keys = new HashSet<>();
    source.rows().forEach(row -> keys.add(table.keyOf(row)));
    Source distinct = new Source(source.sql(), source.rows().stream().distinct().toList());
    return new Statement(
        "INSERT INTO $t WITH (upsert = true) " + source.sql(),
        adding(table.rows().stream().filter(row -> !keys.contains(table.keyOf(row))), distinct),
        List.of(),
        distinct.rows().size() < source.rows().size());
  }

  /** Upserts all columns except {@code u}, which is never part of the key. */
  private Statement partialUpsert() {
    Source source = source();
    Map<List<Integer>, Integer> stored = new HashMap<>();
    table.rows().forEach(row -> stored.put(table.keyOf(row), row.get(1)));
    List<List<Integer>> rows =
        source.rows().stream()
            .map(row -> Arrays.asList(row.get(0), stored.get(table.keyOf(row)), row.get(2)))
            .distinct()
            .toList();
    Set<List<Integer>> keys = rows.stream().map(table::keyOf).collect(Collectors.toSet());
    String sql = "SELECT v, id FROM (" + source.sql() + ")";
    return new Statement(
        "INSERT INTO $t WITH (upsert = true) BY NAME " + sql,
        adding(
            table.rows().stream().filter(row -> !keys.contains(table.keyOf(row))),
            new Source(sql, rows)),
        List.of(),
        rows.size() < source.rows().size());
  }

  private Statement checkedReplaceWhere() {
    Term<Boolean> filter = terms.condition(TARGET, false);
    Source source = source();
    List<List<Integer>> rows = Stream.concat(rowsWithout(filter), source.rows().stream()).toList();
    return new Statement(
        "INSERT OVERWRITE $t WITH (replaceWhere = \"%s\") %s"
            .formatted(filter.sql().replace("t.", ""), source.sql()),
        source.rows().stream().allMatch(row -> filter.holds(before.with("t", row)))
            ? table.with(rows)
            : table.with(rows, "TIKV_INVALID_REQUEST"));
  }

  private Statement overwrite() {
    Source source = source();
    return new Statement(
        "INSERT OVERWRITE $t WITH (import = %b) %s".formatted(random.nextBoolean(), source.sql()),
        adding(Stream.empty(), source));
  }

  private Statement replaceWhere() {
    Term<Boolean> filter = terms.condition(TARGET, false);
    Source source = source();
    return new Statement(
        "INSERT INTO $t REPLACE WHERE " + filter.sql().replace("t.", "") + " " + source.sql(),
        adding(rowsWithout(filter), source));
  }

  private Stream<List<Integer>> rowsWithout(Term<Boolean> filter) {
    return table.rows().stream().filter(row -> !filter.holds(before.with("t", row)));
  }

  private Statement delete() {
    if (random.nextInt(10) == 0) {
      return new Statement("DELETE FROM $t", table.with(List.of()));
    }
    Term<Boolean> filter = terms.condition(TARGET, true);
    return new Statement(
        "DELETE FROM $t t WHERE " + filter.sql(), table.with(rowsWithout(filter).toList()));
  }

  private Statement update() {
    Term<List<Integer>> set = assignments(TARGET);
    Term<Boolean> filter = terms.condition(TARGET, true);
    return new Statement(
        "UPDATE $t t " + set.sql() + " WHERE " + filter.sql(),
        table.with(
            table.rows().stream()
                .map(
                    row ->
                        filter.holds(before.with("t", row)) ? set.in(before.with("t", row)) : row)
                .toList()));
  }

  /** A SET clause for at least one column of {@code t}; evaluates to the whole new row. */
  private Term<List<Integer>> assignments(List<String> aliases) {
    int assigned = random.nextInt(1, 8);
    List<Term<Integer>> values = new ArrayList<>();
    List<String> sql = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      boolean isAssigned = (assigned >> i & 1) == 1;
      values.add(isAssigned ? terms.value(aliases, true) : RandomTerms.column("t", i));
      if (isAssigned) {
        sql.add(ModelTable.COLUMNS.get(i) + " = " + values.get(i).sql());
      }
    }
    return new Term<>("SET " + String.join(", ", sql), row(values).evaluation());
  }

  private Statement merge() {
    Source source = source();
    Term<Boolean> on = mergeCondition();
    int kinds = random.nextInt(1, 8);
    List<Clause> matched = clauses((kinds & 1) != 0, BOTH);
    List<Clause> notMatched = clauses((kinds & 2) != 0, SOURCE);
    List<Clause> bySource = clauses((kinds & 4) != 0, TARGET);
    StringBuilder sql =
        new StringBuilder("MERGE INTO $t t USING (" + source.sql() + ") s ON " + on.sql());
    matched.forEach(clause -> sql.append(clause.sql("MATCHED")));
    notMatched.forEach(clause -> sql.append(clause.sql("NOT MATCHED")));
    bySource.forEach(clause -> sql.append(clause.sql("NOT MATCHED BY SOURCE")));

    boolean allowsSeveralMatches =
        matched.isEmpty()
            || matched.equals(List.of(new Clause(Optional.empty(), Optional.empty())));
    List<List<Integer>> after = new ArrayList<>();
    for (List<Integer> row : table.rows()) {
      Scope target = before.with("t", row);
      List<Scope> matches =
          source.rows().stream().map(each -> target.with("s", each)).filter(on::holds).toList();
      if (matches.size() > 1 && !allowsSeveralMatches) {
        // Spark may meet a constraint violation in another row first.
        return new Statement(
            sql.toString(),
            table.with(
                List.of(),
                "MERGE_CARDINALITY_VIOLATION",
                "TIKV_KEY_EXISTS",
                "NOT_NULL_ASSERT_VIOLATION"));
      }
      (matches.isEmpty()
              ? apply(bySource, target, Optional.of(row))
              : apply(matched, matches.get(0), Optional.of(row)))
          .ifPresent(after::add);
    }
    for (List<Integer> row : source.rows()) {
      Scope scope = before.with("s", row);
      if (table.rows().stream().noneMatch(each -> on.holds(scope.with("t", each)))) {
        apply(notMatched, scope, Optional.empty()).ifPresent(after::add);
      }
    }
    return new Statement(sql.toString(), table.with(after));
  }

  /** Returns the row that the first applicable clause produces. */
  private static Optional<List<Integer>> apply(
      List<Clause> clauses, Scope scope, Optional<List<Integer>> otherwise) {
    for (Clause clause : clauses) {
      if (clause.condition().map(term -> term.holds(scope)).orElse(true)) {
        return clause.newRow().map(row -> row.in(scope));
      }
    }
    return otherwise;
  }

  private Term<Boolean> mergeCondition() {
    Term<Boolean> sameId =
        RandomTerms.equal(RandomTerms.column("t", 0), RandomTerms.column("s", 0));
    return switch (random.nextInt(6)) {
      case 0 -> RandomTerms.and(sameId, terms.condition(BOTH, false));
      case 1 -> RandomTerms.nullSafeEqual(terms.column(TARGET), terms.column(SOURCE));
      case 2 -> terms.comparison(terms.column(TARGET), terms.column(SOURCE));
      default -> sameId;
    };
  }

  /**
   * Generates one or two WHEN clauses of one kind for a MERGE, or none if {@code present} is false.
   * Their conditions have no subqueries, which Spark does not allow there.
   */
  private List<Clause> clauses(boolean present, List<String> aliases) {
    List<Clause> clauses = new ArrayList<>();
    for (int left = present ? random.nextInt(1, 3) : 0; left > 0; left--) {
      clauses.add(
          new Clause(
              left > 1 || random.nextBoolean()
                  ? Optional.of(terms.condition(aliases, false))
                  : Optional.empty(),
              action(aliases)));
    }
    return clauses;
  }

  private Optional<Term<List<Integer>>> action(List<String> aliases) {
    boolean inserts = aliases.equals(SOURCE);
    if (!inserts && random.nextInt(3) == 0) {
      return Optional.empty();
    }
    if (aliases.contains("s") && random.nextInt(3) == 0) {
      return Optional.of(
          new Term<>(inserts ? "INSERT *" : "UPDATE SET *", scope -> scope.rows().get("s")));
    }
    Term<List<Integer>> row =
        inserts
            ? row(Stream.generate(() -> terms.value(SOURCE, true)).limit(3).toList())
            : assignments(aliases);
    return Optional.of(
        new Term<>(
            (inserts ? "INSERT (id, u, v) VALUES (%s)" : "UPDATE %s").formatted(row.sql()),
            row.evaluation()));
  }
}

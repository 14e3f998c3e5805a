package io.arrowraft.e2e.spark;

import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Reference model of a table with MySQL's types, and a generator of Spark statements for it.
 * Conditions see the values of {@link JdbcMapping}, but the model has the stored values, so it
 * detects a statement that changes a value without assigning it.
 *
 * <p>The primary key consists of one of MySQL's columns and {@code part}. Several keys are equal in
 * Spark, such as (1, 0) and (2, 0) for a {@code TINYINT(1)}.
 */
final class MySqlStatementModel {
  private static final int INITIAL_ROWS = 40;

  /** The condition {@code column <=> literal}. */
  private record Match(String column, String literal) implements Predicate<Row> {
    @Override
    public boolean test(Row row) {
      return JdbcMapping.read(row.get(column)).equals(literal);
    }

    String sql() {
      return column + (literal.equals(JdbcMapping.NULL) ? " IS " : " = ") + literal;
    }
  }

  private final RandomGenerator random;
  private final MySqlTestColumn key;
  private final List<MySqlTestColumn> others;
  private final List<Row> rows = new ArrayList<>();
  private int nextId;

  MySqlStatementModel(RandomGenerator random, MySqlTestColumn key) {
    this.random = random;
    this.key = key;
    this.others = MySqlTestColumn.ALL.stream().filter(column -> column != key).toList();
    // The collation does not allow all strings in one part.
    int rowsPerPart = key == MySqlTestColumn.NAME ? 1 : key.samples().size();
    for (int i = 0; i < INITIAL_ROWS; i++) {
      rows.add(randomRow().with("part", i / rowsPerPart).with(key.columnName(), key.sample(i)));
    }
  }

  TableDefinition definition(String name) {
    var table =
        TableDefinition.named(name)
            .required("id", DataType.INTEGER)
            .required("part", DataType.INTEGER);
    MySqlTestColumn.addAll(table).primaryKey(key.columnName(), "part");
    MySqlTestColumn.INDEXABLE.forEach(
        column -> table.index("by_" + column.columnName(), column.columnName()));
    return MySqlTestColumn.declare(table);
  }

  List<Row> rows() {
    return List.copyOf(rows);
  }

  /**
   * Returns a statement on {@code $t}, and applies it to the model. Steps cycle through the kinds.
   */
  String next(int step) {
    return switch (step % 6) {
      case 0 -> update();
      case 1 -> merge();
      case 2 -> updateKey();
      case 3 -> delete();
      case 4 -> "INSERT INTO $t VALUES " + insertRow();
      default -> partialUpsert();
    };
  }

  private String update() {
    Match match = match();
    return "UPDATE $t SET %s WHERE %s".formatted(assign(match), match.sql());
  }

  private String updateKey() {
    Match match = match();
    rows.replaceAll(row -> match.test(row) ? row.with("part", -1 - row.getInt("id")) : row);
    return "UPDATE $t SET part = -1 - id WHERE " + match.sql();
  }

  private String delete() {
    Match match = match();
    rows.removeIf(match);
    return "DELETE FROM $t WHERE " + match.sql();
  }

  /** Each clause must keep the column that only the other clause assigns. */
  private String merge() {
    Match match = match();
    List<Integer> matchedIds = rows.stream().filter(match).map(row -> row.getInt("id")).toList();
    Predicate<Row> matched = row -> matchedIds.contains(row.getInt("id"));
    return """
        MERGE INTO $t USING (SELECT %s AS wanted) ON %s <=> wanted
        WHEN MATCHED THEN UPDATE SET %s
        WHEN NOT MATCHED BY SOURCE AND id %% 5 = 0 THEN UPDATE SET %s"""
        .formatted(
            match.literal(),
            match.column(),
            assign(matched),
            assign(matched.negate().and(row -> row.getInt("id") % 5 == 0)));
  }

  /** Gives a row a new id. The preceding insert ensures that Spark can write one of the keys. */
  private String partialUpsert() {
    Row old = pick(rows.stream().filter(row -> isWritable(row.get(key.columnName()))).toList());
    int id = nextId++;
    rows.set(rows.indexOf(old), old.with("id", id));
    return "INSERT INTO $t WITH (upsert = true) (id, part, %s) VALUES (%d, %d, %s)"
        .formatted(
            key.columnName(), id, old.getInt("part"), JdbcMapping.read(old.get(key.columnName())));
  }

  private String insertRow() {
    Object keyValue = pick(key.samples().stream().filter(MySqlStatementModel::isWritable).toList());
    Row row = randomRow().with(key.columnName(), keyValue);
    rows.add(Row.of(row.columns(), row.values().stream().map(JdbcMapping::written).toArray()));
    return row.values().stream().map(JdbcMapping::read).collect(Collectors.joining(", ", "(", ")"));
  }

  private static boolean isWritable(Object stored) {
    return stored.equals(JdbcMapping.written(stored));
  }

  /** Applies a random assignment to some rows, and returns its SQL. */
  private String assign(Predicate<Row> selected) {
    MySqlTestColumn column = pick(others);
    Object value = pick(column.samples());
    rows.replaceAll(
        row ->
            selected.test(row) ? row.with(column.columnName(), JdbcMapping.written(value)) : row);
    return column.columnName() + " = " + JdbcMapping.read(value);
  }

  private Match match() {
    String column = (random.nextInt(3) == 0 ? key : pick(others)).columnName();
    return new Match(column, JdbcMapping.read(pick(rows).get(column)));
  }

  private Row randomRow() {
    int id = nextId++;
    Row.Builder row = Row.builder().set("id", id).set("part", id);
    for (MySqlTestColumn column : MySqlTestColumn.ALL) {
      row.set(column.columnName(), random.nextInt(8) == 0 ? null : pick(column.samples()));
    }
    return row.build();
  }

  private <T> T pick(List<T> choices) {
    return RandomTable.pick(choices, random);
  }
}

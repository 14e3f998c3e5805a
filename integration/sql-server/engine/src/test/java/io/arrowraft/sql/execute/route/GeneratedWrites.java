package io.arrowraft.sql.execute.route;

import static io.arrowraft.sql.execute.route.GeneratedTables.pick;

import io.arrowraft.sql.execute.route.GeneratedTables.Table;
import io.arrowraft.sql.execute.route.GeneratedTables.Value;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;

/** Random statements for an open transaction that has the savepoint {@code s}. */
final class GeneratedWrites {
  private final Random random;
  private final List<Table> tables;

  /** The last values of {@code id} that were used above and below those of the initial rows. */
  private int highest = 100;

  private int lowest = -10;

  GeneratedWrites(Random random, List<Table> tables) {
    this.random = random;
    this.tables = tables;
  }

  String next() {
    Table table = pick(random, tables);
    Value column = pick(random, table.columns().subList(1, table.columns().size()));
    int id = random.nextInt(30) - 3;
    String rows =
        pick(
            random,
            List.of(
                "id = " + id,
                "id BETWEEN %d AND %d".formatted(id, id + 3),
                "id % 9 = " + random.nextInt(9),
                "id = " + highest));
    return switch (random.nextInt(12)) {
      case 0 -> "SAVEPOINT s";
      case 1 -> "ROLLBACK TO SAVEPOINT s";
      case 2, 3 -> "DELETE FROM %s WHERE %s".formatted(table.name(), rows);
      case 4 -> "UPDATE %s SET id = %d WHERE id = %d".formatted(table.name(), unusedId(), id);
      case 5, 6, 7 -> insert(table);
      default ->
          "UPDATE %s SET %s = %s WHERE %s"
              .formatted(table.name(), column.sql(), column.kind().literal(random), rows);
    };
  }

  private String insert(Table table) {
    StringJoiner row = new StringJoiner(", ", "INSERT INTO " + table.name() + " VALUES (", ")");
    row.add(Integer.toString(unusedId()));
    table.columns().stream().skip(1).forEach(column -> row.add(column.kind().literal(random)));
    return row.toString();
  }

  private int unusedId() {
    return random.nextBoolean() ? ++highest : --lowest;
  }
}

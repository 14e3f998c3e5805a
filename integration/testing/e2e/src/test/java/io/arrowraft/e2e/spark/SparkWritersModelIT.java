package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.arrowraft.client.Arrowraft;
import io.arrowraft.client.Database;
import io.arrowraft.client.Table;
import io.arrowraft.client.data.Row;
import io.arrowraft.e2e.LocalCluster;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.SourceTree;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs generated changes through SQL, Java and Spark, with overwrites and restores in between, and
 * compares them with a model.
 */
@Tag("nightly")
class SparkWritersModelIT extends GuestTableTestBase {
  private static final List<String> CODES = List.of("a", "A", "á", "b", "B ", "c");

  private final Random random = new Random(Long.getLong("writers.seed", 1));
  private final List<String> log = new ArrayList<>();
  private Statement mysql;
  private Database java;

  /**
   * The rows of both tables.
   *
   * @param parents the code of each id, which is unique
   * @param children the code that each id refers to
   */
  private record State(Map<Long, String> parents, Map<Long, String> children) {
    State with(String table, Consumer<Map<Long, String>> change) {
      State next = new State(new TreeMap<>(parents), new TreeMap<>(children));
      change.accept(next.rows(table));
      return next;
    }

    Map<Long, String> rows(String table) {
      return table.equals("p") ? parents : children;
    }

    boolean isValid() {
      Set<Character> codes =
          parents.values().stream().map(State::letter).collect(Collectors.toSet());
      return codes.size() == parents.size()
          && children.values().stream()
              .map(State::letter)
              .allMatch(code -> code != 'c' && codes.contains(code));
    }

    private static char letter(String code) {
      return code.replace('á', 'a').toLowerCase(Locale.ROOT).charAt(0);
    }
  }

  @Test
  void noWriterViolatesAConstraint(@TempDir Path directory) throws Exception {
    try (LocalCluster cluster = LocalCluster.startWithSql(directory, 1);
        Connection connection =
            DriverManager.getConnection(
                "jdbc:mysql://127.0.0.1:" + cluster.sqlPort() + "/?allowPublicKeyRetrieval=true",
                "root",
                "");
        Database database = Arrowraft.connect(cluster.pdAddress())) {
      mysql = connection.createStatement();
      java = database;
      spark().conf().set("spark.sql.catalog.m", "io.arrowraft.spark.TikvCatalog");
      spark().conf().set("spark.sql.catalog.m.pd.addresses", cluster.pdAddress());
      mysql.execute("CREATE DATABASE w COLLATE utf8mb4_unicode_ci");
      mysql.execute("CREATE TABLE w.p (id BIGINT PRIMARY KEY, code VARCHAR(2) NOT NULL UNIQUE)");
      mysql.execute(
          "CREATE TABLE w.c (id BIGINT PRIMARY KEY, code VARCHAR(2) NOT NULL CHECK (code <> 'C'), FOREIGN KEY (code) REFERENCES p (code))");

      NavigableMap<Long, State> history = new TreeMap<>();
      State state = new State(Map.of(), Map.of());
      for (int step = 0; step < Integer.getInteger("writers.steps", 150); step++) {
        long millis = millis();
        history.put(millis, state);
        // A restore includes all commits of its millisecond.
        while (millis() == millis) {
          Thread.onSpinWait();
        }
        state = step(state, history);
        assertThat(new State(read("p"), read("c"))).as("%s", log).isEqualTo(state);
      }
      assertThat(Set.copyOf(history.values())).hasSizeGreaterThan(15);
      for (String table : List.of("w.p", "w.c")) {
        Program.of(SourceTree.launcher())
            .in(directory)
            .run("check", "table", table, "--pd=" + cluster.pdAddress())
            .success();
      }
    }
  }

  private long millis() {
    return java.snapshot().timestamp().physicalMillis();
  }

  private State step(State state, NavigableMap<Long, State> history) {
    String table = random.nextBoolean() ? "p" : "c";
    long id = random.nextInt(4);
    String code = CODES.get(random.nextInt(CODES.size()));
    String old = state.rows(table).get(id);
    Table<Row> rows = java.table("w." + table);
    Row row = Row.of(List.of("id", "code"), id, code);
    int kind = random.nextInt(10);
    if (kind == 0) {
      Map.Entry<Long, State> then =
          List.copyOf(history.entrySet()).get(random.nextInt(history.size()));
      return attempt(
          state,
          state.with(
              table,
              all -> {
                all.clear();
                all.putAll(then.getValue().rows(table));
              }),
          "restore " + table,
          () ->
              sql("CALL m.system.restore_table('w.%s', timestamp_millis(%d))"
                      .formatted(table, then.getKey()))
                  .collectAsList());
    } else if (kind == 1) {
      return attempt(
          state,
          state.with(
              table,
              all -> {
                all.clear();
                all.put(id, code);
              }),
          "overwrite " + table + " with " + row,
          () ->
              sql("SELECT %dL AS id, '%s' AS code".formatted(id, code))
                  .write()
                  .mode("overwrite")
                  .saveAsTable("m.w." + table));
    } else if (old == null) {
      return write(
          state,
          state.with(table, all -> all.put(id, code)),
          "INSERT INTO %%s.%s VALUES (%d, '%s')".formatted(table, id, code),
          () -> rows.insert(row));
    }
    // Whether a referenced key may change only its case differs between the writers, which the
    // manual documents.
    return kind < 5 || (table.equals("p") && State.letter(old) == State.letter(code))
        ? write(
            state,
            state.with(table, all -> all.remove(id)),
            "DELETE FROM %%s.%s WHERE id = %d".formatted(table, id),
            () -> rows.delete(id))
        : write(
            state,
            state.with(table, all -> all.put(id, code)),
            "UPDATE %%s.%s SET code = '%s' WHERE id = %d".formatted(table, code, id),
            () -> rows.update(row));
  }

  private State write(State before, State after, String statement, ThrowingCallable inJava) {
    return switch (random.nextInt(3)) {
      case 0 ->
          attempt(
              before, after, "SQL: " + statement, () -> mysql.execute(statement.formatted("w")));
      case 1 ->
          attempt(before, after, "Spark: " + statement, () -> sql(statement.formatted("m.w")));
      default -> attempt(before, after, "Java: " + statement, inJava);
    };
  }

  /** Requires that a change succeeds exactly if its result is valid. */
  private State attempt(State before, State after, String description, ThrowingCallable change) {
    log.add(description);
    Throwable failure = catchThrowable(change);
    assertThat(failure == null)
        .as("%s in %s: %s", description, before, failure)
        .isEqualTo(after.isValid());
    return failure == null ? after : before;
  }

  private Map<Long, String> read(String table) throws SQLException {
    Map<Long, String> rows = new TreeMap<>();
    try (ResultSet result = mysql.executeQuery("SELECT id, code FROM w." + table)) {
      while (result.next()) {
        rows.put(result.getLong(1), result.getString(2));
      }
    }
    return rows;
  }
}

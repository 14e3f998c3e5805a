package io.arrowraft.sql.execute.route;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Runs queries on several routes, and collects the differences. */
final class RouteComparison {
  private static final int ROWS_SHOWN = 5;

  private final List<String> differences = new ArrayList<>();
  private final List<Route> routes;
  private int nonEmpty;

  RouteComparison() {
    this(Route.values());
  }

  /** The last route supplies the expected rows. */
  RouteComparison(Route... routes) {
    this.routes = List.of(routes);
  }

  /** Splits a table with an integer key, so that the stores return partial results. */
  static void split(TestSession session, String table, long... keys) {
    AsyncClient client = session.engine().context().client();
    TableHandle handle = client.await(client.tables().open(session.namespace() + "." + table));
    List<Bytes> boundaries = new ArrayList<>();
    for (long key : keys) {
      boundaries.add(TableKeys.handleRange(handle.schema().tableId(), key, key).start());
    }
    client.await(client.split(KeySpace.TRANSACTIONAL, boundaries));
  }

  void compare(TestSession session, String sql, boolean ordered) {
    String context = session.session().state().dialect() + ": " + sql;
    Map<Route, List<String>> results = new EnumMap<>(Route.class);
    for (Route route : routes) {
      session.run("SET arrowraft_route = '" + route.label() + "'");
      try {
        // Which of the two equal zeros is a minimum, or is sorted first, is undefined.
        List<String> rows =
            session.rows(sql).stream().map(row -> row.replaceAll("-(0\\.0)(?!\\d)", "$1")).toList();
        results.put(route, ordered ? rows : rows.stream().sorted().toList());
      } catch (SqlException failure) {
        differences.add(context + "\n  " + route.label() + " failed: " + failure.getMessage());
        return;
      }
    }
    Route reference = routes.get(routes.size() - 1);
    List<String> expected = results.get(reference);
    nonEmpty += expected.isEmpty() ? 0 : 1;
    results.forEach(
        (route, rows) -> {
          if (!rows.equals(expected)) {
            differences.add(
                "%s\n  %s: %s\n  %s: %s"
                    .formatted(
                        context,
                        route.label(),
                        from(rows, expected),
                        reference.label(),
                        from(expected, rows)));
          }
        });
  }

  /** Shows the rows from the first one that differs. */
  private static String from(List<String> rows, List<String> other) {
    int same = 0;
    while (same < Math.min(rows.size(), other.size()) && rows.get(same).equals(other.get(same))) {
      same++;
    }
    return "%d rows, from row %d: %s"
        .formatted(rows.size(), same, rows.stream().skip(same).limit(ROWS_SHOWN).toList());
  }

  String differences() {
    return String.join("\n", differences);
  }

  /** Returns how many queries returned rows. */
  int nonEmpty() {
    return nonEmpty;
  }
}

package io.arrowraft.sql.execute.route;

import io.arrowraft.client.data.Row;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.LongStream;

/** A table of two regions that is large enough for analytical queries. */
final class EventsTable {

  private EventsTable() {}

  /** Creates the table {@code events} in a new namespace, and returns the namespace. */
  static String create(int rows) {
    try (TestSession session = SqlFixture.session()) {
      session.run(
          "CREATE TABLE events (id BIGINT PRIMARY KEY, kind INT, amount DECIMAL(12, 2), note TEXT)");
      List<String> columns = List.of("id", "kind", "amount", "note");
      SqlFixture.database()
          .table(session.namespace() + ".events")
          .loader()
          .asSortedImport()
          .load(
              LongStream.range(0, rows)
                  .mapToObj(
                      id ->
                          Row.of(
                              columns,
                              new Object[] {
                                id, (int) id % 10, BigDecimal.valueOf(id, 2), note(id)
                              })));
      RouteComparison.split(session, "events", rows / 10);
      return session.namespace();
    }
  }

  static String note(long id) {
    return "This is the note of the event with the number " + id;
  }
}

package io.arrowraft.sql.recorded;

import io.arrowraft.sql.expression.mysql.ComparedOutcome;
import io.arrowraft.testkit.ReferenceServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Runs a recording on MySQL, to obtain its results. */
final class Recorder implements AutoCloseable {
  private final ReferenceServer mysql;
  private Connection connection;

  private Recorder(ReferenceServer mysql, String database) throws SQLException {
    this.mysql = mysql;
    this.connection = mysql.connect(database);
  }

  /** Returns a copy of a recording with the results that MySQL returns now. */
  static Recording record(Recording recording, ReferenceServer mysql) throws SQLException {
    try (Recorder recorder = new Recorder(mysql, recording.name().replaceAll("\\W", "_"))) {
      return recorder.run(recording);
    }
  }

  private Recording run(Recording recording) throws SQLException {
    List<Entry> entries = new ArrayList<>();
    for (Entry entry : recording.entries()) {
      if (entry instanceof Entry.Include include) {
        run(recording.included(include));
      } else if (entry instanceof Entry.Connect connect) {
        connection.close();
        connection = mysql.connect(connect.database());
      }
      entries.add(entry instanceof RecordedCase recorded ? withCurrentResult(recorded) : entry);
    }
    return new Recording(recording.file(), entries);
  }

  private RecordedCase withCurrentResult(RecordedCase recorded) {
    return recorded.withMySqlResult(recorded.runOn(sql -> ComparedOutcome.of(connection, sql)));
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}

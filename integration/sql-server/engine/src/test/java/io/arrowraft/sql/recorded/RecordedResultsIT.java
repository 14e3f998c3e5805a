package io.arrowraft.sql.recorded;

import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** The replays that are too slow for {@link RecordedResultsTest}. */
class RecordedResultsIT {
  @TestFactory
  Stream<DynamicTest> statementsOfRealClientsHaveTheRecordedResults() throws IOException {
    return Replay.tests(Recording.readDirectory("clients"));
  }

  /** Spark generates code for the expressions, whereas the server interprets them. */
  @Tag("nightly")
  @TestFactory
  Stream<DynamicTest> expressionsHaveTheRecordedValuesOnSpark() throws IOException {
    return Replay.tests(Recording.readDirectory("expressions"), "SET arrowraft_route = 'spark'");
  }
}

package io.arrowraft.sql.recorded;

import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Checks that statements return the rows and error numbers that were recorded on MySQL 8.4. */
class RecordedResultsTest {
  @TestFactory
  Stream<DynamicTest> expressionsHaveTheRecordedValues() throws IOException {
    return Replay.tests(Recording.readDirectory("expressions"));
  }

  @TestFactory
  Stream<DynamicTest> statementsHaveTheRecordedResults() throws IOException {
    return Replay.tests(Recording.readDirectory("statements"));
  }
}

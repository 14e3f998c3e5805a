package io.arrowraft.sql.recorded;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.expression.mysql.ComparedOutcome;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** Runs a recording on Arrowraft, and collects the cases that have an unexpected result. */
final class Replay implements AutoCloseable {
  /** Schema changes mostly wait for leases, so several recordings run concurrently. */
  private static final int THREADS = 6;

  private final List<String> failures = new ArrayList<>();
  private TestSession session = SqlFixture.session();

  private Replay() {}

  /**
   * Returns one test for each recording.
   *
   * @param settings statements that configure the first session of each recording
   */
  static Stream<DynamicTest> tests(List<Recording> recordings, String... settings) {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    List<DynamicTest> tests = new ArrayList<>();
    for (Recording recording : recordings) {
      Future<String> report = threads.submit(() -> failureReport(recording, settings));
      tests.add(
          DynamicTest.dynamicTest(
              recording.name(),
              () -> assertThat(report.get(10, TimeUnit.MINUTES)).as(recording.name()).isEmpty()));
    }
    return tests.stream().onClose(threads::shutdownNow);
  }

  private static String failureReport(Recording recording, String... settings) {
    try (Replay replay = new Replay()) {
      replay.session.run(settings);
      replay.run(recording);
      return String.join("", replay.failures);
    }
  }

  private void run(Recording recording) {
    for (Entry entry : recording.entries()) {
      if (entry instanceof RecordedCase recorded) {
        verify(recorded);
      } else if (entry instanceof Entry.Include include) {
        run(recording.included(include));
      } else if (entry instanceof Entry.Connect connect) {
        reconnect(connect.database());
      }
    }
  }

  private void verify(RecordedCase recorded) {
    ComparedOutcome actual = recorded.runOn(sql -> ComparedOutcome.of(session.session(), sql));
    if (!recorded.accepts(actual)) {
      failures.add(
          "%n%s%n---- but Arrowraft returned: %s%n%s%n"
              .formatted(
                  String.join("\n", recorded.lines()),
                  actual.message(),
                  String.join("\n", OutcomeText.format(actual))));
    }
  }

  private void reconnect(String database) {
    session.run("CREATE DATABASE IF NOT EXISTS " + database);
    session.close();
    session = SqlFixture.session(SqlFixture.engine(), Dialect.MYSQL, database);
  }

  @Override
  public void close() {
    session.close();
  }
}

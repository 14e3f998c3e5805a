package io.arrowraft.sql.recorded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.mysql.ComparedOutcome;
import io.arrowraft.sql.expression.mysql.FunctionNamesTest;
import io.arrowraft.testkit.ReferenceServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Checks that the recordings equal the results of a real MySQL server. With {@code
 * -Drecorded.update=true}, rewrites them instead.
 */
@Tag("nightly")
class MySqlRecordingIT {
  @TestFactory
  Stream<DynamicTest> recordingsEqualTheResultsOfMySql() throws Exception {
    ReferenceServer mysql = ReferenceServer.mysql();
    return Recording.readAll().stream()
        .map(
            recording ->
                DynamicTest.dynamicTest(
                    recording.name(),
                    () ->
                        verifyOrUpdate(
                            recording.file(), Recorder.record(recording, mysql).text())));
  }

  @Test
  void listsTheFunctionsOfSparkThatMySqlLacks() throws Exception {
    try (Connection mysql = ReferenceServer.mysql().connect("function_names")) {
      String header =
          "# Spark's functions that MySQL 8.4 lacks. MySqlRecordingIT writes this file.\n";
      verifyOrUpdate(
          FunctionNamesTest.SPARK_ONLY_NAMES,
          FunctionNamesTest.inheritedFromSpark().stream()
              .filter(name -> isUnknown(name, mysql))
              .collect(Collectors.joining("\n", header, "\n")));
    }
  }

  private static boolean isUnknown(String function, Connection mysql) {
    int error = ComparedOutcome.of(mysql, "SELECT " + function + "(1)").error();
    return error == SqlError.UNKNOWN_FUNCTION.number();
  }

  private static void verifyOrUpdate(Path file, String current) throws IOException {
    if (Boolean.getBoolean("recorded.update")) {
      Files.writeString(file, current);
    } else {
      assertThat(file).usingCharset(UTF_8).hasContent(current);
    }
  }
}

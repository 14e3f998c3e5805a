package io.arrowraft.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.LockConflictException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.OverloadedException;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.sql.error.SqlError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the reference of the connector's error conditions and the client's error codes. */
class ErrorsReferenceTest {
  private static final String PAGE = "reference/errors.md";
  private static final String CLIENT = "kv-cluster/client/types";
  private static final List<Class<?>> EXCEPTIONS =
      List.of(ArrowraftException.class.getPermittedSubclasses());
  private static final Map<Class<?>, String> RETRYABLE =
      Map.of(
          RoutingException.class, "Yes",
          LockConflictException.class, "Yes",
          TransactionAbortedException.class, "Yes, the whole transaction",
          OverloadedException.class, "Yes, with less load",
          InvalidRequestException.class, "No",
          OutcomeUnknownException.class, "Only if idempotent");

  @Test
  void sparkConditionsAreUpToDate() throws IOException {
    SourceComments comments = new SourceComments("spark-connector/planner", TikvException.class);
    List<List<String>> rows = new ArrayList<>();
    for (TikvException.Code code : TikvException.Code.values()) {
      TikvException error = (TikvException) TikvException.of(code, "");
      String[] meaningAndRemedy = comments.ofConstant(code).split(" <p>Remedy: ", -1);
      assertThat(meaningAndRemedy).as("meaning and remedy in the Javadoc of %s", code).hasSize(2);
      rows.add(
          List.of(
              "`" + error.getCondition() + "`",
              error.getSqlState(),
              name(error.getClass().getSuperclass()),
              meaningAndRemedy[0],
              meaningAndRemedy[1]));
    }
    Manual.assertGenerated(
        PAGE,
        "conditions",
        Manual.table(List.of("Condition", "SQLSTATE", "Exception", "Meaning", "Remedy"), rows));
  }

  @Test
  void sqlErrorsAreUpToDate() throws IOException {
    List<List<String>> rows =
        Arrays.stream(SqlError.values())
            .sorted(Comparator.comparingInt(SqlError::number))
            .map(
                error ->
                    List.of(
                        String.valueOf(error.number()),
                        error.sqlState(),
                        "`" + error.name().toLowerCase(Locale.ROOT) + "`"))
            .toList();
    Manual.assertGenerated(
        PAGE, "sql", Manual.table(List.of("Number", "SQLSTATE", "Name in metrics"), rows));
  }

  @Test
  void clientExceptionsAreUpToDate() throws IOException {
    assertThat(RETRYABLE.keySet()).containsExactlyInAnyOrderElementsOf(EXCEPTIONS);
    List<List<String>> rows =
        EXCEPTIONS.stream()
            .map(
                type ->
                    List.of(
                        name(type),
                        RETRYABLE.get(type),
                        new SourceComments(CLIENT, type).ofClass()))
            .toList();
    Manual.assertGenerated(
        PAGE, "exceptions", Manual.table(List.of("Exception", "Retryable", "Meaning"), rows));
  }

  /**
   * An error code does not determine its exception class, so the test finds the combinations by
   * searching the client's sources for constructor calls.
   */
  @Test
  void clientErrorCodesAreUpToDate() throws IOException {
    List<String> constructed = constructorCalls();
    List<List<String>> rows = new ArrayList<>();
    for (ErrorCode code : ErrorCode.values()) {
      List<Class<?>> types =
          EXCEPTIONS.stream()
              .filter(type -> constructed.contains(type.getSimpleName() + " " + code))
              .toList();
      assertThat(types).as("exceptions that the client creates with %s", code).isNotEmpty();
      for (Class<?> type : types) {
        rows.add(List.of("`" + code + "`", name(type), RETRYABLE.get(type), code.remedy()));
      }
    }
    Manual.assertGenerated(
        PAGE, "codes", Manual.table(List.of("Code", "Exception", "Retryable", "Remedy"), rows));
  }

  /** Returns the class and the code of every exception that the client creates. */
  private static List<String> constructorCalls() throws IOException {
    Pattern call = Pattern.compile("new (\\w+)\\(\\s*ErrorCode\\.(\\w+)");
    List<String> calls = new ArrayList<>();
    for (String module : List.of("types", "kv", "tables", "java")) {
      try (Stream<Path> files =
          Files.walk(Manual.ROOT.resolve("kv-cluster/client/" + module + "/src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          call.matcher(Files.readString(file))
              .results()
              .forEach(match -> calls.add(match.group(1) + " " + match.group(2)));
        }
      }
    }
    return calls;
  }

  private static String name(Class<?> type) {
    return "`" + type.getSimpleName() + "`";
  }
}

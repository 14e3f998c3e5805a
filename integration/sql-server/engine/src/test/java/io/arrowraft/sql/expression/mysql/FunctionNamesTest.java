package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.parser.text.Dialect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.FunctionIdentifier;
import org.apache.spark.sql.catalyst.analysis.FunctionRegistry;
import org.junit.jupiter.api.Test;

/** Guards against a function that has MySQL's name, but silently has Spark's meaning. */
public class FunctionNamesTest {
  private static final Path DIRECTORY = Path.of("src", "test", "resources", "dialect");
  private static final Path SHARED_NAMES = DIRECTORY.resolve("shared-function-names.txt");
  public static final Path SPARK_ONLY_NAMES = DIRECTORY.resolve("spark-only-function-names.txt");

  @Test
  void everyFunctionOfSparkIsReplacedOrReviewedOrUnknownToMySql() throws IOException {
    List<String> shared = new ArrayList<>(inheritedFromSpark());
    shared.removeAll(read(SPARK_ONLY_NAMES));
    assertThat(shared)
        .as("Replace a function that MySQL also has, or add it to %s", SHARED_NAMES)
        .containsExactlyInAnyOrderElementsOf(read(SHARED_NAMES));
  }

  /** Returns the functions that MySQL's dialect defines itself. */
  public static List<String> definedForMySql() {
    FunctionRegistry mysql = DialectRules.of(Dialect.MYSQL).functions();
    return list(mysql.listFunction()).stream()
        .filter(
            name ->
                FunctionTable.class
                    .getName()
                    .equals(mysql.lookupFunction(name).get().getClassName()))
        .map(FunctionIdentifier::funcName)
        .filter(name -> name.matches("\\w+") && !name.startsWith(FunctionTable.SPARK_PREFIX))
        .sorted()
        .toList();
  }

  /** Returns the functions that keep Spark's implementation in MySQL's dialect. */
  public static List<String> inheritedFromSpark() {
    FunctionRegistry mysql = DialectRules.of(Dialect.MYSQL).functions();
    return list(DialectRules.of(Dialect.SPARK).functions().listFunction()).stream()
        .map(FunctionIdentifier::funcName)
        .filter(name -> name.matches("\\w+"))
        .filter(
            name ->
                !mysql.functionExists(FunctionTable.identifier(FunctionTable.SPARK_PREFIX + name)))
        .sorted()
        .toList();
  }

  private static List<String> read(Path file) throws IOException {
    return Files.readAllLines(file).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .flatMap(line -> Stream.of(line.split(" ", -1)))
        .toList();
  }
}

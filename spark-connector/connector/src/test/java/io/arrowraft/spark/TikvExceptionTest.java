package io.arrowraft.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.holdenkarau.spark.testing.JavaDataFrameSuiteBase;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.coprocessor.read.ReadFailedException;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.pd.client.PdException;
import io.arrowraft.spark.planner.error.ClusterFailures;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.error.TikvException.Code;
import io.arrowraft.testkit.SparkTestDefaults;
import java.util.List;
import org.apache.spark.SparkArithmeticException;
import org.apache.spark.SparkRuntimeException;
import org.apache.spark.SparkThrowable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(SparkTestDefaults.class)
class TikvExceptionTest extends JavaDataFrameSuiteBase {
  /** Exception classes for which PySpark prints only the message. */
  private static final List<Class<?>> ONE_LINE_IN_PYTHON =
      List.of(
          IllegalArgumentException.class,
          UnsupportedOperationException.class,
          SparkRuntimeException.class);

  private FakeTikvCluster cluster;

  @Override
  public boolean enableHiveSupport() {
    return false;
  }

  @BeforeEach
  void open() {
    runBefore();
    cluster = FakeTikvCluster.at("errors:2379");
    ShopTables.open(cluster);
    spark().conf().set("spark.sql.catalog.errors.pd.addresses", "errors:2379");
    spark().conf().set("spark.sql.catalog.errors", FakeCatalog.class.getName());
  }

  @AfterAll
  static void stop() {
    runAfterClass();
  }

  @ParameterizedTest
  @EnumSource
  void taskErrorReachesUserUnwrapped(Code code) {
    cluster.onRead =
        () -> {
          throw TikvException.of(code, "the store is gone");
        };
    try {
      assertThatThrownBy(() -> spark().sql("SELECT * FROM errors.shop.lines").collectAsList())
          .hasMessage("the store is gone")
          .matches(
              thrown -> ONE_LINE_IN_PYTHON.stream().anyMatch(known -> known.isInstance(thrown)))
          .isInstanceOfSatisfying(
              SparkThrowable.class,
              thrown -> {
                assertThat(thrown.getCondition()).isEqualTo("TIKV_" + code);
                assertThat(thrown.getSqlState()).hasSize(5);
              });
    } finally {
      cluster.onRead = () -> {};
    }
  }

  @Test
  void translatesClientFailuresWithRemedy() {
    assertTranslated(
        new RoutingException(ErrorCode.PLACEMENT_UNREACHABLE, "no response from a:1"),
        Code.NO_PLACEMENT_DRIVER);
    assertTranslated(
        new TransactionAbortedException(ErrorCode.TIMESTAMP_TOO_OLD, "collected"),
        Code.INVALID_TIMESTAMP);
    assertTranslated(
        new InvalidRequestException(ErrorCode.INVALID_SCHEMA, "two columns a"),
        Code.INVALID_REQUEST);
    assertTranslated(
        new RoutingException(ErrorCode.REGION_UNAVAILABLE, "no leader"), Code.READ_FAILED);
    assertThat(
            ClusterFailures.translate(
                new InvalidRequestException(ErrorCode.INVALID_SCHEMA, "Duplicate column a")))
        .hasMessage("Duplicate column a. Correct the table schema.");
    assertThat(
            ClusterFailures.translate(
                new InvalidRequestException(ErrorCode.INVALID_SCHEMA, "Duplicate column a.")))
        .hasMessage("Duplicate column a. Correct the table schema.");
  }

  @Test
  void translatesPdAndReadFailuresButNotUnrelatedExceptions() {
    assertTranslated(
        new PdException(PdException.Code.UNREACHABLE, "gone"), Code.NO_PLACEMENT_DRIVER);
    assertTranslated(
        new ReadFailedException(ReadFailedException.Code.TIMED_OUT, "late"), Code.READ_FAILED);
    IllegalStateException foreign = new IllegalStateException("not ours");
    assertThat(ClusterFailures.translate(foreign)).isSameAs(foreign);
  }

  /** Spark's message templates have parameters, and Spark rejects an error that omits one. */
  @ParameterizedTest
  @EnumSource(
      names = {
        "ARITHMETIC_OVERFLOW",
        "BINARY_ARITHMETIC_OVERFLOW",
        "DIVIDE_BY_ZERO",
        "REMAINDER_BY_ZERO",
        "NUMERIC_VALUE_OUT_OF_RANGE",
        "CAST_OVERFLOW",
        "DATETIME_OVERFLOW"
      })
  void translatesEvaluationErrorsToSparkArithmeticExceptions(EvaluationError error) {
    RuntimeException translated =
        ClusterFailures.translate(ReadFailedException.planFailed("for people", error.number()));
    assertThat(translated)
        .isInstanceOfSatisfying(
            SparkArithmeticException.class,
            spark -> {
              assertThat(spark.getCondition()).startsWith(error.name());
              assertThat(spark.getSqlState()).startsWith("220");
            })
        .hasMessageStartingWith("[" + error.name())
        .hasMessageNotContainingAny("<", "for people");
  }

  @Test
  void translatesInvalidVariantCastToSparkRuntimeException() {
    int number = EvaluationError.INVALID_VARIANT_CAST.number();
    assertThat(ClusterFailures.translate(ReadFailedException.planFailed("for people", number)))
        .isInstanceOf(SparkRuntimeException.class)
        .hasMessageStartingWith("[INVALID_VARIANT_CAST]")
        .hasMessageNotContainingAny("<", "for people");
  }

  @ParameterizedTest
  @EnumSource(from = "DIVISION_BY_ZERO")
  void keepsTheConditionAndMessageOfAMySqlError(EvaluationError error) {
    assertThat(
            ClusterFailures.translate(ReadFailedException.planFailed("for people", error.number())))
        .isInstanceOfSatisfying(
            EvaluationException.class, kept -> assertThat(kept.error()).isEqualTo(error))
        .hasMessageContaining("for people");
  }

  /** Older stores send no error number, and newer ones may send an unknown number. */
  @ParameterizedTest
  @ValueSource(ints = {0, 9_999})
  void keepsStoreMessageForUnknownErrorNumber(int number) {
    RuntimeException failure = ReadFailedException.planFailed("no such column", number);
    assertTranslated(failure, Code.READ_FAILED);
  }

  private static void assertTranslated(RuntimeException failure, Code code) {
    assertThat(ClusterFailures.translate(failure))
        .hasMessageStartingWith(failure.getMessage())
        .hasCause(failure)
        .isInstanceOfSatisfying(
            TikvException.class, translated -> assertThat(translated.code()).isEqualTo(code));
  }
}

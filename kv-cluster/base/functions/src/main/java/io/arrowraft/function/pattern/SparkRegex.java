package io.arrowraft.function.pattern;

import io.arrowraft.function.CallSignature;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.RowFunction;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Text;
import io.arrowraft.function.Types;
import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Spark's functions with regular expressions. All arguments but the first must be constants for
 * which {@code java.util.regex} returns the same result as {@link Regex} in every Java version. The
 * functions that are pushed down therefore cannot fail.
 */
public final class SparkRegex extends RowFunction {
  public static final String REGEXP_LIKE = "spark.regexp_like";

  private enum Operation {
    RLIKE,
    REGEXP_LIKE,
    EXTRACT,
    REPLACE
  }

  private final Operation operation;
  private final Regex regex;

  private SparkRegex(Operation operation, String pattern) {
    this.operation = operation;
    this.regex = Regex.compile(pattern);
  }

  /** Tests whether a string contains a match of a regular expression. */
  @Scalar("spark.rlike")
  public static RowFunction rlike() {
    return new SparkRegex(Operation.RLIKE, "");
  }

  /** Like {@code RLIKE}, but also accepts patterns for which some strings exceed a limit. */
  @Scalar(value = REGEXP_LIKE, canFail = true)
  public static RowFunction regexpLike() {
    return new SparkRegex(Operation.REGEXP_LIKE, "");
  }

  /**
   * Returns whether a pattern matches the same strings in all Java versions.
   *
   * @throws EvaluationException if it is invalid or not supported
   */
  public static boolean isStable(String pattern) {
    return isStable(Regex.compile(pattern));
  }

  private static boolean isStable(Regex regex) {
    return !regex.hasAny(
        RegexFeature.UNICODE_PROPERTIES, RegexFeature.UNICODE_CASE, RegexFeature.SURROGATE);
  }

  /** Returns a group of the first match of a regular expression, or an empty string. */
  @Scalar("spark.regexp_extract")
  public static RowFunction extract() {
    return new SparkRegex(Operation.EXTRACT, "");
  }

  /** Replaces all matches of a regular expression. */
  @Scalar("spark.regexp_replace")
  public static RowFunction replace() {
    return new SparkRegex(Operation.REPLACE, "");
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return switch (operation) {
      case RLIKE, REGEXP_LIKE ->
          Types.exactly(arguments, DataType.BOOLEAN, Kind.STRING, Kind.STRING);
      case EXTRACT ->
          Types.exactly(arguments, DataType.STRING, Kind.STRING, Kind.STRING, Kind.INTEGER);
      case REPLACE ->
          Types.exactly(arguments, DataType.STRING, Kind.STRING, Kind.STRING, Kind.STRING);
    };
  }

  @Override
  public Optional<RowFunction> prepare(CallSignature call) {
    try {
      return call.constantString(1)
          .map(pattern -> new SparkRegex(operation, pattern))
          .filter(prepared -> prepared.agreesWithJava(call))
          .map(RowFunction.class::cast);
    } catch (EvaluationException unsupported) {
      return Optional.empty();
    }
  }

  private boolean agreesWithJava(CallSignature call) {
    boolean mayFail =
        regex.hasAny(RegexFeature.MULTILINE, RegexFeature.LARGE, RegexFeature.EMPTY_LOOP);
    if (!isStable(regex) || (mayFail && operation != Operation.REGEXP_LIKE)) {
      return false;
    }
    return switch (operation) {
      case RLIKE, REGEXP_LIKE -> true;
      case EXTRACT -> call.constantNumber(2).filter(this::agreesOnGroup).isPresent();
      case REPLACE ->
          !regex.hasAny(RegexFeature.EMPTY_MATCH)
              && call.constant(2, Text.class).filter(this::agreesOnReplacement).isPresent();
    };
  }

  private boolean agreesOnGroup(long group) {
    regex.requirePositions();
    return group == 0
        || (group > 0 && group <= regex.groups() && !regex.hasAny(RegexFeature.REPEATED_GROUP));
  }

  private boolean agreesOnReplacement(Text template) {
    BitSet groups = new BitSet();
    groups.set(0);
    new Replacement(regex, template).expand(literal -> {}, groups::set);
    return groups.stream().allMatch(this::agreesOnGroup);
  }

  @Override
  public long preparedBytes() {
    return regex.retainedBytes();
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    Text text = arguments.text(0);
    switch (operation) {
      case RLIKE, REGEXP_LIKE -> result.set(regex.isFoundIn(arguments, text) ? 1L : 0L);
      case EXTRACT -> {
        RegexMatches matches = regex.matches(arguments, text, 0);
        result.set(matches.next() ? matches.group((int) arguments.number(2)) : Text.EMPTY);
      }
      case REPLACE -> result.set(regex.matches(arguments, text, 0).replaceAll(arguments.text(2)));
    }
  }
}

package io.arrowraft.coprocessor.plan;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.table.DataType;
import java.util.Arrays;
import java.util.List;

/**
 * The operators of {@link Expression.Call}, all with Spark semantics.
 *
 * <p>Numbers compare by value, including decimals of different scales. NaN equals NaN and is
 * greater than every other value, and -0.0 equals 0.0. Strings and binary values compare as
 * unsigned bytes. In ANSI mode, integer or decimal overflow and division by zero are errors.
 * Otherwise, integer overflow wraps around, and decimal overflow and division by zero return NULL.
 *
 * <p>Each operator has a vectorized evaluator in the engine. All other functions are in the
 * function library: see {@link LibraryCallee}.
 */
public enum ScalarFunction implements Callee {
  EQUAL(1, "=", Notation.INFIX, Signatures::comparison),
  NOT_EQUAL(2, "<>", Notation.INFIX, Signatures::comparison),
  LESS(3, "<", Notation.INFIX, Signatures::comparison),
  LESS_OR_EQUAL(4, "<=", Notation.INFIX, Signatures::comparison),
  GREATER(5, ">", Notation.INFIX, Signatures::comparison),
  GREATER_OR_EQUAL(6, ">=", Notation.INFIX, Signatures::comparison),
  /** Like {@link #EQUAL}, but NULL equals NULL and the result is never NULL. */
  NULL_SAFE_EQUAL(7, "<=>", Notation.INFIX, Signatures::comparison),

  /** Three-valued AND of two or more arguments. */
  AND(10, "AND", Notation.INFIX, Signatures::logic),
  /** Three-valued OR of two or more arguments. */
  OR(11, "OR", Notation.INFIX, Signatures::logic),
  NOT(12, "NOT ", Notation.PREFIX, Signatures::negatedLogic),
  IS_NULL(13, "IS NULL", Notation.SUFFIX, Signatures::nullTest),
  IS_NOT_NULL(14, "IS NOT NULL", Notation.SUFFIX, Signatures::nullTest),
  /**
   * Tests whether the first argument equals one of the remaining arguments, which are literals of
   * the same type. Returns NULL if the first argument is NULL, or if there is no match and one of
   * the literals is NULL.
   */
  IN(15, "IN", Notation.IN, Signatures::inList),
  /** Tests whether a value might be in a {@link KeySet}, which is passed as a BINARY literal. */
  IN_KEY_SET(200, "IN", Notation.KEY_SET, KeySet::matchesSignature),
  /**
   * Returns a pseudo-random DOUBLE in [0, 1) that depends only on the arguments. Called with a seed
   * and the row key, it selects a sample that is stable across retries, region splits and replicas.
   */
  SAMPLE(201, "SAMPLE", Notation.CALL, Signatures::sample),

  /**
   * Returns the first argument, a {@link ColumnPath.VariantValue}, but fails in any mode if the
   * second, its BOOLEAN {@link ColumnPath.VariantRemainder}, is not NULL. This is Spark's {@code
   * variant_get}.
   */
  STRICT_CAST(202, "STRICT", Notation.CALL, Signatures::strictCast),

  ADD(20, "+", Notation.INFIX, Signatures::arithmetic),
  SUBTRACT(21, "-", Notation.INFIX, Signatures::arithmetic),
  MULTIPLY(22, "*", Notation.INFIX, Signatures::arithmetic),
  /** Division. Defined only for DECIMAL, FLOAT and DOUBLE. */
  DIVIDE(23, "/", Notation.INFIX, Signatures::division),
  /** The remainder of a division. The result has the sign of the dividend. */
  REMAINDER(24, "%", Notation.INFIX, Signatures::arithmetic),
  NEGATE(25, "-", Notation.PREFIX, Signatures::negation),
  /**
   * Converts the argument to the type of the call. Supported casts are between integer and decimal
   * types, from these types to FLOAT and DOUBLE, from FLOAT to DOUBLE, and from any type to itself.
   */
  CAST(26, "CAST", Notation.CAST, Signatures::cast),

  /** Bytewise prefix test on STRING. The second argument is a plain string, not a pattern. */
  STARTS_WITH(30, "STARTS_WITH", Notation.CALL, Signatures::stringMatch),
  ENDS_WITH(31, "ENDS_WITH", Notation.CALL, Signatures::stringMatch),
  CONTAINS(32, "CONTAINS", Notation.CALL, Signatures::stringMatch),

  /** Takes pairs of a condition and a value, followed by an optional ELSE value. */
  CASE_WHEN(40, "CASE", Notation.CASE, Signatures::branches),
  /** Takes a condition, the value if it is true, and the value otherwise. */
  IF(41, "IF", Notation.CALL, Signatures::conditional);

  /** Checks whether a function accepts the given arguments and result type. */
  @FunctionalInterface
  interface Signature {
    boolean matches(List<Expression> arguments, DataType result);
  }

  /** How a call is written in SQL. */
  enum Notation {
    INFIX,
    PREFIX,
    SUFFIX,
    CALL,
    CAST,
    IN,
    KEY_SET,
    CASE
  }

  private final int code;
  private final String symbol;
  private final Notation notation;
  private final Signature signature;

  ScalarFunction(int code, String symbol, Notation notation, Signature signature) {
    this.code = code;
    this.symbol = symbol;
    this.notation = notation;
    this.signature = signature;
  }

  /** Returns the number of this function in encoded plans. Numbers are never changed or reused. */
  public int code() {
    return code;
  }

  @Override
  public String symbol() {
    return symbol;
  }

  Notation notation() {
    return notation;
  }

  /**
   * Only the NULL tests accept nested values, because equal nested values can have different stored
   * forms. A branch may also return a variant.
   */
  @Override
  public boolean accepts(List<Expression> arguments, DataType result) {
    boolean nested =
        !result.isScalar() || arguments.stream().anyMatch(each -> !each.type().isScalar());
    boolean selectsVariant = (this == CASE_WHEN || this == IF) && result.equals(DataType.VARIANT);
    return (!nested || selectsVariant || this == IS_NULL || this == IS_NOT_NULL)
        && signature.matches(arguments, result);
  }

  /** Returns whether the operator can raise an error of its own for some row. */
  boolean canFail(boolean ansi) {
    return switch (this) {
      case STRICT_CAST -> true;
      case ADD, SUBTRACT, MULTIPLY, DIVIDE, REMAINDER, NEGATE, CAST -> ansi;
      default -> false;
    };
  }

  /** Returns the error of {@code x / 0} or {@code x % 0}. */
  public EvaluationError zeroDivisorError() {
    return this == REMAINDER ? EvaluationError.REMAINDER_BY_ZERO : EvaluationError.DIVIDE_BY_ZERO;
  }

  @Override
  public boolean isComparison() {
    return code <= NULL_SAFE_EQUAL.code;
  }

  public static ScalarFunction ofCode(int code) {
    return Arrays.stream(values())
        .filter(function -> function.code == code)
        .findFirst()
        .orElseThrow(
            () ->
                new PlanException(
                    PlanException.Code.UNSUPPORTED_OPERATION, "Unknown function number " + code));
  }
}

package io.arrowraft.coprocessor.plan;

import io.arrowraft.coprocessor.plan.function.Absolute;
import io.arrowraft.coprocessor.plan.function.BitwiseFunction;
import io.arrowraft.coprocessor.plan.function.BitwiseNot;
import io.arrowraft.coprocessor.plan.function.Coalesce;
import io.arrowraft.coprocessor.plan.function.Doubles;
import io.arrowraft.coprocessor.plan.function.FloorOrCeil;
import io.arrowraft.coprocessor.plan.function.GreatestOrLeast;
import io.arrowraft.coprocessor.plan.function.LambdaFunction;
import io.arrowraft.coprocessor.plan.function.RowFunction;
import io.arrowraft.coprocessor.plan.function.WidthBucket;
import io.arrowraft.coprocessor.plan.function.hash.Digests;
import io.arrowraft.coprocessor.plan.function.hash.HllRegister;
import io.arrowraft.coprocessor.plan.function.text.CaseMapping;
import io.arrowraft.coprocessor.plan.function.text.CollationFunction;
import io.arrowraft.coprocessor.plan.function.text.Concat;
import io.arrowraft.coprocessor.plan.function.text.Like;
import io.arrowraft.coprocessor.plan.function.text.NumberToString;
import io.arrowraft.coprocessor.plan.function.text.Pad;
import io.arrowraft.coprocessor.plan.function.text.StringLength;
import io.arrowraft.coprocessor.plan.function.text.StringOverlay;
import io.arrowraft.coprocessor.plan.function.text.Substring;
import io.arrowraft.coprocessor.plan.function.text.Translate;
import io.arrowraft.coprocessor.plan.function.text.Trim;
import io.arrowraft.coprocessor.plan.function.time.DateAdd;
import io.arrowraft.coprocessor.plan.function.time.DateDiff;
import io.arrowraft.coprocessor.plan.function.time.DateField;
import io.arrowraft.coprocessor.plan.function.time.DateTrunc;
import io.arrowraft.coprocessor.plan.function.time.LocalTimes;
import io.arrowraft.coprocessor.plan.function.time.NullIfZero;
import io.arrowraft.coprocessor.plan.function.time.ZoneConversion;
import io.arrowraft.table.DataType;
import java.math.RoundingMode;
import java.time.LocalDate;
import java.time.temporal.IsoFields;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The functions and operators of {@link Expression.Call}, all with Spark semantics.
 *
 * <p>Numbers compare by value, including decimals of different scales. NaN equals NaN and is
 * greater than every other value, and -0.0 equals 0.0. Strings and binary values compare as
 * unsigned bytes. In ANSI mode, integer or decimal overflow and division by zero are errors.
 * Otherwise, integer overflow wraps around, and decimal overflow and division by zero return NULL.
 *
 * <p>The engine has dedicated vectorized evaluators for the operators. Less common functions are
 * implemented as a {@link RowFunction}. Adding one takes a class, a constant in this enum and a
 * case in {@link #canFail}. The validator, the printer, the engine and Spark pushdown then pick it
 * up.
 */
public enum ScalarFunction {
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
  IF(41, "IF", Notation.CALL, Signatures::conditional),

  COALESCE(50, new Coalesce()),
  GREATEST(51, new GreatestOrLeast("GREATEST", 1)),
  LEAST(52, new GreatestOrLeast("LEAST", -1)),
  ABS(53, new Absolute()),
  BITWISE_AND(54, new BitwiseFunction("&", (a, b) -> a & b)),
  BITWISE_OR(55, new BitwiseFunction("|", (a, b) -> a | b)),
  BITWISE_XOR(56, new BitwiseFunction("^", (a, b) -> a ^ b)),
  BITWISE_NOT(57, new BitwiseNot()),

  CHAR_LENGTH(60, new StringLength("CHAR_LENGTH", RowFunction.Utf8Value::characters)),
  BIT_LENGTH(61, new StringLength("BIT_LENGTH", text -> Byte.SIZE * text.length())),
  SUBSTRING(62, new Substring()),
  CONCAT(63, new Concat()),

  DATE_ADD(70, new DateAdd()),
  DATE_DIFF(71, new DateDiff()),
  YEAR(72, new DateField("YEAR", LocalDate::getYear)),
  QUARTER(73, new DateField("QUARTER", date -> date.get(IsoFields.QUARTER_OF_YEAR))),
  MONTH(74, new DateField("MONTH", LocalDate::getMonthValue)),
  DAY(75, new DateField("DAY", LocalDate::getDayOfMonth)),
  DAY_OF_YEAR(76, new DateField("DAY_OF_YEAR", LocalDate::getDayOfYear)),
  /** The day of the week, from 1 (Monday) to 7 (Sunday). */
  DAY_OF_WEEK(77, new DateField("DAY_OF_WEEK", date -> date.getDayOfWeek().getValue())),
  /** The ISO 8601 week number. */
  WEEK(78, new DateField("WEEK", date -> date.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR))),
  /** The year to which {@link #WEEK} belongs. */
  YEAR_OF_WEEK(79, new DateField("YEAR_OF_WEEK", date -> date.get(IsoFields.WEEK_BASED_YEAR))),
  TRUNC(80, new DateTrunc()),
  HOUR(81, LocalTimes.field("HOUR", 3600, 24)),
  MINUTE(82, LocalTimes.field("MINUTE", 60, 60)),
  SECOND(83, LocalTimes.field("SECOND", 1, 60)),
  DATE_OF(84, LocalTimes.date()),
  MIDNIGHT(85, LocalTimes.midnight()),
  AT_ZONE(86, new ZoneConversion()),
  NULL_IF_ZERO(87, new NullIfZero()),
  AFTER_EPOCH(88, LocalTimes.afterEpoch()),
  START_OF_YEAR(89, LocalTimes.startOfYear()),

  UPPER(100, new CaseMapping("UPPER")),
  LOWER(101, new CaseMapping("LOWER")),
  TRIM(102, new Trim("TRIM", true, true)),
  LTRIM(103, new Trim("LTRIM", true, false)),
  RTRIM(104, new Trim("RTRIM", false, true)),
  LPAD(105, new Pad("LPAD", true)),
  RPAD(106, new Pad("RPAD", false)),
  OVERLAY(107, new StringOverlay()),
  TRANSLATE(108, new Translate()),
  LIKE(109, new Like()),
  TEXT_OF(110, new NumberToString()),
  BYTES_OF(
      111,
      new LambdaFunction(
          "BYTES_OF",
          DataType.BINARY,
          (arguments, result) -> result.append(0, 0, arguments.text(0).length()),
          DataType.Kind.STRING)),

  SORT_KEY(112, CollationFunction.sortKey()),
  FOLD(113, CollationFunction.fold()),

  FLOOR(120, new FloorOrCeil("FLOOR", RoundingMode.FLOOR)),
  CEIL(121, new FloorOrCeil("CEIL", RoundingMode.CEILING)),
  SIGN(122, Doubles.unary("SIGN", Math::signum)),
  SQRT(123, Doubles.unary("SQRT", Math::sqrt)),
  EXP(124, Doubles.unary("EXP", StrictMath::exp)),
  POWER(125, Doubles.binary("POWER", StrictMath::pow)),
  LN(126, Doubles.logarithm("LN", StrictMath::log)),
  LOG2(127, Doubles.logarithm("LOG2", x -> StrictMath.log(x) / StrictMath.log(2))),
  LOG10(128, Doubles.logarithm("LOG10", StrictMath::log10)),
  LOG(129, Doubles.logarithmToBase()),
  ASIN(130, Doubles.unary("ASIN", StrictMath::asin)),
  ACOS(131, Doubles.unary("ACOS", StrictMath::acos)),
  ATAN(132, Doubles.unary("ATAN", StrictMath::atan)),
  /** The two-argument arctangent. Treats -0.0 as 0.0. */
  ATAN2(133, Doubles.binary("ATAN2", (y, x) -> StrictMath.atan2(y + 0.0, x + 0.0))),
  ATANH(134, Doubles.unary("ATANH", x -> 0.5 * (StrictMath.log1p(x) - StrictMath.log1p(-x)))),
  DEGREES(135, Doubles.unary("DEGREES", Math::toDegrees)),
  RADIANS(136, Doubles.unary("RADIANS", Math::toRadians)),
  WIDTH_BUCKET(137, new WidthBucket()),

  MD5(150, Digests.of("MD5")),
  SHA1(151, Digests.of("SHA1")),
  SHA2(152, Digests.sha2()),
  CRC32(153, Digests.crc32()),
  HLL_REGISTER(154, new HllRegister());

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
  private final Optional<RowFunction> rowFunction;

  ScalarFunction(int code, String symbol, Notation notation, Signature signature) {
    this.code = code;
    this.symbol = symbol;
    this.notation = notation;
    this.signature = signature;
    this.rowFunction = Optional.empty();
  }

  ScalarFunction(int code, RowFunction function) {
    this.code = code;
    this.symbol = function.name();
    this.notation = Notation.CALL;
    this.signature =
        (arguments, result) ->
            function
                .resultOf(arguments.stream().map(Expression::type).toList())
                .filter(result::equals)
                .flatMap(type -> prepare(arguments))
                .isPresent();
    this.rowFunction = Optional.of(function);
  }

  /** Returns the number of this function in encoded plans. Numbers are never changed or reused. */
  public int code() {
    return code;
  }

  /** Returns the SQL name or operator symbol. */
  String symbol() {
    return symbol;
  }

  Notation notation() {
    return notation;
  }

  /**
   * Returns the row-at-a-time implementation, or empty if the engine has a vectorized evaluator.
   */
  public Optional<RowFunction> rowFunction() {
    return rowFunction;
  }

  /**
   * Prepares the row function for arguments that have already been type-checked. Returns empty if
   * their constants are invalid.
   */
  public Optional<RowFunction> prepare(List<Expression> arguments) {
    List<Optional<Object>> constants =
        arguments.stream()
            .map(
                each ->
                    each instanceof Expression.Literal literal ? literal.value() : Optional.empty())
            .toList();
    return rowFunction.flatMap(function -> function.prepare(constants));
  }

  /**
   * Returns whether a call with these arguments and this result type is valid. Only the NULL tests
   * accept nested values, because equal nested values can have different stored forms.
   */
  public boolean accepts(List<Expression> arguments, DataType result) {
    boolean nested =
        !result.isScalar() || arguments.stream().anyMatch(each -> !each.type().isScalar());
    return (!nested || this == IS_NULL || this == IS_NOT_NULL)
        && signature.matches(arguments, result);
  }

  /**
   * Returns whether a call can raise an error of its own for some row. Only calls that cannot may
   * be reordered, skipped, or evaluated for rows that the query does not reach. The switch has no
   * default, so that a new function does not compile until it is listed.
   */
  public boolean canFail(boolean ansi) {
    return switch (this) {
      case STRICT_CAST, ABS -> true;
      case ADD, SUBTRACT, MULTIPLY, DIVIDE, REMAINDER, NEGATE, CAST -> ansi;
      case EQUAL, NOT_EQUAL, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL, NULL_SAFE_EQUAL ->
          false;
      case AND, OR, NOT, IS_NULL, IS_NOT_NULL, IN, IN_KEY_SET, SAMPLE -> false;
      case CASE_WHEN, IF, COALESCE, GREATEST, LEAST -> false;
      case BITWISE_AND, BITWISE_OR, BITWISE_XOR, BITWISE_NOT -> false;
      case STARTS_WITH, ENDS_WITH, CONTAINS, LIKE, CHAR_LENGTH, BIT_LENGTH, SUBSTRING -> false;
      case CONCAT, UPPER, LOWER, TRIM, LTRIM, RTRIM, LPAD, RPAD, OVERLAY, TRANSLATE -> false;
      case SORT_KEY, FOLD -> false;
      case TEXT_OF, BYTES_OF, MD5, SHA1, SHA2, CRC32, HLL_REGISTER -> false;
      case YEAR, QUARTER, MONTH, DAY, DAY_OF_YEAR, DAY_OF_WEEK, WEEK, YEAR_OF_WEEK -> false;
      case DATE_ADD, DATE_DIFF, TRUNC, HOUR, MINUTE, SECOND, DATE_OF, MIDNIGHT, AT_ZONE -> false;
      case NULL_IF_ZERO, AFTER_EPOCH, START_OF_YEAR -> false;
      case FLOOR, CEIL, SIGN, SQRT, EXP, POWER, LN, LOG2, LOG10, LOG, WIDTH_BUCKET -> false;
      case ASIN, ACOS, ATAN, ATAN2, ATANH, DEGREES, RADIANS -> false;
    };
  }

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

  /**
   * Looks up a row function by its name in Spark's connector expressions. Returns empty if there is
   * none.
   */
  public static Optional<ScalarFunction> ofName(String name) {
    return Arrays.stream(values())
        .filter(each -> each.rowFunction.isPresent() && each.symbol.equals(name))
        .findFirst();
  }
}
